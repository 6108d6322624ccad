#include "jackdaw/raft/partial_copies.hpp"

#include <algorithm>

namespace jackdaw::raft {
namespace {

// An observer's metadata does not advance while it waits for its snapshot. Each retry waits longer, for a slow disk.
constexpr int upgrade_timeouts = 5;
constexpr int upgrade_attempts_counted = 4;

bool is_keeping_up(const progress& p, const copy_planner::leader_state& leader, const raft_config& config) {
  return p.state == progress::mode::replicate && leader.now < p.heard + config.election_timeout &&
         leader.commit - p.match <= config.voter_lag_max;
}

bool is_upgrading(const progress& p) {
  const bool is_receiving = p.state == progress::mode::snapshot && p.snapshot_failures == 0;
  return p.copy == copy_state::partial && (p.awaits_upgrade() || is_receiving);
}

// A node that cannot store or load the snapshot can still follow the log.
void end_failed_upgrade(progress& p, const copy_planner::leader_state& leader) {
  if (leader.now >= p.upgrade_until) p.upgrade_from = {};
  const bool has_failed = p.snapshot_failures > 0 || p.snapshot_backoff == progress::snapshot_backoff_max;
  const bool is_upgrade = p.state == progress::mode::snapshot && is_partial(p.copy) && p.upgrade_attempts > 0;
  if (!is_upgrade || !has_failed || p.received < leader.first) return;
  p.become_probe(p.received + 1);
  p.upgrade_until = leader.now;
}

bool may_retry_upgrade(const progress& p, time_point now, const raft_config& config) {
  return p.upgrade_until == time_point{} || now >= p.upgrade_until + config.full_observer_timeout;
}

}  // namespace

copy_state copy_state_of(bool is_partial, const raft_config& config) noexcept {
  if (is_partial) return config.accepts_partial_copy ? copy_state::partial : copy_state::partial_needs_full;
  return config.accepts_partial_copy ? copy_state::optional_full : copy_state::full;
}

// Full copies stay where they are, because each new one costs a snapshot.
progress* copy_planner::plan(std::map<broker_id, progress>& followers, const leader_state& leader,
                             const raft_config& config) {
  std::size_t full = 0;
  std::size_t upgrading = 0;
  progress* required = nullptr;
  progress* candidate = nullptr;
  for (auto& [id, p] : followers) {
    end_failed_upgrade(p, leader);
    // An uncommitted removal of a voter can still be undone.
    const bool is_observer = !leader.voters.contains(id) && leader.are_voters_committed;
    p.is_surplus = is_observer && p.copy == copy_state::optional_full && full >= config.full_observers;
    p.was_surplus = p.was_surplus || p.is_surplus;
    upgrading += is_upgrading(p) ? 1 : 0;
    if (p.awaits_upgrade() || !is_keeping_up(p, leader, config)) continue;
    full += is_observer && p.copy == copy_state::optional_full ? 1 : 0;
    if (!is_partial(p.copy) || !may_retry_upgrade(p, leader.now, config)) continue;
    if (p.voter || p.copy == copy_state::partial_needs_full) required = &p;
    if (candidate == nullptr || p.upgrade_attempts < candidate->upgrade_attempts) candidate = &p;
  }
  if (required != nullptr) return required;
  // After an election, the observers need some time to find this leader.
  const auto due = std::max(upgrade_due_, leader.elected + config.full_observer_timeout);
  const bool is_short = full + upgrading < config.full_observers;
  if (is_short && (candidate == nullptr || leader.now < due)) return nullptr;
  upgrade_due_ = leader.now + config.full_observer_timeout;
  return is_short ? candidate : nullptr;
}

void copy_planner::on_appended(const entry& e, const raft_config& config) {
  const bool may_be_reduced = config.reduce != nullptr && e.kind == entry_kind::data && !e.payload->empty();
  if (!may_be_reduced || !config.reduce(e.payload)->empty()) last_for_all_ = e.index;
}

// Entries without content for a partial copy travel with the next heartbeat, so that their cost does not grow with the
// number of observers.
bool copy_planner::has_news_for(const progress& p) const noexcept {
  if (p.copy != copy_state::partial || p.voter) return true;
  return p.next <= std::max(last_for_all_, last_at_heartbeat_) || p.commit_sent < last_for_all_;
}

void begin_upgrade(progress& p, raft_index entry, const raft_config& config, time_point now) noexcept {
  p.upgrade_from = entry;
  p.upgrade_until =
      now + std::min(++p.upgrade_attempts, upgrade_attempts_counted) * upgrade_timeouts * config.election_timeout;
}

raft_index snapshot_wanted(const std::map<broker_id, progress>& followers) noexcept {
  raft_index wanted;
  for (const auto& [id, p] : followers) wanted = std::max(wanted, p.upgrade_from);
  return wanted;
}

bool keeps_full_copy(const std::map<broker_id, progress>& followers, broker_id id) noexcept {
  const auto p = followers.find(id);
  return p != followers.end() && p->second.copy != copy_state::unknown && !is_partial(p->second.copy) &&
         !p->second.is_surplus;
}

void fit_to_copy(append_request& request, const progress& p, const raft_config& config) {
  if (p.voter) return;
  if (p.copy == copy_state::optional_full && p.is_surplus) request.copy = copy_request::become_partial;
  if (p.copy != copy_state::partial) return;
  request.copy = copy_request::partial;
  for (entry& e : request.entries) {
    if (e.kind == entry_kind::data) e.payload = config.reduce(e.payload);
  }
}

}  // namespace jackdaw::raft
