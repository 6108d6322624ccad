#include "node_claims.hpp"

#include <algorithm>

namespace jackdaw::broker {
namespace {

// Nodes greet each other every five seconds.
constexpr duration voter_is_lost_after = std::chrono::seconds(10);

template <class A, class B>
bool is_same_place(const A& a, const B& b) {
  return a.host == b.host && a.port == b.port;
}

// How well a process fits what the cluster's state says of its id: a voter's disk counts more than its address.
int fit_of(const peer_address& at, const uuid& disk, const node_claims::cluster_view& cluster) {
  const auto* voter = cluster.voters.find(at.id);
  if (voter == nullptr) return serves_at(cluster.image.find_broker(at.id), at) ? 1 : 0;
  return (!disk.is_zero() && voter->directory == disk ? 2 : 0) + (is_same_place(*voter, at) ? 1 : 0);
}

}  // namespace

bool serves_at(const metadata::broker_registered* broker, const peer_address& at) {
  const auto is_there = [&at](const auto& e) { return is_same_place(e, at); };
  return broker != nullptr && !broker->fenced &&
         std::any_of(broker->endpoints.begin(), broker->endpoints.end(), is_there);
}

node_claims::verdict node_claims::judge(const peer_address& from, const uuid& disk, const cluster_view& cluster,
                                        time_point now) {
  auto& known = claims_[from.id];
  const bool has_moved = !is_same_place(known.at, from);
  const bool is_other = has_moved || (!disk.is_zero() && !known.disk.is_zero() && known.disk != disk);
  const int fit = fit_of(from, disk, cluster);
  const bool is_known_alive = known.heard > now - answers_within;
  if (is_other && is_known_alive && (disk.is_zero() || fit <= fit_of(known.at, known.disk, cluster)))
    return verdict::is_double;
  const auto* voter = cluster.voters.find(from.id);
  const bool is_elsewhere = voter != nullptr && !voter->host.empty() && !is_same_place(*voter, from);
  if (is_elsewhere && has_moved && cluster.follows_another) return verdict::left_to_leader;
  if (fit > 0 || known.voter_heard == time_point::min()) known.voter_heard = now;
  if (has_moved) known.at = from;
  if (disk.is_zero()) return verdict::believed;
  known.disk = disk;
  known.heard = now;
  // The log doesn't know the disk of a voter that was stopped right after the cluster's first start.
  const bool is_voter = voter != nullptr && (voter->directory.is_zero() || voter->directory == disk ||
                                             now >= known.voter_heard + voter_is_lost_after);
  return is_voter ? verdict::believed_as_voter : verdict::believed;
}

std::string node_claims::address_of(broker_id id) const {
  const auto known = claims_.find(id);
  return known == claims_.end() ? "" : known->second.at.host + ':' + std::to_string(known->second.at.port);
}

}  // namespace jackdaw::broker
