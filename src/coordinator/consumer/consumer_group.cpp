// A consumer group's deadlines, and what it knows of its members besides the replicated state.
#include "jackdaw/coordinator/consumer/consumer_group.hpp"

#include <algorithm>
#include <utility>

#include "classic/subscriptions.hpp"
#include "group_configs.hpp"
#include "jackdaw/base/assert.hpp"
#include "runtime/assigned_rules.hpp"
#include "runtime/group_draft.hpp"

namespace jackdaw::coordinator {

using metadata::consumer_member_state;
using protocol::error_code;

namespace {

// For members that wait for partitions: other members need some milliseconds to give them up.
constexpr std::int32_t waiting_ms = 50;
// An assignment that the log refused is made again, but not at once: the log refuses it as long as its disk is full.
constexpr auto assigns_again_after = std::chrono::milliseconds(100);
constexpr std::size_t idle_per_second = 2000;  // of all groups, about a twentieth of a core
constexpr std::size_t busy_per_second = 5000;  // of one group in which something is pending

}  // namespace

consumer_group::consumer_group(std::string id, const surroundings& s, now_t now) : assigned_group(std::move(id)) {
  refresh_settings(s, now);
}

void consumer_group::refresh_settings(const surroundings& s, now_t now) {
  now_ = now;
  session_timeout_ms_ = group_configs(s, id_).session_timeout_ms();
}

const std::string& consumer_group::protocol_type() const noexcept {
  static const std::string type(consumer_protocol_type);
  return type;
}

timestamp_ms consumer_group::state_since() const noexcept { return stored_ ? stored_->head().state_since : now_.wall; }

std::size_t consumer_group::bytes() const noexcept {
  constexpr std::size_t node_bytes = 64;
  std::size_t bytes = sizeof *this + id_.size() + history_.bytes();
  bytes += sessions_.size() * (node_bytes + sizeof(consumer_member_session) + sizeof(std::string));
  bytes += static_members_.size() * (node_bytes + 2 * sizeof(std::string));
  return bytes + views_.bytes();
}

// ---- the replicated state

void consumer_group::replayed(const group_entry* newest) {
  stored_ = stored_as<stored_consumer_group>(newest);
  if (!std::exchange(is_own_change_, false)) resync();
}

// Called after a start, and when a decision of the group won't be stored.
void consumer_group::resync() {
  const auto& state = stored_consumer_group::or_empty(stored_);
  const auto& head = state.head();
  const bool had_members = !sessions_.empty();
  match_sessions(state, [this](const member& m, consumer_member_session& session) {
    renew_session(m, now_);
    // Members of the consumer protocol may not have heard yet what they are to give up: remind() begins their time.
    if (m.state == consumer_member_state::unrevoked_partitions && m.is_classic())
      session.must_act_by = now_.steady + duration_of_ms(m.rebalance_timeout_ms);
  });
  static_members_.clear();
  held_.reset();
  behind_ = 0;
  for (const auto& [id, m] : state.members()) {
    if (m->instance_id) static_members_[*m->instance_id] = id;
    const bool is_behind = m->epoch != away_epoch && !is_reconciled(*m, head);
    sessions_.at(id).is_behind = is_behind;
    behind_ += is_behind ? 1 : 0;
  }
  // The assignment that was made of the topics may not be stored.
  if (stored_ != nullptr && head.topics_hash != seen_hash_) seen_topics_ = UINT64_MAX;
  assign_at_ = time_point::max();
  if (!sessions_.empty() && head.group_epoch != head.assignment_epoch)
    assign_at_ = had_members ? now_.steady + assigns_again_after : now_.steady;
  find_deadline(assign_at_);
}

void consumer_group::write_changes(consumer_draft& draft, const surroundings& s, group_effects& out) {
  if (behind_ == 0) held_.reset();
  if (!draft.is_edited()) return;
  if (auto classic = classic_form(draft, s)) {
    const bool is_assigned = draft.head.group_epoch == draft.head.assignment_epoch;
    classic->is_unsettled = !is_assigned || behind_ != 0 || draft.has_new_epoch();
    out.records.emplace_back(*classic);
    successor_ = classic_successor{std::move(*classic), {}};
    for (const auto* m : draft.members()) {
      auto& all = successor_->protocols.emplace_back();
      for (const auto& p : m->classic_protocols) all.push_back({p.name, p.metadata});
    }
    return;
  }
  out.records.push_back(changed_record(id_, draft.release_edits()));
  is_own_change_ = true;
}

void consumer_group::ended(std::int32_t, error_code, const surroundings&, now_t, group_effects&) {
  // replayed() has taken back the decisions that weren't stored, and the runtime has answered the requests that waited.
}

// ---- time

void consumer_group::renew_session(const member& m, now_t now) {
  const std::int32_t ms = m.is_classic() ? m.classic_session_timeout_ms : session_timeout_ms_;
  auto& session = sessions_.at(m.member_id);
  session.renewed = now.steady;
  session.expires = add_deadline(now.steady + duration_of_ms(std::max(ms, 1)));
}

void consumer_group::on_time(const surroundings& s, now_t now, group_effects& out) {
  if (now.steady < next_deadline()) return;
  refresh_settings(s, now);
  consumer_draft draft(stored_);
  for (const auto& [id, why] : overdue_members(now)) {
    const auto* m = draft.find(id);
    JD_ASSERT(m != nullptr, id_, id);
    const bool did_not_sync = why == cause_kind::did_not_revoke && m->is_classic();
    remove(draft, id, {did_not_sync ? cause_kind::did_not_sync : why, id, ""}, now);
  }
  update_assignment(draft, s, now);
  write_changes(draft, s, out);
  find_deadline(assign_at_);
}

std::int32_t consumer_group::interval_ms(const member& m, duration latency, const surroundings& s) const {
  if (const auto chosen = group_configs(s, id_).heartbeat_interval_ms()) return *chosen;
  std::int32_t ms = heartbeat_pace_ms(s.members, idle_per_second);
  if (behind_ != 0 || assign_at_ != time_point::max()) {
    const bool waits = m.state == consumer_member_state::unreleased_partitions;
    ms = std::min(ms, heartbeat_pace_ms(sessions_.size(), busy_per_second, waits ? waiting_ms : heartbeat_fastest_ms));
  }
  // librdkafka uses the interval as the request timeout, and disconnects when it expires, which fails its commits.
  const auto slow_ms = std::min<std::int64_t>(2 * latency / std::chrono::milliseconds(1), heartbeat_slowest_ms);
  ms = std::max(ms, static_cast<std::int32_t>(slow_ms));
  return std::clamp(ms, 1, std::max(session_timeout_ms_ / 3, 1));
}

}  // namespace jackdaw::coordinator
