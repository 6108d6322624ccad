#include "reconciliation.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "ascending_tasks.hpp"
#include "jackdaw/base/assert.hpp"
#include "runtime/assigned_rules.hpp"
#include "topology.hpp"

namespace jackdaw::coordinator {

using metadata::held_task;
using metadata::streams_member;
using metadata::streams_member_state;
using metadata::streams_task;
using metadata::task_list;
using metadata::task_role;

const held_task* find_task(const task_list& list, const streams_task& id) noexcept {
  const auto at = std::lower_bound(list.begin(), list.end(), id,
                                   [](const held_task& t, const streams_task& i) { return t.id < i; });
  return at != list.end() && at->id == id ? &*at : nullptr;
}

namespace {

bool has_released(const task_list& revoked, const std::optional<task_list>& owned) {
  if (!owned) return false;
  bool has_some = false;
  for_each_common(revoked, *owned, [&has_some](const held_task&, const held_task&) { has_some = true; });
  return !has_some;
}

// A standby may become the active task at its member. An active task has to be given back first: other members must
// know that it has stopped.
bool may_stay(const held_task& held, const task_list& target) {
  const auto* wanted = find_task(target, held.id);
  return wanted != nullptr && (wanted->role == held.role || held.role != task_role::active);
}

// Includes every member that can block one of the wanted tasks.
std::vector<const streams_member*> possible_blockers(const streams_draft& group, std::optional<task_holders>& holders,
                                                     const task_list& wanted) {
  if (!holders) holders.emplace(group.stored().members());
  // A member with a stale topology can block tasks that it does not hold.
  if (group.topology && holders->has_stale_member(group.topology->epoch)) return group.members();
  auto ids = holders->find(wanted);
  for (const auto& [id, edit] : group.edits()) ids.insert(id);  // not indexed yet
  std::vector<const streams_member*> members;
  for (const auto id : ids) {
    if (const auto* m = group.find(id)) members.push_back(m);
  }
  return members;
}

// The other members of a group, and the tasks that one member can't get because of them.
class other_members {
 public:
  other_members(const streams_draft& group, const streams_member& m, const std::vector<const streams_member*>& members)
      : group_(group), process_(m.process_id) {
    for (const auto* other : members) {
      if (other->member_id == m.member_id) continue;
      others_.push_back(other);
      if (has_old_work(*other)) oldest_ = std::min(oldest_, other->topology_epoch);
    }
  }

  // For each of these tasks, whose ids ascend: whether another member holds it.
  std::vector<bool> hold(const task_list& wanted) const {
    std::vector<bool> are_held;
    are_held.reserve(wanted.size());
    for (const auto& w : wanted) are_held.push_back(may_be_read_still(w));
    for (const auto* m : others_) {
      const bool shares_state = !process_.empty() && m->process_id == process_;
      for (const auto* list : {&m->assigned, &m->to_revoke}) {
        for_each_common(wanted, *list, [&](const held_task& w, const held_task& held) {
          if (shares_state || (held.role == task_role::active && w.role == task_role::active))
            are_held[static_cast<std::size_t>(&w - wanted.data())] = true;
        });
      }
    }
    return are_held;
  }

 private:
  // A task of an older topology may still read the same topics under another id.
  bool may_be_read_still(const held_task& wanted) const {
    if (wanted.role != task_role::active || oldest_ == INT32_MAX) return false;
    const auto* s = find_subtopology(*group_.topology, wanted.id.subtopology);
    return s != nullptr && s->since_epoch > oldest_;
  }
  // Whether the member still runs a task that the topology doesn't have any more, or that is another one there.
  bool has_old_work(const streams_member& m) const {
    if (!group_.topology || m.topology_epoch >= group_.topology->epoch) return false;
    const auto is_old = [&](const held_task& t) {
      const auto* s = find_subtopology(*group_.topology, t.id.subtopology);
      return t.role == task_role::active && (s == nullptr || s->since_epoch > m.topology_epoch);
    };
    return std::any_of(m.assigned.begin(), m.assigned.end(), is_old) ||
           std::any_of(m.to_revoke.begin(), m.to_revoke.end(), is_old);
  }

  const streams_draft& group_;
  const std::string& process_;
  std::vector<const streams_member*> others_;
  std::int32_t oldest_ = INT32_MAX;  // topology epoch among members that run tasks of an older topology
};

// True if the member then has its whole target.
bool acquire_free_tasks(const streams_draft& group, std::optional<task_holders>& holders, std::int32_t epoch,
                        streams_member& m) {
  task_list next;
  task_list missing;
  std::copy_if(m.target.begin(), m.target.end(), std::back_inserter(missing), [&m](const held_task& wanted) {
    const auto* held = find_task(m.assigned, wanted.id);
    return held == nullptr || held->role != wanted.role;
  });
  // Most members keep their tasks in a new epoch, and need not visit the others.
  const auto are_held = missing.empty()
                            ? std::vector<bool>()
                            : other_members(group, m, possible_blockers(group, holders, missing)).hold(missing);
  auto is_held = are_held.begin();
  bool is_complete = true;
  for (const auto& wanted : m.target) {
    const auto* held = find_task(m.assigned, wanted.id);
    if (held != nullptr && held->role == wanted.role) {
      next.push_back(*held);
    } else if (!*is_held++) {
      next.push_back({wanted.id, wanted.role, epoch});
    } else {
      is_complete = false;
      if (held != nullptr) next.push_back(*held);
    }
  }
  m.assigned = std::move(next);
  return is_complete;
}

}  // namespace

// A member that names its tasks without those that are asked back has given them back, or never heard that it got them:
// it won't say so again. (It may just be opening them, if an answer was lost before; Kafka's coordinator can't know
// either.)
bool reconcile(streams_draft& group, std::optional<task_holders>& holders, const std::string& member_id,
               const std::optional<task_list>& owned, bool is_joining) {
  const auto* before = group.find(member_id);
  JD_ASSERT(before != nullptr, member_id);
  if (is_reconciled(*before, group.head)) return false;
  const bool has_to_revoke = before->state == streams_member_state::unrevoked_tasks;
  if (has_to_revoke && !is_joining && !has_released(before->to_revoke, owned)) return false;
  auto m = *before;
  m.to_revoke.clear();
  const auto stays = std::stable_partition(m.assigned.begin(), m.assigned.end(),
                                           [&m](const held_task& t) { return may_stay(t, m.target); });
  task_list revoked(stays, m.assigned.end());
  m.assigned.erase(stays, m.assigned.end());
  if (!revoked.empty() && !is_joining && !has_released(revoked, owned)) {
    m.state = streams_member_state::unrevoked_tasks;
    m.to_revoke = std::move(revoked);
  } else {
    if (m.epoch != group.head.assignment_epoch) m.previous_epoch = m.epoch;
    m.epoch = group.head.assignment_epoch;
    const bool is_complete = acquire_free_tasks(group, holders, m.epoch, m);
    m.state = is_complete ? streams_member_state::stable : streams_member_state::unreleased_tasks;
  }
  const bool is_changed = !(m == *before);
  if (is_changed) group.edit(member_id) = std::move(m);
  return is_changed;
}

}  // namespace jackdaw::coordinator
