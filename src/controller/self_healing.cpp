#include "jackdaw/controller/self_healing.hpp"

#include <algorithm>
#include <chrono>

#include "balance_survey.hpp"
#include "healing_plan.hpp"

namespace jackdaw::controller {
namespace {

using healing_phase = healing_status::phase;

constexpr duration healing_quiet_period_max = std::chrono::minutes(5);
constexpr duration sample_interval_during_moves = std::chrono::seconds(5);
// A sample may be this much older than the interval, because collecting it takes time.
constexpr duration sample_age_margin = std::chrono::seconds(15);
constexpr duration healing_pause_max = std::chrono::minutes(30);  // in addition to the offline timeout
constexpr duration replica_deletion_timeout = std::chrono::minutes(2);

template <class Value>
std::string broker_keys_text(const std::map<broker_id, Value>& by_broker) {
  std::string ids;
  for (const auto& entry : by_broker) ids += (ids.empty() ? "" : ",") + std::to_string(entry.first.value());
  return ids;
}

// An offline broker comes first. Replicas that fail on several active brokers are a mass failure too, or have a leader
// from which a new replica could not fetch either.
struct rebuild_choice {
  std::optional<broker_id> source;
  std::string reason;  // empty if no replica has failed
};

rebuild_choice choose_rebuild(const healing_survey& survey, const replicas_by_broker& failed) {
  if (!survey.offline.empty()) return {survey.offline.begin()->first, offline_reason(survey.offline.begin()->first)};
  if (failed.empty()) return {};
  if (failed.size() > 1) return {std::nullopt, "replicas have failed on several brokers: " + broker_keys_text(failed)};
  return {failed.begin()->first,
          broker_text(failed.begin()->first) + " has out-of-sync replicas that make no progress"};
}

// Copying the replicas of many brokers could fill the remaining disks. A rack with a single broker counts only if its
// partitions would end up in fewer racks.
std::string mass_failure_reason(const metadata::image& image, const healing_survey& survey,
                                const broker_epoch_map& active) {
  if (survey.offline.size() > 1) return "several brokers are offline: " + broker_keys_text(survey.offline);
  const auto* broker = survey.offline.empty() ? nullptr : image.find_broker(survey.offline.begin()->first);
  if (broker == nullptr || broker->rack.value_or("").empty()) return "";
  std::set<std::string> racks;
  for (const auto& [id, epoch] : active) racks.insert(image.find_broker(id)->rack.value_or(""));
  if (racks.contains(*broker->rack) || racks.size() >= survey.offline.begin()->second) return "";
  return "rack " + *broker->rack + " is offline";
}

// A healthy replica can wait for a replication quota for any length of time: the throttled replicas take turns, and
// in-sync replicas can use up the rate. The rates may be in the brokers' files, which the controller cannot see.
bool has_throttled_replicas(const metadata::image& image, const std::string& topic) {
  const auto& configs = image.configs(metadata::config_resource::topic, topic);
  const auto is_set = [&configs](std::string_view key) {
    const auto found = configs.find(key);
    return found != configs.end() && !found->second.empty();
  };
  return is_set("leader.replication.throttled.replicas") || is_set("follower.replication.throttled.replicas");
}

healing_status missing_permission(const std::string& operation) {
  return {healing_phase::stalled, "the controller's principal lacks the " + operation + " permission on the cluster"};
}

}  // namespace

healing_settings healing_settings_of(const metadata::image& image, const broker_config& config) {
  const auto number = [&](std::string_view key) { return balance_setting<std::int32_t>(image, config, key); };
  const auto time = [&](std::string_view key) {
    return std::chrono::milliseconds(balance_setting<std::int64_t>(image, config, key));
  };
  healing_settings s;
  s.is_enabled = balance_setting<bool>(image, config, self_healing_key);
  s.start_percent = number("jackdaw.self.healing.disk.start.percent");
  s.stop_percent = std::min(number("jackdaw.self.healing.disk.stop.percent"), s.start_percent - 1);
  s.moves_max = static_cast<std::size_t>(number("jackdaw.auto.balance.max.concurrent.moves"));
  s.offline_timeout = time("jackdaw.self.healing.offline.timeout.ms");
  s.quiet_period = std::min(s.offline_timeout, healing_quiet_period_max);
  s.interval = time("jackdaw.self.healing.interval.ms");
  return s;
}

healing_step healer::next(const metadata::image& image, const broker_config& config, const disk_samples& samples,
                          time_point now) {
  round r{image, config, samples, now, healing_settings_of(image, config)};
  r.step.brokers = active_broker_epochs(image);
  r.survey = survey_for_healing(image, r.step.brokers);
  const bool is_disabled_now = !r.settings.is_enabled && !brokers_.empty();
  if (is_disabled_now) moves_changed_at_ = now;
  watch_brokers(r);
  track_moves(r);
  const auto age = now - samples.requested_at;
  r.has_fresh_samples = samples.requested_from == r.step.brokers && age <= r.settings.interval + sample_age_margin &&
                        (!moves_changed_at_ || samples.requested_at > *moves_changed_at_);
  supervise_moves(r);
  if (r.settings.is_enabled) {
    watch_replicas(r);
    adopt_directory_moves(r);
    watch_progress(r);
    watch_disks(r);
    report(r, decide(r));
    if (r.has_fresh_samples) planned_with_ = samples.requested_at;
  } else {
    brokers_.clear();
    full_disks_.clear();
    if (status().is != healing_phase::completed || !r.step.actions.empty())
      report(r, {healing_phase::stopped, std::string(self_healing_key) + " is false"});
    r.step.is_idle = std::ranges::none_of(moves_, [](const auto& entry) { return entry.second.is_own; });
  }
  const auto interval =
      moves_.empty() ? r.settings.interval : std::min(r.settings.interval, sample_interval_during_moves);
  r.step.needs_samples = !r.step.is_idle && (!r.has_fresh_samples || age >= interval || moves_changed_at_ == now);
  return std::move(r.step);
}

const healing_status& healer::status() const noexcept {
  const bool has_priority = status_.is == healing_phase::stalled || status_.is == healing_phase::stopped;
  return slow_move_ && !has_priority ? *slow_move_ : status_;
}

// A broker that is seen for the first time counts as restarted, because a rolling restart also moves the controller.
void healer::watch_brokers(round& r) {
  std::map<broker_id, watched_broker> next;
  const auto watch = [&](broker_id id) {
    if (next.contains(id)) return;
    const auto* broker = r.image.find_broker(id);
    watched_broker seen{std::nullopt, r.step.brokers.contains(id), r.now, true};
    if (broker != nullptr) seen.epoch = broker->epoch;
    const auto known = brokers_.find(id);
    if (known != brokers_.end() && known->second.epoch == seen.epoch && known->second.is_active == seen.is_active)
      seen = std::move(known->second);
    next[id] = std::move(seen);
  };
  for (const auto& [id, broker] : r.image.brokers()) watch(id);
  for (const auto& [id, factor] : r.survey.offline) watch(id);
  brokers_ = std::move(next);
}

// Progress is a log that grows between two samples. A broker that restarts or is fenced starts with new timers.
void healer::watch_replicas(round& r) {
  for (auto& [id, broker] : brokers_) {
    const auto& lagging = r.survey.out_of_sync[id];
    std::erase_if(broker.out_of_sync, [&lagging](const auto& entry) { return !lagging.contains(entry.first); });
    bool is_any_catching_up = false;
    for (const auto& name : lagging) {
      auto& replica = broker.out_of_sync.try_emplace(name, watched_replica{r.now}).first->second;
      const bool is_offline = find_named_partition(r.image, name)->lost_replicas.contains(id);
      if (r.samples.brokers.contains(id) && r.samples.requested_at >= replica.progressed_at) {
        const auto* reported = r.samples.find_log(id, name);
        const std::int64_t bytes = reported != nullptr ? reported->bytes.value_or(-1) : -1;
        const bool may_be_throttled = !is_offline && has_throttled_replicas(r.image, name.first);
        if (!replica.bytes || bytes > *replica.bytes || may_be_throttled)
          replica.progressed_at = r.samples.requested_at;
        replica.bytes = bytes;
        replica.has_failed = r.samples.requested_at - replica.progressed_at >= r.settings.offline_timeout;
      }
      if (replica.has_failed) {
        r.failed[id].insert(name);
      } else if (!is_offline) {
        // A throttled replica never counts as failed, so it must not pause healing forever.
        const bool is_overdue = r.now - broker.since >= r.settings.offline_timeout;
        if (!is_overdue || !has_throttled_replicas(r.image, name.first)) is_any_catching_up = true;
      }
    }
    broker.is_catching_up = broker.is_catching_up && is_any_catching_up;
  }
}

void healer::watch_disks(const round& r) {
  if (!r.has_fresh_samples) return;
  std::erase_if(full_disks_, [&](const auto& entry) {
    const auto* directory = r.samples.find_directory(entry.first.broker, entry.first.directory);
    return directory == nullptr || !is_usage_above(*directory, r.settings.stop_percent);
  });
  for (const auto& [id, sample] : r.samples.brokers) {
    for (const auto& d : sample.directories) {
      if (is_usage_above(d, r.settings.start_percent) && !full_disks_.contains({id, d.path}))
        full_disks_[{id, d.path}] = bytes_outside_replicas(r.samples, id, d);
    }
  }
}

std::optional<healing_status> healer::reason_to_wait(const round& r) const {
  const auto paused = [](std::string reason) { return healing_status{healing_phase::paused, std::move(reason)}; };
  if (auto reason = mass_failure_reason(r.image, r.survey, r.step.brokers); !reason.empty()) {
    const bool is_overdue = std::ranges::any_of(r.survey.offline, [&](const auto& entry) {
      return r.now - brokers_.at(entry.first).since >= r.settings.offline_timeout;
    });
    return healing_status{is_overdue ? healing_phase::stalled : healing_phase::paused, std::move(reason)};
  }
  for (const auto& [id, factor] : r.survey.offline) {
    if (r.now - brokers_.at(id).since < r.settings.offline_timeout)
      return paused(broker_text(id) + " has been offline for less than the timeout");
  }
  for (const auto& [id, broker] : brokers_) {
    if (r.now - broker.since < r.settings.quiet_period)
      return paused("a broker, the controller or self-healing has recently started or stopped");
    if (broker.is_catching_up) return paused(broker_text(id) + " is catching up");
  }
  if (r.survey.has_manual_reassignment) return paused("a manual reassignment is in progress");
  return std::nullopt;
}

// A broker deletes a moved replica in the background. Planning before the space is free would move too much.
bool healer::is_deletion_pending(const round& r) const {
  if (resting_until_.empty() && (!moves_changed_at_ || r.now - *moves_changed_at_ > replica_deletion_timeout))
    return false;
  return std::ranges::any_of(full_disks_, [&](const auto& entry) {
    const auto& [disk, before] = entry;
    const auto& directory = *r.samples.find_directory(disk.broker, disk.directory);
    return bytes_outside_replicas(r.samples, disk.broker, directory) - before > *directory.capacity_bytes / 50;
  });
}

healing_status healer::decide(round& r) {
  const bool is_needed = !r.survey.offline.empty() || !r.failed.empty() || !full_disks_.empty();
  const bool is_moving = std::ranges::any_of(moves_, [](const auto& entry) { return entry.second.is_own; });
  // This is reported before a broker fails, so that the operator can grant the permission in time.
  if (!r.samples.unauthorized.empty()) return missing_permission("DESCRIBE");
  if (const auto waiting = reason_to_wait(r)) return is_needed || is_moving ? *waiting : healing_status{};
  if (!r.has_fresh_samples || planned_with_ == r.samples.requested_at || !r.step.actions.empty()) return status_;
  for (const auto& [id, epoch] : r.step.brokers) {
    if (!r.samples.brokers.contains(id))
      return {healing_phase::paused, broker_text(id) + " has not reported its disk usage"};
  }
  if (!is_needed) return is_moving ? status_ : healing_status{};
  return start_moves(r);
}

healing_status healer::start_moves(round& r) {
  const auto rebuild = choose_rebuild(r.survey, r.failed);
  const bool is_rebuild = !rebuild.reason.empty();
  healing_status running{healing_phase::running,
                         is_rebuild ? rebuild.reason : full_disk_reason(full_disks_.begin()->first)};
  if (moves_.size() >= r.settings.moves_max) return running;
  const healing_request request{r.image, r.config, r.samples, r.settings, resting_until_, r.failed};
  auto plan =
      rebuild.source ? plan_rebuild(request, *rebuild.source, rebuild.reason) : healing_plan{{}, rebuild.reason};
  if (plan.actions.empty() && !full_disks_.empty()) {
    if (directory_move_unauthorized_at_ && r.now - *directory_move_unauthorized_at_ < r.settings.quiet_period)
      return missing_permission("ALTER");
    if (is_deletion_pending(r)) return is_rebuild ? status_ : running;
    auto relief = plan_relief(request, full_disks_);
    plan.actions = std::move(relief.actions);
    if (!is_rebuild) plan.obstacle = std::move(relief.obstacle);
  }
  for (auto& action : plan.actions) {
    // Unallocated partitions copy nothing, so they take no slot.
    const bool is_free = !action.is_local() && find_named_partition(r.image, action.partition)->is_unallocated;
    if (is_free ? r.step.actions.size() >= balance_elections_max : moves_.size() >= r.settings.moves_max) continue;
    if (moves_.contains(action.partition)) continue;
    if (!is_free) moves_[action.partition] = {action, true, action.is_local()};
    moves_changed_at_ = r.now;
    r.step.actions.push_back(std::move(action));
  }
  if (!moves_.empty() || !r.step.actions.empty()) return running;
  // A disk that is below the upper threshold again needs no operator.
  std::erase_if(full_disks_, [&](const auto& entry) {
    const auto* directory = r.samples.find_directory(entry.first.broker, entry.first.directory);
    return !is_usage_above(*directory, r.settings.start_percent);
  });
  if (!is_rebuild && full_disks_.empty()) return {};
  return {healing_phase::stalled, std::move(plan.obstacle)};
}

// Reasons can contain changing numbers, so a new reason alone is reported at most once per quiet period.
void healer::report(round& r, healing_status decided) {
  if (decided.is == healing_phase::paused) {
    if (!paused_since_) paused_since_ = r.now;
    if (r.now - *paused_since_ >= r.settings.offline_timeout + healing_pause_max)
      decided = {healing_phase::stalled, "paused for too long: " + decided.reason};
  } else if (decided != status_) {
    paused_since_.reset();
  }
  status_ = std::move(decided);
  const auto& current = status();
  if (current == reported_ || (current.is == reported_.is && r.now - reported_at_ < r.settings.quiet_period)) return;
  if (current.is != healing_phase::completed || reported_.is != healing_phase::stopped) r.step.status = current;
  reported_ = current;
  reported_at_ = r.now;
}

}  // namespace jackdaw::controller
