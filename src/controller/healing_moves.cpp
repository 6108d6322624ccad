// The healer's supervision of running moves.
#include <algorithm>
#include <chrono>
#include <utility>

#include "balance_survey.hpp"
#include "healing_plan.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/placement/volumes.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

constexpr duration move_progress_timeout = std::chrono::minutes(5);
// A broker that once had the partition on a replaced disk briefly reports the new replica as lost.
constexpr duration offline_replica_timeout = std::chrono::seconds(10);

// Nothing if the size of the original or of the copy is unknown.
std::optional<std::int64_t> remaining_bytes_of(const healing_action& move, broker_id leader,
                                               const disk_samples& samples) {
  const auto* copy = samples.find_log(move.destination.broker, move.partition);
  const auto* original = move.is_local() ? copy : samples.find_log(leader, move.partition);
  if (copy == nullptr || original == nullptr || !copy->bytes || !original->bytes) return std::nullopt;
  return *original->bytes - (move.is_local() ? copy->future_bytes : *copy->bytes);
}

std::string slow_move_reason(const healing_action& move) {
  const std::string destination = broker_text(move.destination.broker);
  return "the move of partition " + move.partition.first + '-' + std::to_string(move.partition.second.value()) +
         " to " + (move.is_local() ? move.destination.directory + " on " + destination : destination) +
         " is not catching up; raise " +
         (move.is_local() ? "replica.alter.log.dirs.io.max.bytes.per.second"
                          : "jackdaw.auto.balance.throttle.bytes.per.second and any replication throttle") +
         " above the produce rate";
}

}  // namespace

void healer::track_moves(round& r) {
  std::erase_if(resting_until_, [&](const auto& entry) { return entry.second <= r.now; });
  const bool is_sampled = !moves_changed_at_ || r.samples.requested_at > *moves_changed_at_;
  for (auto entry = moves_.begin(); entry != moves_.end();) {
    auto& [name, move] = *entry;
    const broker_id source = move.action.source.broker;
    const auto* state = find_named_partition(r.image, name);
    bool is_running =
        state != nullptr && state->is_balancing && state->adding_replicas.contains(move.action.destination.broker);
    if (move.action.is_local()) {
      const auto* reported = r.samples.find_log(source, name);
      const bool is_unknown = !is_sampled || !r.samples.brokers.contains(source);
      is_running = state != nullptr && r.image.find_broker(source) != nullptr && state->replicas.contains(source) &&
                   (is_unknown || (reported != nullptr && !reported->future_directory.empty()));
    }
    if (is_running) {
      move.has_started = true;
      ++entry;
      continue;
    }
    // Resting keeps a partition from moving back, and a cancelled or failed move from restarting immediately.
    if (move.has_started || state == nullptr || !state->replicas.contains(source))
      resting_until_[name] = r.now + r.settings.quiet_period;
    moves_changed_at_ = r.now;
    entry = moves_.erase(entry);
  }
  // These moves were started by automatic balancing or by another controller.
  for (const auto& name : r.survey.moving) {
    const auto& state = *find_named_partition(r.image, name);
    if (moves_.contains(name) || state.adding_replicas.empty() || state.removing_replicas.empty()) continue;
    const broker_id from = state.removing_replicas[0];
    const broker_id to = state.adding_replicas[0];
    const auto what = state.isr.contains(from) ? healing_action::kind::relieve : healing_action::kind::rebuild;
    const auto* destination = r.image.find_broker(to);
    // Automatic balancing lists the removing replica last, and self-healing lists it before the new replica.
    const bool has_healing_order = !state.removing_replicas.contains(state.replicas[state.replicas.size() - 1]);
    const bool is_own =
        has_healing_order || what == healing_action::kind::rebuild || destination == nullptr || !destination->is_new;
    moves_[name] = {{what, name, {from}, {to}}, is_own};
  }
}

// A move between directories leaves no record. If a broker's first sample shows one that relieves a disk, it is assumed
// to be from an earlier controller, or from before the broker's restart.
void healer::adopt_directory_moves(const round& r) {
  if (!r.has_fresh_samples) return;
  for (const auto& [id, sample] : r.samples.brokers) {
    if (std::exchange(brokers_.at(id).is_sampled, true)) continue;
    for (const auto& [name, reported] : sample.logs) {
      // The topic may have been deleted since the sample was taken.
      if (reported.future_directory.empty() || find_named_partition(r.image, name) == nullptr) continue;
      const auto* source = r.samples.find_directory(id, reported.directory);
      if (source == nullptr || !is_usage_above(*source, r.settings.stop_percent)) continue;
      const healing_action action{
          healing_action::kind::relieve, name, {id, reported.directory}, {id, reported.future_directory}};
      moves_.try_emplace(name, tracked_move{action});
    }
  }
}

