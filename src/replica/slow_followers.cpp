#include "jackdaw/replica/slow_followers.hpp"

#include <algorithm>
#include <cmath>

namespace jackdaw::replica {
namespace {

constexpr int much_slower_factor = 3;
// TCP needs many round trips for a burst of records, during which the follower shows no progress.
constexpr int round_trips_allowed = 32;
// For a follower that has acknowledged nothing since it or the leader started.
constexpr duration assumed_round_trip = std::chrono::milliseconds(250);
constexpr duration peak_half_life = std::chrono::seconds(3);
// Covers the interval between the fetches of a follower that its disk throttles.
constexpr duration busy_grace_max = std::chrono::seconds(5);
// Another follower may have acknowledged the same records this long before a wait began.
constexpr duration comparable_within = std::chrono::seconds(1);
// Bridges the gaps between the stalls of a lossy link.
constexpr duration late_for = std::chrono::seconds(1);

}  // namespace

duration slow_followers::replica_state::peak_at(time_point now) const noexcept {
  if (peak == duration::zero() || now <= active_at) return peak;
  const double half_lives = std::chrono::duration<double>(now - active_at) / peak_half_life;
  return std::chrono::duration_cast<duration>(peak * std::exp2(-half_lives));
}

void slow_followers::add(const std::vector<ack_summary>& summaries, time_point at, duration timeout) {
  for (const auto& summary : summaries) {
    if (!summary.fastest && summary.silence == duration::zero()) continue;
    auto& state = replicas_[summary.replica];
    state.peak = std::max({state.peak_at(at), summary.slowest, summary.silence});
    state.active_at = std::max(state.active_at, at);
    if (summary.fastest) state.best = std::min(state.best.value_or(duration::max()), *summary.fastest);
  }
  for (const auto& summary : summaries) {
    if (summary.replica != leader_) evaluate(summary, at, timeout);
  }
}

// The median, so that a second slow follower of many hides neither of them.
std::optional<duration> slow_followers::delay_of_others(broker_id follower, time_point since, time_point now) const {
  std::vector<duration> peaks;
  duration own{};
  for (const auto& [id, state] : replicas_) {
    if (id == leader_) own = state.peak_at(now);
    if (id != leader_ && id != follower && state.active_at >= since - comparable_within)
      peaks.push_back(state.peak_at(now));
  }
  if (peaks.empty()) return std::nullopt;
  std::ranges::sort(peaks);
  return std::max(own, peaks[peaks.size() / 2]);
}

// An acknowledgement can include an fsync, which the leader's own shows.
duration slow_followers::round_trip(duration best) const {
  const auto own = replicas_.find(leader_);
  return own == replicas_.end() ? best : best - std::min(best, own->second.best.value_or(duration::zero()));
}

void slow_followers::evaluate(const ack_summary& summary, time_point at, duration timeout) {
  auto& state = replicas_[summary.replica];
  const auto excuse = [&state](time_point until) { state.excused_until = std::max(state.excused_until, until); };
  if (summary.is_busy) excuse(at + std::min(much_slower_factor * state.peak_at(at), busy_grace_max));
  if (summary.fastest && *summary.fastest <= delay_allowed) return excuse(at);
  const auto wait = std::max(summary.fastest.value_or(duration::zero()), summary.silence);
  if (wait <= delay_allowed) return;
  const auto others = delay_of_others(summary.replica, at - wait, at);
  if (!others) return excuse(at);
  const auto distance = state.best ? round_trip(*state.best) : assumed_round_trip;
  const auto limit = delay_allowed + round_trips_allowed * distance + much_slower_factor * *others;
  if (summary.fastest && *summary.fastest <= limit) return excuse(at);
  const auto start = std::max(at - wait, state.excused_until);
  if (at - start <= limit || at <= state.counted_until) return;

  if (start > state.counted_until && state.lateness > duration::zero())
    state.lateness -= std::min(state.lateness, start - state.counted_until);
  state.lateness = std::min(timeout, state.lateness + (at - std::max(start, state.counted_until)));
  state.counted_until = at;
  // Half of the timeout, so that a follower near the threshold stays out, and a rare delay does not keep it out.
  if (state.lateness >= timeout / 2) state.late_at = at;
  if (!state.verdict && state.lateness < timeout) return;
  if (!state.verdict) {
    const bool is_relapse = at - relapse_period < state.recovered_at;
    state.probation = is_relapse ? std::min(2 * state.probation, probation_max) : probation_min;
    state.verdict = {.follower = summary.replica, .since = at};
  }
  if (wait > state.verdict->delay) state.verdict = {summary.replica, wait, *others, state.verdict->since};
}

void slow_followers::end_probations(time_point now) {
  for (auto& [id, state] : replicas_) {
    // Also without writes: a replica that has every record must be electable, and a relapse lengthens the probation.
    if (!state.verdict || now < state.late_at + state.probation) continue;
    state.verdict.reset();
    state.recovered_at = now;
  }
}

void slow_followers::forget(broker_id follower, time_point now) {
  auto& state = replicas_[follower];
  state = {.excused_until = now, .probation = state.probation, .recovered_at = state.recovered_at};
}

std::vector<slow_followers::evidence> slow_followers::slow() const {
  std::vector<evidence> out;
  for (const auto& [id, state] : replicas_) {
    if (state.verdict) out.push_back(*state.verdict);
  }
  return out;
}

bool slow_followers::is_late(broker_id follower, time_point now) const {
  return now < replicas_.at(follower).late_at + late_for;
}

}  // namespace jackdaw::replica
