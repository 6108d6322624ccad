// Which members a streams group admits, and with which topology.
#include <tuple>
#include <utility>

#include "assignment_context.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::coordinator {

using metadata::streams_member;
using metadata::streams_member_state;
using protocol::error_code;

namespace {

template <class T>
void set_if_given(T& to, const std::optional<typename T::value_type>& from) {
  if (from) to = *from;
}
void set_if_given(std::string& to, const std::optional<std::string>& from) {
  if (from) to = *from;
}
void set_if_given(metadata::text_pairs& to, const std::optional<metadata::text_pairs>& from) {
  if (from) to = *from;
}

void apply_heartbeat(streams_member& m, const streams_heartbeat& r) {
  set_if_given(m.instance_id, r.instance_id);
  set_if_given(m.rack, r.rack);
  set_if_given(m.process_id, r.process_id);
  set_if_given(m.endpoint, r.endpoint);
  set_if_given(m.client_tags, r.client_tags);
  if (r.rebalance_timeout_ms >= 0) m.rebalance_timeout_ms = r.rebalance_timeout_ms;
  if (r.topology) m.topology_epoch = r.topology->epoch;
  m.client_id = r.client_id;
  m.client_host = r.client_host;
}

// Whether two states of a member lead to the same assignment.
bool counts_the_same(const streams_member& a, const streams_member& b) {
  const auto all = [](const streams_member& m) {
    return std::tie(m.topology_epoch, m.rack, m.client_tags, m.process_id);
  };
  return all(a) == all(b);
}

bool has_at_most(const std::optional<metadata::task_list>& owned, const metadata::task_list& assigned) {
  if (!owned) return false;
  for (const auto& t : *owned) {
    const auto* has = find_task(assigned, t.id);
    if (t.role == metadata::task_role::active && (has == nullptr || has->role != t.role)) return false;
  }
  return true;
}

std::string member_named(const std::string& id) { return "Member " + id; }

}  // namespace

std::optional<streams_answer> streams_group::admit(assignment_context& t, const streams_heartbeat& r) {
  if (r.member_epoch == joining_epoch) return join(t, r);
  const auto* m = t.draft.find(r.member_id);
  if (r.instance_id && (m == nullptr || m->instance_id != r.instance_id)) {
    if (t.draft.find_instance(*r.instance_id) != nullptr)
      return refused_heartbeat(error_code::fenced_instance_id,
                               "Another member has the instance id " + *r.instance_id + ".");
  }
  if (m == nullptr)
    return refused_heartbeat(error_code::unknown_member_id,
                             member_named(r.member_id) + " is not a member of group " + id_ + ".");
  // If the member names its previous epoch, the answer that told it the new one was lost.
  const bool missed_answer = r.member_epoch == m->previous_epoch && has_at_most(r.owned, m->assigned);
  if (r.member_epoch != m->epoch && !(r.member_epoch < m->epoch && missed_answer))
    return refused_heartbeat(error_code::fenced_member_epoch, member_named(r.member_id) + " has epoch " +
                                                                  std::to_string(m->epoch) + ", not " +
                                                                  std::to_string(r.member_epoch) + "; it must rejoin.");
  auto next = *m;
  apply_heartbeat(next, r);
  if (next == *m) return std::nullopt;
  if (!counts_the_same(next, *m)) t.because(cause_kind::protocols_changed, next);
  t.draft.edit(r.member_id) = std::move(next);
  return std::nullopt;
}

bool streams_group::knows(const std::string& member_id, const std::optional<std::string>& instance_id) const {
  return stored().find(member_id) || (instance_id && streams_draft(stored()).find_instance(*instance_id));
}