std::string healer::reason_to_cancel(const round& r, const tracked_move& move) {
  const auto& action = move.action;
  const broker_id to = action.destination.broker;
  const auto& state = *find_named_partition(r.image, action.partition);
  // The new replica has the only complete copy. Repeating a rejected cancellation would block all other moves.
  if (!action.is_local() && leaves_records_behind(state, without_reassignment(state).replicas)) return "";
  if (!r.settings.is_enabled) return move.is_own ? std::string(self_healing_key) + " is false" : "";
  const auto* broker = r.image.find_broker(to);
  if (broker == nullptr || broker->fenced) return offline_reason(to);
  if (!action.is_local() && is_cordoned(r.image, to)) return broker_text(to) + " is cordoned";
  if (move.replica_offline_since && r.now - *move.replica_offline_since >= offline_replica_timeout)
    return "the replica on " + broker_text(to) + " is offline";
  if (action.what == healing_action::kind::rebuild && state.isr.contains(action.source.broker))
    return broker_text(action.source.broker) + " is back in the ISR";
  const auto* reported = r.has_fresh_samples ? r.samples.find_log(to, action.partition) : nullptr;
  if (reported == nullptr) return "";
  const auto& path = action.destination.directory.empty() ? reported->directory : action.destination.directory;
  const auto* directory = r.samples.find_directory(to, path);
  if (directory == nullptr || !is_usage_above(*directory, r.settings.start_percent)) return "";
  // The planner allows a negligible copy even onto a disk that other files fill.
  const std::int64_t copied = action.is_local() ? reported->future_bytes : reported->bytes.value_or(0);
  const std::int64_t remaining = r.samples.largest_replica(action.partition, state.replicas) - copied;
  const double limit = jackdaw::placement::usage_limit(
      static_cast<double>(*directory->capacity_bytes),
      static_cast<double>(bytes_outside_replicas(r.samples, to, *directory)), r.settings.start_percent);
  const bool fits = static_cast<double>(*directory->capacity_bytes - *directory->free_bytes + remaining) <= limit;
  return fits ? "" : full_disk_reason({to, path});
}

// Only a new minimum counts as progress, because retention makes the remaining bytes of a slow move rise and fall.
void healer::watch_progress(const round& r) {
  slow_move_.reset();
  for (auto& [name, move] : moves_) {
    const auto remaining = remaining_bytes_of(move.action, find_named_partition(r.image, name)->leader, r.samples);
    if (remaining && r.has_fresh_samples) {
      if (*remaining <= 0 || *remaining < move.least_remaining_bytes.value_or(INT64_MAX)) {
        move.least_remaining_bytes = remaining;
        move.progressed_at = r.samples.requested_at;
      }
      move.is_slow = r.samples.requested_at - move.progressed_at >= move_progress_timeout;
    }
    if (move.is_slow && move.is_own && !slow_move_)
      slow_move_ = healing_status{healing_status::phase::stalled, slow_move_reason(move.action)};
  }
}

void healer::supervise_moves(round& r) {
  for (auto entry = moves_.begin(); entry != moves_.end();) {
    auto& [name, move] = *entry;
    auto action = move.action;
    const bool is_offline = find_named_partition(r.image, name)->lost_replicas.contains(action.destination.broker);
    move.replica_offline_since = is_offline ? std::optional(move.replica_offline_since.value_or(r.now)) : std::nullopt;
    action.reason = reason_to_cancel(r, move);
    const auto* reported = r.has_fresh_samples ? r.samples.find_log(action.destination.broker, name) : nullptr;
    const auto& wanted = action.destination.directory;
    if (action.reason.empty()) {
      if (!action.is_local() && reported != nullptr && !wanted.empty() && reported->directory != wanted &&
          reported->future_directory.empty() && planned_with_ != r.samples.requested_at)
        r.step.placements.emplace_back(name, action.destination);
    } else if (!action.is_local() || (reported != nullptr && reported->future_directory == wanted)) {
      // A move between directories is cancelled by naming its source, which would reverse a completed move.
      action.what = healing_action::kind::cancel;
      action.topic = r.image.find_topic(name.first)->id();
      action.epoch = find_named_partition(r.image, name)->partition_epoch;
      if (action.is_local()) moves_changed_at_ = r.now;
      r.step.actions.push_back(std::move(action));
    } else if (r.has_fresh_samples && (reported != nullptr || !r.step.brokers.contains(action.source.broker))) {
      // An operator has redirected the move, or the broker is offline. A missed sample only delays the cancellation.
      entry = moves_.erase(entry);
      continue;
    }
    ++entry;
  }
}

}  // namespace jackdaw::controller
