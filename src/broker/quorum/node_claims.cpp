#include "node_claims.hpp"

#include <algorithm>

namespace jackdaw::broker {
namespace {

// Nodes greet each other every five seconds.
constexpr duration node_is_lost_after = std::chrono::seconds(10);
constexpr duration notice_every = std::chrono::seconds(3);
constexpr std::size_t rivals_max = 8;

template <class A, class B>
bool is_same_place(const A& a, const B& b) {
  return a.host == b.host && a.port == b.port;
}

// Whether the sender is the registered broker, or has its address, and the broker isn't fenced. A broker that is a
// controller, too, names an address in its messages that the registration doesn't have.
bool is_registered(const metadata::broker_registered* broker, const peer_address& at) {
  if (broker == nullptr || broker->fenced) return false;
  const auto is_there = [&at](const auto& e) { return is_same_place(e, at); };
  return (!at.incarnation.is_zero() && at.incarnation == broker->incarnation) ||
         std::any_of(broker->endpoints.begin(), broker->endpoints.end(), is_there);
}

// How well a process fits what the cluster's state says of its id: a voter's disk counts more than its address.
int fit_of(const peer_address& at, const uuid& disk, const node_claims::cluster_view& cluster) {
  const auto* voter = cluster.voters.find(at.id);
  if (voter == nullptr) return is_registered(cluster.image.find_broker(at.id), at) ? 1 : 0;
  return (!disk.is_zero() && voter->directory == disk ? 2 : 0) + (is_same_place(*voter, at) ? 1 : 0);
}

}  // namespace

bool node_claims::turns_away(claim& known, const peer_address& from, const uuid& disk, time_point now) {
  // A double asks many times a second. One that has paused may be a later process of a node that changes its address.
  std::erase_if(known.rivals, [now](const rival& r) { return r.heard < now - answers_within; });
  const auto same = std::find_if(known.rivals.begin(), known.rivals.end(), [&](const rival& r) {
    return is_same_place(r.at, from) && (disk.is_zero() || r.disk.is_zero() || r.disk == disk);
  });
  const bool is_new = same == known.rivals.end();
  const bool ran_side_by_side = !is_new && known.heard > same->since + answers_within;
  const bool keeps_id = ran_side_by_side ? known.heard > now - node_is_lost_after
                                         : !known.has_ended && known.heard > now - answers_within;
  if (!keeps_id) return false;
  if (!is_new) same->heard = now;
  if (is_new && known.rivals.size() < rivals_max) known.rivals.push_back({from, disk, now, now});
  return true;
}

node_claims::verdict node_claims::judge(const peer_address& from, const uuid& disk, const cluster_view& cluster,
                                        time_point now) {
  auto& known = claims_[from.id];
  const bool has_moved = !is_same_place(known.at, from);
  const bool is_other = has_moved || (!disk.is_zero() && !known.disk.is_zero() && known.disk != disk);
  const int fit = fit_of(from, disk, cluster);
  const bool fits_better = is_other && !disk.is_zero() && fit > fit_of(known.at, known.disk, cluster);
  if (is_other && !fits_better && turns_away(known, from, disk, now)) return verdict::is_double;
  const auto* voter = cluster.voters.find(from.id);
  const bool is_elsewhere = voter != nullptr && !voter->host.empty() && !is_same_place(*voter, from);
  if (is_elsewhere && has_moved && cluster.follows_another) return verdict::left_to_leader;
  if (fit > 0 || known.voter_heard == time_point::min()) known.voter_heard = now;
  if (is_other) std::erase_if(known.rivals, [&from](const rival& r) { return is_same_place(r.at, from); });
  if (has_moved) known.at = from;
  if (!from.incarnation.is_zero()) known.at.incarnation = from.incarnation;
  if (disk.is_zero()) return verdict::believed;
  known.disk = disk;
  known.heard = now;
  known.has_ended = false;
  // The log doesn't know the disk of a voter that was stopped right after the cluster's first start.
  const bool is_voter = voter != nullptr && (voter->directory.is_zero() || voter->directory == disk ||
                                             now >= known.voter_heard + node_is_lost_after);
  return is_voter ? verdict::believed_as_voter : verdict::believed;
}

void node_claims::did_not_listen(duration time) {
  for (auto& [id, known] : claims_) {
    for (auto* when : {&known.heard, &known.voter_heard}) {
      if (*when != time_point::min()) *when += time;
    }
    for (auto& r : known.rivals) {
      r.since += time;
      r.heard += time;
    }
  }
}

bool node_claims::has_double(broker_id id, time_point now) const {
  const auto known = claims_.find(id);
  return known != claims_.end() && std::any_of(known->second.rivals.begin(), known->second.rivals.end(),
                                               [now](const rival& r) { return r.heard > now - answers_within; });
}

int node_claims::take_notice(const peer_address& to, time_point now) {
  for (auto& r : claims_[to.id].rivals) {
    const auto due = static_cast<int>((now - r.since) / notice_every);
    if (!is_same_place(r.at, to) || due <= r.due) continue;
    r.due = due;
    return ++r.notices;
  }
  return 0;
}

std::string node_claims::address_of(broker_id id) const {
  const auto known = claims_.find(id);
  return known == claims_.end() ? "" : known->second.at.host + ':' + std::to_string(known->second.at.port);
}

}  // namespace jackdaw::broker