std::optional<streams_answer> streams_group::join(assignment_context& t, const streams_heartbeat& r) {
  JD_ASSERT(r.topology != nullptr, id_, r.member_id);
  if (auto refused = accept_topology(t, r)) return refused;
  const auto* known = t.draft.find(r.member_id);
  const auto* holder = r.instance_id ? t.draft.find_instance(*r.instance_id) : nullptr;
  if (holder != nullptr && holder->member_id != r.member_id) {
    if (holder->epoch != away_epoch)
      return refused_heartbeat(error_code::unreleased_instance_id,
                               member_named(holder->member_id) + " still uses instance ID " + *r.instance_id + ".");
    known = holder;
  }
  const bool is_new = known == nullptr;
  if (is_new && t.draft.size() >= static_cast<std::size_t>(t.settings.max_size))
    return refused_heartbeat(error_code::group_max_size_reached,
                             "Group " + id_ + " has reached its member limit (group.streams.max.size).");
  const streams_member before = is_new ? streams_member{} : *known;
  auto m = before;
  if (!is_new && before.member_id != r.member_id) {
    t.draft.remove(before.member_id);
    erase_session(before.member_id);
  }
  m.member_id = r.member_id;
  m.epoch = joining_epoch;
  m.rack.reset();
  m.endpoint.reset();
  m.client_tags.clear();
  apply_heartbeat(m, r);
  if (is_new) {
    t.because(cause_kind::joined, m);
  } else if (!counts_the_same(m, before)) {
    t.because(cause_kind::joined_again, m);
  }
  t.draft.put(std::move(m));
  if (!stored().members().empty() || t.settings.initial_rebalance_delay_ms <= 0) return std::nullopt;
  // The first members of a group wait for more members. Meanwhile they have an epoch, and no tasks.
  if (!delayed_until_) delayed_until_ = t.now.steady + duration_of_ms(t.settings.initial_rebalance_delay_ms);
  add_deadline(*delayed_until_);
  auto& head = t.draft.head;
  if (head.group_epoch == 0) head.group_epoch = head.assignment_epoch = 1;
  return std::nullopt;
}

std::optional<streams_answer> streams_group::accept_topology(assignment_context& t, const streams_heartbeat& r) {
  const auto* now = t.draft.topology.get();
  const auto& next = *r.topology;
  const bool is_same = now != nullptr && now->epoch == next.epoch && is_same_work(*now, next);
  if (is_same) return std::nullopt;
  // Without members there is no topology to agree with: the new one may be any.
  if (now != nullptr && t.draft.size() != 0) {
    const auto epochs = "the group's topology epoch is " + std::to_string(now->epoch) + " and the member's is " +
                        std::to_string(next.epoch);
    if (next.epoch < now->epoch)
      return refused_heartbeat(error_code::streams_topology_fenced, "Stale topology: " + epochs + ".");
    if (next.epoch != now->epoch + 1)
      return refused_heartbeat(error_code::streams_invalid_topology_epoch,
                               "A changed topology must increment the topology epoch by 1: " + epochs + ".");
  }
  t.draft.topology = std::make_shared<const metadata::streams_topology>(followed_by(now, next));
  return std::nullopt;
}

streams_answer streams_group::leave(assignment_context& t, const streams_heartbeat& r, group_effects& out) {
  const auto* m = t.draft.find(r.member_id);
  const auto* holder = r.instance_id ? t.draft.find_instance(*r.instance_id) : m;
  if (holder == nullptr)
    return refused_heartbeat(error_code::unknown_member_id,
                             member_named(r.member_id) + " is not a member of group " + id_ + ".");
  if (holder != m)
    return refused_heartbeat(error_code::fenced_instance_id,
                             "Another member has the instance id " + *r.instance_id + ".");
  if (r.member_epoch == away_epoch) {
    // The member has closed its tasks, and gets them again if it is back within its session.
    auto& away = t.draft.edit(r.member_id);
    away.epoch = away_epoch;
    away.state = streams_member_state::stable;
    away.assigned.clear();
    away.to_revoke.clear();
    auto& own = renew_session(r.member_id, t.now);
    own.must_act_by = own.revokes_since = time_point::max();
  } else {
    remove(t, r.member_id, cause_kind::left);
    update_assignment(t);
  }
  write_changes(t, out);
  streams_answer a;
  a.member_id = r.member_id;
  a.member_epoch = r.member_epoch;
  return a;
}

void streams_group::remove(assignment_context& t, const std::string& member_id, cause_kind why) {
  erase_session(member_id);
  const auto* m = t.draft.find(member_id);
  if (m == nullptr) return;
  t.because(why, *m);
  t.draft.remove(member_id);
}

}  // namespace jackdaw::coordinator
