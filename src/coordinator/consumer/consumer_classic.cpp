// Members that still speak the classic protocol, in a group that the coordinator assigns: each is told that it is a
// follower, and gets by JoinGroup and SyncGroup what other members get by heartbeats.
#include <algorithm>
#include <utility>

#include "classic/subscriptions.hpp"
#include "holdings.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/consumer/consumer_group.hpp"
#include "named_partitions.hpp"
#include "runtime/group_draft.hpp"

namespace jackdaw::coordinator {

using metadata::consumer_member_state;
using protocol::error_code;

namespace {

bool supports(const metadata::consumer_member& m, const std::string& protocol) {
  return std::any_of(m.classic_protocols.begin(), m.classic_protocols.end(),
                     [&protocol](const auto& p) { return p.name == protocol; });
}

// The error of a member of such a group names no member, as with Kafka.
join_answer refused_member(error_code why) { return refused_join(why, ""); }

// A JoinGroup request in the form of a heartbeat of the consumer protocol.
consumer_heartbeat as_heartbeat(const join_request& r, const std::string& id, const consumer_subscription& subscribed,
                                const metadata::image& image) {
  consumer_heartbeat h;
  h.member_id = id;
  h.instance_id = r.instance_id;
  h.rack = subscribed.rack;
  h.rebalance_timeout_ms = r.rebalance_timeout_ms;
  h.topics = subscribed.topics;
  h.owned = by_ids(subscribed.owned, image);
  h.client_id = r.client_id;
  h.client_host = r.client_host;
  return h;
}

std::vector<metadata::classic_protocol> protocols_of(const join_request& r) {
  std::vector<metadata::classic_protocol> all;
  for (const auto& p : r.protocols) all.push_back({p.name, p.metadata});
  return all;
}

}  // namespace

// The first of these protocols that all classic members know; empty if there is none.
std::string consumer_group::common_protocol(const consumer_draft& draft,
                                            const std::vector<metadata::classic_protocol>& offered) {
  const auto members = draft.members();
  for (const auto& p : offered) {
    const bool is_known = std::all_of(members.begin(), members.end(),
                                      [&](const auto* m) { return !m->is_classic() || supports(*m, p.name); });
    if (is_known) return p.name;
  }
  return {};
}

std::optional<join_answer> consumer_group::admit(const consumer_draft& draft, const join_request& r,
                                                 const std::string& new_member_id, const surroundings& s) const {
  if (r.protocol_type != consumer_protocol_type || common_protocol(draft, protocols_of(r)).empty() ||
      !parse_subscription(r.protocols.front().metadata)) {
    return refused_member(error_code::inconsistent_group_protocol);
  }
  const auto* holder_id = r.instance_id ? find_static(*r.instance_id) : nullptr;
  const auto* holder = holder_id ? draft.find(*holder_id) : nullptr;
  if (r.instance_id && !r.member_id.empty()) {
    if (holder == nullptr) return refused_member(error_code::unknown_member_id);
    if (*holder_id != r.member_id) return refused_member(error_code::fenced_instance_id);
  }
  if (!r.instance_id && r.member_id.empty() && r.requires_member_id) {
    return refused_join(error_code::member_id_required, new_member_id);
  }
  const bool is_new = holder == nullptr && draft.find(r.member_id) == nullptr;
  if (is_new && draft.size() >= static_cast<std::size_t>(s.settings.consumer.max_size)) {
    return refused_member(error_code::group_max_size_reached);
  }
  return std::nullopt;
}

void consumer_group::join(const join_request& r, waiter w, const std::string& new_member_id, const surroundings& s,
                          now_t now, group_effects& out) {
  refresh_settings(s, now);
  consumer_draft draft(stored_);
  if (auto refused = admit(draft, r, new_member_id, s)) {
    out.answers.emplace_back(w, std::move(*refused));
    return;
  }
  const std::string id = r.member_id.empty() ? new_member_id : r.member_id;
  auto h = as_heartbeat(r, id, *parse_subscription(r.protocols.front().metadata), *s.image);
  const auto* known = draft.find(id);
  if (known == nullptr || !known->is_classic()) {
    register_member(draft, h, now);
  } else {
    h.epoch = known->epoch;
  }
  const bool reads_others = update_member(draft, h);
  member& m = draft.edit(id);
  m.classic_session_timeout_ms = r.session_timeout_ms;
  m.classic_protocols = protocols_of(r);
  if (reads_others) begin_epoch(draft, {cause_kind::protocols_changed, id, r.reason}, now);
  update_assignment(draft, s, now);
  reconcile(draft, id, &*h.owned, now);
  renew_session(*draft.find(id), now);
  // The member has so long to fetch its assignment by SyncGroup.
  sessions_.at(id).must_act_by =
      add_deadline(now.steady + duration_of_ms(r.session_timeout_ms) + duration_of_ms(r.rebalance_timeout_ms));
  join_answer response;
  response.generation = draft.find(id)->epoch;
  response.protocol_type = r.protocol_type;
  response.member_id = id;
  write_changes(draft, s, out);
  // Each member has its own protocol as long as the coordinator assigns. In a classic group it is of the generation
  // that the others are in: if there is a rebalance they hear of it alike, and the next generation has a number of its
  // own.
  response.protocol_name = r.protocols.front().name;
  if (successor_) {
    response.protocol_name = successor_->state.protocol_name;
    response.generation = successor_->state.generation;
  }
  out.when_stored.emplace_back(w, std::move(response));
}

error_code consumer_group::check_claim(const member_claim& claim) const {
  if (claim.instance_id) {
    const auto* holder = find_static(*claim.instance_id);
    if (holder == nullptr) return error_code::unknown_member_id;
    if (*holder != claim.member_id) return error_code::fenced_instance_id;
  }
  const auto* m = stored_ ? stored_->find(claim.member_id) : nullptr;
  if (m == nullptr || !m->is_classic()) return error_code::unknown_member_id;
  return m->epoch == claim.generation ? error_code::none : error_code::illegal_generation;
}

sync_answer consumer_group::sync(const sync_request& r, const surroundings& s, now_t now) {
  refresh_settings(s, now);
  if (const auto wrong = check_claim({r.member_id, r.instance_id, r.generation}); wrong != error_code::none) {
    return refused_sync(wrong);
  }
  const member& m = *stored_->find(r.member_id);
  // If the group was converted during a rebalance, the member has the classic group's protocol, and not its first.
  const auto protocol = std::find_if(m.classic_protocols.begin(), m.classic_protocols.end(),
                                     [&r](const auto& p) { return !r.protocol_name || p.name == *r.protocol_name; });
  const bool is_other = r.protocol_type && *r.protocol_type != consumer_protocol_type;
  if (is_other || protocol == m.classic_protocols.end()) return refused_sync(error_code::inconsistent_group_protocol);
  const bool gives_up = m.state == consumer_member_state::unrevoked_partitions;
  // The member's assignment is out of date: it has to join again. But first it has to hear which partitions it gives
  // up.
  if (!gives_up && m.epoch < stored_->head().assignment_epoch) return refused_sync(error_code::rebalance_in_progress);
  renew_session(m, now);
  if (!gives_up) sessions_.at(m.member_id).must_act_by = time_point::max();
  sync_answer response;
  response.protocol_type = std::string(consumer_protocol_type);
  response.protocol_name = protocol->name;
  const auto subscribed = parse_subscription(protocol->metadata);
  response.assignment = encode_assignment(by_names(m.assigned, *s.image), subscribed ? subscribed->version : 0);
  return response;
}

error_code consumer_group::heartbeat(const member_claim& claim, now_t now) {
  now_ = now;
  if (const auto wrong = check_claim(claim); wrong != error_code::none) return wrong;
  const member& m = *stored_->find(claim.member_id);
  renew_session(m, now);
  const bool must_rejoin =
      m.epoch < stored_->head().assignment_epoch || m.state == consumer_member_state::unrevoked_partitions ||
      (m.state == consumer_member_state::unreleased_partitions && is_anything_free(consumer_draft(stored_), m));
  return must_rejoin ? error_code::rebalance_in_progress : error_code::none;
}

error_code consumer_group::leave(const std::string& member_id, const std::optional<std::string>& instance_id,
                                 const std::string& reason, const surroundings& s, now_t now, group_effects& out) {
  refresh_settings(s, now);
  consumer_draft draft(stored_);
  std::string id = member_id;
  if (instance_id) {
    const auto* holder = find_static(*instance_id);
    if (holder == nullptr) return error_code::unknown_member_id;
    if (!member_id.empty() && *holder != member_id) return error_code::fenced_instance_id;
    id = *holder;
  }
  if (draft.find(id) == nullptr) return error_code::unknown_member_id;
  remove(draft, id, {cause_kind::left, id, reason}, now);
  update_assignment(draft, s, now);
  write_changes(draft, s, out);
  return error_code::none;
}

}  // namespace jackdaw::coordinator
