// A streams group's heartbeats, its deadlines, and its calls from the runtime.
#include "jackdaw/coordinator/streams/streams_group.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "assignment_context.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::coordinator {

using metadata::streams_member;
using metadata::streams_member_state;
using protocol::error_code;

streams_group::streams_group(std::string id, const group_entry* found, const surroundings& s, now_t now)
    : assigned_group(std::move(id)) {
  replayed(found);
  settings(s);
  adopt_members(now);
}

const stored_streams_group& streams_group::stored() const noexcept {
  static const stored_streams_group nothing;
  const auto* state = state_ ? std::get_if<stored_streams_group>(&state_->state) : nullptr;
  return state != nullptr ? *state : nothing;
}

const std::string& streams_group::protocol_type() const noexcept {
  static const std::string name = "streams";
  return name;
}

const streams_settings& streams_group::settings(const surroundings& s) {
  const auto at = s.image->position().index;
  if (settings_at_ != at) settings_ = streams_settings_of(id_, *s.image, s.settings.broker_configs);
  settings_at_ = at;
  return settings_;
}

// ---- heartbeats

// Each task once, in their order, and only tasks that the group has: members may name any.
task_offsets streams_group::known_offsets(const assignment_context& t, task_offsets reported) {
  const auto is_less = [](const task_offset& a, const task_offset& b) { return a.task < b.task; };
  if (!std::is_sorted(reported.begin(), reported.end(), is_less))
    std::stable_sort(reported.begin(), reported.end(), is_less);
  const auto& sizes = t.draft.head.sizes;
  auto size = sizes.begin();
  const task_offset* last = nullptr;
  const auto is_none = [&](const task_offset& o) {
    while (size != sizes.end() && size->id < o.task.subtopology) ++size;
    const auto p = o.task.partition.value();
    const bool is_there = size != sizes.end() && size->id == o.task.subtopology && p >= 0 && p < size->tasks;
    const bool is_again = last != nullptr && last->task == o.task;
    last = &o;
    return !is_there || is_again;
  };
  task_offsets kept;
  std::remove_copy_if(reported.begin(), reported.end(), std::back_inserter(kept), is_none);
  return kept;
}

streams_answer streams_group::heartbeat(const streams_heartbeat& r, const surroundings& s, now_t now,
                                        group_effects& out) {
  assignment_context t{s, settings(s), now, streams_draft(stored())};
  if (r.member_epoch < joining_epoch) return leave(t, r, out);
  if (auto refused = admit(t, r)) return std::move(*refused);
  auto& own = renew_session(r.member_id, now);
  own.tells_offsets = r.tells_offsets;
  if (r.offsets) own.copies.offsets = known_offsets(t, *r.offsets);
  if (r.end_offsets) own.copies.end_offsets = known_offsets(t, *r.end_offsets);
  if (r.offsets || r.end_offsets) notice_copies(t, r.member_id);
  if (r.asks_shutdown && t.draft.head.shutdown_by.empty()) t.draft.head.shutdown_by = r.member_id;
  update_assignment(t);
  const bool is_late = !own.advance_to(r.member_epoch);
  if (r.owned && !is_late) own.owned = r.owned;
  recount(r.member_id, own);
  reconcile(t.draft, holders_, r.member_id, is_late ? own.owned : owned_by(r, own, now),
            r.member_epoch == joining_epoch);
  // `before` is valid until the record of this heartbeat is replayed.
  const auto* before = stored().find(r.member_id);
  const auto& m = *t.draft.find(r.member_id);
  note_revocation(before, m, now);
  note_settled(t, before, m);
  write_changes(t, out);
  return answer(t, r, before);
}

void streams_group::write_changes(assignment_context& t, group_effects& out) {
  if (t.draft.moves_endpoints()) ++t.draft.head.endpoint_epoch;
  auto record = t.draft.record_for(id_);
  if (!record) return;
  out.records.push_back(std::move(*record));
  is_own_change_ = true;
  if (!holders_) return;
  for (const auto& [id, m] : t.draft.edits()) holders_->update(stored().find(id), m ? &*m : nullptr);
}

error_code streams_group::describe_topology(const std::string& member_id, metadata::streams_description description,
                                            group_effects& out) {
  const auto& now = stored();
  if (now.find(member_id) == nullptr) return error_code::unknown_member_id;
  if (description.topology_epoch != now.topology()->epoch) return error_code::streams_invalid_topology_epoch;
  if (now.description() && *now.description() == description) return error_code::none;
  metadata::streams_group_change c{{now.head(), {}, {}}};
  c.description = std::make_shared<const metadata::streams_description>(std::move(description));
  out.records.push_back(changed_record(id_, std::move(c)));
  return error_code::none;
}

// ---- sessions and time

