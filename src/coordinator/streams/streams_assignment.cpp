// When the tasks of a streams group are given out anew.
#include <algorithm>
#include <utility>
#include <vector>

#include "ascending_tasks.hpp"
#include "assignment_context.hpp"
#include "task_assignor.hpp"

namespace jackdaw::coordinator {

using metadata::streams_task;
using metadata::task_role;

namespace {

// Members and tasks that are assigned in a millisecond, about.
constexpr std::size_t tasks_per_ms = 400;

// Ascending. Members may send any offsets.
std::vector<streams_task> caught_up(const task_copies& copies, std::int64_t lag_max) {
  std::vector<streams_task> all;
  for_each_common(copies.offsets, copies.end_offsets, [&](const task_offset& at, const task_offset& end) {
    std::int64_t lag = 0;
    const bool is_far = __builtin_sub_overflow(end.offset, at.offset, &lag) ? end.offset > at.offset : lag > lag_max;
    if (!is_far) all.push_back(at.task);
  });
  return all;
}

}  // namespace

const resolved_topology& streams_group::resolve_topics(const assignment_context& t) {
  if (!resolved_ || resolved_of_ != t.draft.topology || resolved_at_ != t.around.topics_version) {
    resolved_ = std::make_shared<const resolved_topology>(t.draft.topology ? resolve(*t.draft.topology, *t.around.image)
                                                                           : resolved_topology{});
    resolved_of_ = t.draft.topology;
    resolved_at_ = t.around.topics_version;
  }
  return *resolved_;
}

void streams_group::update_assignment(assignment_context& t) {
  auto& head = t.draft.head;
  if (t.draft.size() != 0) notice_changes(t);
  bool begins = head.group_epoch == head.assignment_epoch;
  if (!t.causes.empty()) ++head.group_epoch;
  for (auto& c : t.causes) history_.caused(std::move(c), std::exchange(begins, false), t.now);
  t.causes.clear();
  if (t.draft.size() == 0) {
    if (head.group_epoch != head.assignment_epoch) head.state_since = t.now.wall;
    head.assignment_epoch = head.group_epoch;
    if (history_.epoch_done(head.group_epoch, 0, t.now)) history_.sync_done(t.now);
    head.shutdown_by.clear();
    delayed_until_.reset();
  } else if (head.group_epoch != head.assignment_epoch && !must_wait(t)) {
    assign(t);
  }
}

// If a member joined at the same time, its join is the cause.
void streams_group::notice_changes(assignment_context& t) {
  auto& head = t.draft.head;
  const auto notice = [&t](cause_kind why) {
    if (t.causes.empty()) t.causes.push_back({why, "", ""});
  };
  const auto& sizes = resolve_topics(t).sizes;
  if (head.sizes != sizes) {
    head.sizes = sizes;
    notice(cause_kind::topics_changed);
  }
  if (head.standby_replicas != t.settings.standby_replicas) {
    head.standby_replicas = t.settings.standby_replicas;
    notice(cause_kind::settings_changed);
  }
}

// A task may move to a member whose copy has warmed up.
void streams_group::notice_copies(assignment_context& t, const std::string& member_id) {
  const auto* m = t.draft.find(member_id);
  const auto& own = sessions_.at(member_id);
  const bool warms_up = std::any_of(m->assigned.begin(), m->assigned.end(),
                                    [](const auto& held) { return held.role == task_role::warmup; });
  if (!warms_up) return;
  for (const auto& task : caught_up(own.copies, t.settings.acceptable_recovery_lag)) {
    const auto* held = find_task(m->assigned, task);
    if (held == nullptr || held->role != task_role::warmup) continue;
    if (std::binary_search(own.considered.begin(), own.considered.end(), task)) continue;
    return t.because(cause_kind::caught_up, *m);
  }
}

bool streams_group::must_wait(const assignment_context& t) {
  if (!delayed_until_ && assigned_at_ != time_point::min()) {
    const auto next = assigned_at_ + assignment_pause(t.settings.assignment_interval_ms, assigned_count_, tasks_per_ms);
    if (next > t.now.steady) delayed_until_ = next;
  }
  if (!delayed_until_) return false;
  add_deadline(*delayed_until_);
  if (t.now.steady < *delayed_until_) return true;
  delayed_until_.reset();
  return false;
}

void streams_group::assign(assignment_context& t) {
  auto& head = t.draft.head;
  const auto members = t.draft.members();
  task_assignor_input in{*t.draft.topology,          head.sizes,          {}, head.standby_replicas,
                         t.settings.warmup_replicas, t.settings.rack_tags};
  std::vector<const streams_task*> running;
  for (const auto* m : members) {
    auto& own = sessions_[m->member_id];
    own.considered = caught_up(own.copies, t.settings.acceptable_recovery_lag);
    recount(m->member_id, own);
    in.members.push_back({m, own.tells_offsets, own.considered});
    for (const auto& held : m->assigned) {
      if (held.role == task_role::active) running.push_back(&held.id);
    }
  }
  const auto is_less = [](const streams_task* a, const streams_task* b) { return *a < *b; };
  std::sort(running.begin(), running.end(), is_less);
  auto lists = assign_tasks(in);
  std::int32_t moved = 0;
  std::int32_t total = 0;
  assigned_count_ = members.size();
  for (std::size_t i = 0; i < members.size(); ++i) {
    assigned_count_ += lists[i].size();
    for (const auto& next : lists[i]) {
      if (next.role != task_role::active) continue;
      ++total;
      const auto* held = find_task(members[i]->assigned, next.id);
      const bool stays = held != nullptr && held->role == task_role::active;
      moved += !stays && std::binary_search(running.begin(), running.end(), &next.id, is_less) ? 1 : 0;
    }
    if (members[i]->target != lists[i]) t.draft.edit(members[i]->member_id).target = std::move(lists[i]);
  }
  head.assignment_epoch = head.group_epoch;
  assigned_at_ = t.now.steady;
  if (history_.epoch_done(head.assignment_epoch, members.size(), t.now)) history_.assigned(moved, total);
}

}  // namespace jackdaw::coordinator
