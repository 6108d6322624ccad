// Rules that consumer, share and streams groups have in common: their pace, their progress, and how they are described.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "jackdaw/base/time.hpp"
#include "jackdaw/coordinator/runtime/group_description.hpp"
#include "jackdaw/coordinator/runtime/stored_members.hpp"

namespace jackdaw::coordinator {

// How often members report if no interval is configured: quickly as long as that is cheap, so that a change reaches
// them soon.
inline constexpr std::int32_t heartbeat_fastest_ms = 100;
inline constexpr std::int32_t heartbeat_slowest_ms = 5000;

// The interval at which all these members together send `per_second` heartbeats.
inline std::int32_t heartbeat_pace_ms(std::size_t members, std::size_t per_second,
                                      std::int32_t at_least_ms = heartbeat_fastest_ms) {
  return static_cast<std::int32_t>(std::clamp<std::size_t>(
      members * 1000 / per_second, static_cast<std::size_t>(at_least_ms), heartbeat_slowest_ms));
}

// When many members join a large group at once, not every join is worth an assignment: unless an interval is
// configured, a tenth of the time is spent on assignments. One has `items`, and does about `items_per_ms`.
inline duration assignment_pause(std::optional<std::int32_t> configured_ms, std::size_t items,
                                 std::size_t items_per_ms) {
  if (configured_ms) return duration_of_ms(*configured_ms);
  return std::chrono::milliseconds(items / items_per_ms * 10);
}

template <class Member>
rebalance_cause caused_by(cause_kind kind, const Member& m, std::string reason = {}) {
  return {kind, m.member_id, std::move(reason), m.client_id, m.client_host};
}

// Whether the member has exactly its target of the newest assignment.
template <class Member, class Head>
bool is_reconciled(const Member& m, const Head& head) noexcept {
  return m.state == decltype(m.state)::stable && m.epoch == head.assignment_epoch;
}

// The state of a group whose members are reconciled one by one, as tools print it.
template <class Head, class Member>
const char* reconciliation_state(const stored_members<Head, Member>& group) noexcept {
  const auto& head = group.head();
  if (group.members().empty()) return "Empty";
  if (head.group_epoch != head.assignment_epoch) return "Assigning";
  for (const auto& [id, m] : group.members()) {
    if (!is_reconciled(*m, head)) return "Reconciling";
  }
  return "Stable";
}

// `stored` is the group's replicated state, and may be null. The topics are the ones that members name.
template <class Group, class Head, class Member>
group_description describe_assigned(const Group& group, const stored_members<Head, Member>* stored) {
  group_description d;
  d.state = state_name(group);
  d.type = type_name(group);
  d.protocol_type = group.protocol_type();
  d.history.assign(group.history().reports().begin(), group.history().reports().end());
  if (stored == nullptr) return d;
  for (const auto& entry : stored->members()) {
    const Member& m = *entry.value;
    d.members.push_back({m.member_id, std::nullopt, m.client_id, m.client_host, 0, 0, {}, {}});
    if constexpr (requires { m.instance_id; }) {
      d.members.back().instance_id = m.instance_id;
      d.members.back().rebalance_timeout_ms = m.rebalance_timeout_ms;
    }
    if constexpr (requires { m.topics; }) d.topics.insert(m.topics.begin(), m.topics.end());
  }
  return d;
}

}  // namespace jackdaw::coordinator
