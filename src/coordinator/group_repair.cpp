#include "jackdaw/coordinator/group_repair.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "consumer/assignment_question.hpp"
#include "consumer/holdings.hpp"
#include "consumer/topic_patterns.hpp"
#include "streams/reconciliation.hpp"
#include "streams/topology.hpp"

namespace jackdaw::coordinator {
namespace {

// Leaves room for the increments of later rebalances.
constexpr std::int32_t repaired_epoch_max = INT32_MAX - (1 << 24);

// The partitions or tasks that only one member may own, by topic or subtopology.
template <class Source>
using exclusive_set = std::set<std::pair<Source, partition_id>>;

exclusive_set<uuid> exclusive_in(const partition_list& list) {
  exclusive_set<uuid> all;
  for (const auto& h : holdings_of(list, 0)) all.emplace(h.topic, h.partition);
  return all;
}

exclusive_set<std::string> exclusive_in(const metadata::task_list& list) {
  exclusive_set<std::string> all;
  for (const auto& t : list) {
    if (t.role == metadata::task_role::active) all.emplace(t.id.subtopology, t.id.partition);
  }
  return all;
}

template <class Source>
bool claim_all(exclusive_set<Source>& claimed, exclusive_set<Source> wanted) {
  const auto is_unavailable = [&claimed](const auto& w) { return w.second.value() < 0 || claimed.contains(w); };
  if (std::ranges::any_of(wanted, is_unavailable)) return false;
  claimed.merge(wanted);
  return true;
}

// In a conflict, the member with the higher epoch stays.
template <class Source, class Member>
void remove_conflicts(std::vector<Member>& members) {
  std::ranges::stable_sort(members, std::greater{}, &Member::epoch);
  exclusive_set<Source> owned;
  std::set<std::string> instances;
  std::erase_if(members, [&](const Member& m) {
    if (m.epoch > repaired_epoch_max || (m.epoch < joining_epoch && m.epoch != away_epoch)) return true;
    auto held = exclusive_in(m.assigned);
    if (!claim_all(held, exclusive_in(m.to_revoke))) return true;
    return (m.instance_id && !instances.insert(*m.instance_id).second) || !claim_all(owned, std::move(held));
  });
}

// Returns the partition count of each topic or subtopology in the target assignment.
template <class Source, class Head, class Member>
std::map<Source, std::int32_t> repair_assignment(metadata::members_change<Head, Member>& group, bool must_rebalance) {
  auto& head = group.head;
  const auto count = group.members.size();
  remove_conflicts<Source>(group.members);
  must_rebalance |= group.members.size() != count;
  head.assignment_epoch = std::clamp(head.assignment_epoch, 0, repaired_epoch_max);
  exclusive_set<Source> targets;
  for (auto& m : group.members) {
    const auto target = exclusive_in(m.target);
    // The coordinator does not reconcile a member that has reached the assignment epoch, unless it waits for others.
    const bool is_stuck =
        !m.to_revoke.empty() || (m.state == decltype(m.state)::stable && exclusive_in(m.assigned) != target);
    must_rebalance |= m.epoch > head.assignment_epoch || (m.epoch == head.assignment_epoch && is_stuck);
    head.assignment_epoch = std::max(head.assignment_epoch, m.epoch);
    if (claim_all(targets, target)) continue;
    m.target.clear();
    must_rebalance = true;
  }
  std::map<Source, std::int32_t> sizes;
  for (const auto& [source, partition] : targets) must_rebalance |= partition.value() != sizes[source]++;
  head.group_epoch = std::clamp(head.group_epoch, head.assignment_epoch, repaired_epoch_max);
  if (must_rebalance && head.group_epoch == head.assignment_epoch) ++head.group_epoch;
  return sizes;
}

// Kafka assigns a task's new role while it revokes the old one. Here a revocation ends only when the member reports
// the task in no role, so each task must be in one list.
void separate_task_roles(metadata::streams_member& m) {
  std::erase_if(m.to_revoke, [&m](const auto& t) {
    return t.role != metadata::task_role::active && find_task(m.assigned, t.id) != nullptr;
  });
  std::erase_if(m.assigned, [&m](const auto& t) { return find_task(m.to_revoke, t.id) != nullptr; });
}

}  // namespace

void repair_group(metadata::group_stored& group) {
  group.generation = std::min(group.generation, repaired_epoch_max);
  std::set<std::string> ids;
  std::set<std::string> instances;
  const auto removed = std::erase_if(group.members, [&](const auto& m) {
    return !group.protocol_name || (m.instance_id && !instances.insert(*m.instance_id).second) ||
           !ids.insert(m.member_id).second;
  });
  if (group.members.empty()) {
    group.leader.reset();
    return;
  }
  const bool has_leader = group.leader && ids.contains(*group.leader);
  if (!has_leader) group.leader = group.members.front().member_id;
  group.is_unsettled = removed != 0 || !has_leader;
}

void repair_group(metadata::consumer_group_change& group) {
  const auto removed = std::erase_if(
      group.members, [](const auto& m) { return !m.topic_regex.empty() && !why_no_pattern(m.topic_regex).empty(); });
  for (auto& m : group.members) {
    if (m.epoch == away_epoch) {
      set_holdings(m, assigned_to(m), {});
      m.state = metadata::consumer_member_state::stable;
    }
    if (!m.to_revoke.empty()) m.state = metadata::consumer_member_state::unrevoked_partitions;
  }
  std::vector<assignor_topic> topics;
  for (const auto& [id, size] : repair_assignment<uuid>(group, removed != 0)) topics.push_back({id, size});
  group.head.topics_hash = topics_hash_of(topics);
}

void repair_group(metadata::streams_group_change& group) {
  if (group.topology && !why_invalid(*group.topology)) {
    group.topology = std::make_shared<const metadata::streams_topology>(followed_by(nullptr, *group.topology));
  } else {
    group.topology.reset();
    group.members.members.clear();
  }
  for (auto& m : group.members.members) {
    if (m.epoch == away_epoch) {
      m.assigned.clear();
      m.to_revoke.clear();
      m.state = metadata::streams_member_state::stable;
    }
    if (!m.to_revoke.empty()) m.state = metadata::streams_member_state::unrevoked_tasks;
    separate_task_roles(m);
  }
  auto& sizes = group.members.head.sizes;
  sizes.clear();
  for (const auto& [id, size] : repair_assignment<std::string>(group.members, false)) sizes.push_back({id, size});
}

}  // namespace jackdaw::coordinator
