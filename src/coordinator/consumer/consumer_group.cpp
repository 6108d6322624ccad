// A consumer group's deadlines, and what it knows of its members besides the replicated state.
#include "jackdaw/coordinator/consumer/consumer_group.hpp"

#include <charconv>
#include <utility>

#include "classic/subscriptions.hpp"
#include "group_configs.hpp"
#include "group_edit.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/group_changes.hpp"

namespace jackdaw::coordinator {

using metadata::consumer_member_state;
using protocol::error_code;

namespace {

// How often members report if no interval is configured: quickly as long as that is cheap, so that a change reaches
// them soon.
constexpr std::int32_t fastest_ms = 100;
constexpr std::int32_t slowest_ms = 5000;
// For members that wait for partitions: other members need some milliseconds to give them up.
constexpr std::int32_t waiting_ms = 50;
// An assignment that the log refused is made again, but not at once: the log refuses it as long as its disk is full.
constexpr auto assigns_again_after = std::chrono::milliseconds(100);
constexpr std::size_t idle_per_second = 2000;  // of all groups, about a twentieth of a core
constexpr std::size_t busy_per_second = 5000;  // of one group in which something is pending

std::int32_t pace(std::size_t members, std::size_t per_second, std::int32_t at_least) {
  return static_cast<std::int32_t>(
      std::clamp<std::size_t>(members * 1000 / per_second, static_cast<std::size_t>(at_least), slowest_ms));
}

bool is_on_its_way(const metadata::consumer_member& m, std::int32_t epoch) {
  return m.epoch != away_epoch && (m.epoch != epoch || m.state != consumer_member_state::stable);
}

}  // namespace

consumer_group::consumer_group(std::string id, const surroundings& s, now_t now) : id_(std::move(id)) { learn(s, now); }

void consumer_group::learn(const surroundings& s, now_t now) {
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
  bytes += present_.size() * (node_bytes + sizeof(presence) + sizeof(std::string));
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
  const auto before = std::exchange(present_, {});
  static_members_.clear();
  held_.reset();
  behind_ = 0;
  assign_at_ = time_point::max();
  if (stored_ != nullptr) {
    const auto& head = stored_->head();
    if (head.topics_hash != seen_hash_) seen_topics_ = UINT64_MAX;  // the assignment made of them may not be stored
    for (const auto& [id, m] : stored_->members()) {
      auto& p = present_[id];
      const auto known = before.find(id);
      if (known != before.end()) {
        p = known->second;
      } else {
        session_begins(*m, now_);
        // Members of the consumer protocol may not have heard yet what they are to give up: remind() begins their time.
        if (m->state == consumer_member_state::unrevoked_partitions && m->is_classic())
          p.must_act_by = now_.steady + duration_of_ms(m->rebalance_timeout_ms);
      }
      if (m->instance_id) static_members_[*m->instance_id] = id;
      p.is_behind = is_on_its_way(*m, head.assignment_epoch);
      behind_ += p.is_behind ? 1 : 0;
    }
    if (!present_.empty() && head.group_epoch != head.assignment_epoch)
      assign_at_ = before.empty() ? now_.steady : now_.steady + assigns_again_after;
  }
  find_deadline();
}

void consumer_group::finish(group_edit& e, const surroundings& s, group_effects& out) {
  if (behind_ == 0) held_.reset();
  if (!e.is_changed()) return;
  if (auto classic = classic_form(e, s)) {
    const bool is_assigned = e.head().group_epoch == e.head().assignment_epoch;
    classic->is_unsettled = !is_assigned || behind_ != 0 || e.has_new_epoch();
    out.records.emplace_back(*classic);
    successor_ = classic_successor{std::move(*classic), {}};
    for (const auto* m : e.members()) {
      auto& all = successor_->protocols.emplace_back();
      for (const auto& p : m->classic_protocols) all.push_back({p.name, p.metadata});
    }
    return;
  }
  metadata::group_change change{id_, e.take()};
  out.records.emplace_back(metadata::group_changed{std::make_shared<const metadata::group_change>(std::move(change))});
  is_own_change_ = true;
}

void consumer_group::ended(std::int32_t, error_code, const surroundings&, now_t, group_effects&) {
  // replayed() has taken back the decisions that weren't stored, and the runtime has answered the requests that waited.
}

// No request waits in the group itself: the runtime holds them.
void consumer_group::disband(error_code, group_effects&) {
  present_.clear();
  static_members_.clear();
  held_.reset();
  behind_ = 0;
  next_deadline_ = assign_at_ = time_point::max();
}

// ---- time

void consumer_group::session_begins(const member& m, now_t now) {
  const std::int32_t ms = m.is_classic() ? m.classic_session_timeout_ms : session_timeout_ms_;
  auto& p = present_.at(m.member_id);
  p.expires = now.steady + duration_of_ms(std::max(ms, 1));
  deadline(p.expires);
}

void consumer_group::find_deadline() {
  next_deadline_ = assign_at_;
  for (const auto& [id, p] : present_) deadline(std::min(p.expires, p.must_act_by));
}

void consumer_group::on_time(const surroundings& s, now_t now, group_effects& out) {
  if (now.steady < next_deadline_) return;
  learn(s, now);
  group_edit e(stored_);
  std::vector<std::pair<std::string, cause_kind>> over;
  for (const auto& [id, p] : present_) {
    if (p.expires <= now.steady) {
      over.emplace_back(id, cause_kind::session_over);
    } else if (p.must_act_by <= now.steady) {
      const auto* m = e.find(id);
      JD_ASSERT(m != nullptr, id_, id);
      over.emplace_back(id, m->is_classic() ? cause_kind::did_not_sync : cause_kind::did_not_revoke);
    }
  }
  for (const auto& [id, kind] : over) remove(e, id, {kind, id, ""}, now);
  update_assignment(e, s, now);
  finish(e, s, out);
  find_deadline();
}

std::int32_t consumer_group::interval_ms(const member& m, const surroundings& s) const {
  if (const auto chosen = group_configs(s, id_).heartbeat_interval_ms()) return *chosen;
  std::int32_t ms = pace(s.members, idle_per_second, fastest_ms);
  if (behind_ != 0 || assign_at_ != time_point::max()) {
    const bool waits = m.state == consumer_member_state::unreleased_partitions;
    ms = std::min(ms, pace(present_.size(), busy_per_second, waits ? waiting_ms : fastest_ms));
  }
  return std::clamp(ms, 1, std::max(session_timeout_ms_ / 3, 1));
}

}  // namespace jackdaw::coordinator