streams_member_session& streams_group::renew_session(const std::string& member_id, now_t now) {
  auto& own = sessions_[member_id];
  own.renewed = now.steady;
  own.expires = add_deadline(now.steady + duration_of_ms(std::max(settings_.session_timeout_ms, 1)));
  return own;
}

void streams_group::recount(const std::string& member_id, streams_member_session& session) noexcept {
  constexpr std::size_t node_bytes = 64;
  sessions_bytes_ -= session.counted_bytes;
  session.counted_bytes = node_bytes + sizeof session + member_id.size() +
                          sizeof(metadata::streams_task) * session.considered.size() +
                          sizeof(task_offset) * (session.copies.offsets.size() + session.copies.end_offsets.size()) +
                          sizeof(metadata::held_task) * (session.owned ? session.owned->size() : 0);
  sessions_bytes_ += session.counted_bytes;
}

void streams_group::erase_session(const std::string& member_id) {
  if (const auto erased = sessions_.extract(member_id)) sessions_bytes_ -= erased.mapped().counted_bytes;
}

namespace {

// Within this time a member has started or given up the tasks that an answer told it.
constexpr auto time_to_take_up = std::chrono::seconds(1);

}  // namespace

// A member that doesn't name its tasks has those that it named last. A member that was asked for a task before it had
// started it has nothing to give back, and doesn't say so.
const std::optional<metadata::task_list>& streams_group::owned_by(const streams_heartbeat& r,
                                                                  const streams_member_session& own, now_t now) {
  const bool is_known = own.revokes_since != time_point::max() && now.steady - own.revokes_since >= time_to_take_up;
  return !r.owned && is_known ? own.owned : r.owned;
}

void streams_group::note_revocation(const streams_member* before, const streams_member& m, now_t now) {
  auto& own = sessions_.at(m.member_id);
  if (m.state != streams_member_state::unrevoked_tasks) {
    own.must_act_by = own.revokes_since = time_point::max();
  } else if (before == nullptr || before->to_revoke != m.to_revoke) {
    own.revokes_since = now.steady;
    own.must_act_by = add_deadline(now.steady + duration_of_ms(std::max(m.rebalance_timeout_ms, 1)));
  }
}

void streams_group::note_settled(const assignment_context& t, const streams_member* before, const streams_member& m) {
  const auto& head = t.draft.head;
  if (!is_reconciled(m, head) || (before != nullptr && is_reconciled(*before, head))) return;
  if (head.assignment_epoch != head.group_epoch) return;  // the assignment is still being delayed
  const bool is_recorded = history_.reports().empty() || history_.reports().back().synced_after_ms >= 0;
  if (is_recorded && !holders_) return;
  if (!t.draft.all_members([&head](const streams_member& each) { return is_reconciled(each, head); })) return;
  if (!is_recorded) history_.sync_done(t.now);
  holders_.reset();  // only a rebalance needs its memory
}

void streams_group::adopt_members(now_t now) {
  match_sessions(stored(), [&](const streams_member& m, streams_member_session&) {
    renew_session(m.member_id, now);
    note_revocation(nullptr, m, now);
  });
  sessions_bytes_ = 0;
  for (auto& [id, session] : sessions_) {
    session.counted_bytes = 0;
    recount(id, session);
  }
}

void streams_group::on_time(const surroundings& s, now_t now, group_effects& out) {
  if (now.steady < next_deadline()) return;
  assignment_context t{s, settings(s), now, streams_draft(stored())};
  for (const auto& [id, why] : overdue_members(now)) remove(t, id, why);
  const bool is_due = delayed_until_ && *delayed_until_ <= now.steady;
  if (is_due) delayed_until_.reset();
  if (is_due || !t.causes.empty()) update_assignment(t);
  write_changes(t, out);
  find_deadline(delayed_until_.value_or(time_point::max()));
}

// ---- what the runtime asks

void streams_group::replayed(const group_entry* newest) {
  state_ = newest ? newest->shared_kind() : nullptr;
  if (!std::exchange(is_own_change_, false)) holders_.reset();
}

// If the records were lost, members that joined by them are gone, and members that left by them are back.
void streams_group::ended(std::int32_t /*generation*/, error_code outcome, const surroundings& /*s*/, now_t now,
                          group_effects& /*out*/) {
  if (outcome != error_code::none) adopt_members(now);
}

std::size_t streams_group::bytes() const noexcept {
  return sizeof *this + id_.size() + history_.bytes() + sessions_bytes_ + (holders_ ? holders_->bytes() : 0);
}

const streams_group::copies* streams_group::find_copies(const std::string& member_id) const noexcept {
  const auto found = sessions_.find(member_id);
  return found == sessions_.end() ? nullptr : &found->second.copies;
}

}  // namespace jackdaw::coordinator
