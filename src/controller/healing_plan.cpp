#include "healing_plan.hpp"

#include <algorithm>

#include "balance_survey.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "jackdaw/placement/cluster_plan.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

namespace planning = jackdaw::placement;

// Below min.insync.replicas, a replica outside the ISR may become the last copy of acknowledged records. The replica
// on `rebuilt` is removed only after its replacement has joined the ISR, so the replacement counts as in sync.
bool is_safe_to_move(cluster_rules& rules, const metadata::topic& topic, const metadata::partition_state& state,
                     broker_id rebuilt) {
  if (!rules.is_active(state.leader) || state.leader_recovering) return false;
  if (state.is_unallocated) return true;
  const bool gains_replica = state.replicas.contains(rebuilt) && !state.isr.contains(rebuilt);
  if (!gains_replica && !state.elr.empty()) return false;
  return state.isr.size() + (gains_replica ? 1 : 0) >= required_isr(state, rules.demands_of(topic).min_insync_replicas);
}

struct planner_input {
  std::vector<planning::plan_broker> brokers;
  std::vector<planning::plan_partition> partitions;
  std::map<broker_id, partition_name> unsafe;  // each broker's first partition that is not safe to move
};

planner_input planner_input_of(const healing_request& request, const std::set<broker_id>& sources) {
  using broker_state = planning::plan_broker::state;
  const auto& image = request.image;
  planner_input in;
  std::set<broker_id> ids;
  for (const auto& [id, broker] : image.brokers()) ids.insert(id);
  cluster_rules rules(image, request.config);
  metadata::visit_partitions(image, [&](const metadata::topic& topic, partition_id p, const auto& state) {
    const auto all = [](const metadata::broker_list& list) { return std::vector<broker_id>(list.begin(), list.end()); };
    const partition_name name{topic.name(), p};
    planning::plan_partition out{name.first, p, all(state.replicas), all(state.isr)};
    out.adding = all(state.adding_replicas);
    out.removing = all(state.removing_replicas);
    const bool is_safe =
        std::ranges::any_of(sources, [&](broker_id id) { return is_safe_to_move(rules, topic, state, id); });
    out.is_pinned = !is_safe || request.resting.contains(name);
    for (const broker_id id : state.replicas) {
      ids.insert(id);
      if (!is_safe) in.unsafe.try_emplace(id, name);
      if (const auto* reported = request.samples.find_log(id, name)) {
        out.logs.push_back(*reported);
        out.is_pinned = out.is_pinned || !reported->future_directory.empty();
      } else if (state.is_unallocated) {
        out.logs.push_back({id, "", 0});
      }
    }
    in.partitions.push_back(std::move(out));
  });
  for (const broker_id id : ids) {
    auto& out = in.brokers.emplace_back();
    out.id = id;
    if (const auto* broker = image.find_broker(id)) out.rack = broker->rack.value_or("");
    out.is = is_cordoned(image, id) ? broker_state::cordoned : broker_state::serves;
    if (!rules.is_active(id)) out.is = broker_state::down;
    const auto sample = request.samples.brokers.find(id);
    if (sample != request.samples.brokers.end()) out.directories = sample->second.directories;
  }
  return in;
}

// An action moves one replica, so that its source and destination are unambiguous. A later plan has any others.
std::optional<healing_action> healing_action_of(const healing_request& request, const planning::partition_move& move) {
  healing_action action;
  action.partition = {move.topic, move.id};
  const auto* state = find_named_partition(request.image, action.partition);
  if (state == nullptr) return std::nullopt;
  action.topic = request.image.find_topic(move.topic)->id();
  action.epoch = state->partition_epoch;
  const auto current = [&](broker_id id) {
    const auto* reported = request.samples.find_log(id, action.partition);
    return replica_location{id, reported != nullptr ? reported->directory : ""};
  };
  const auto added = move.added();
  const auto removed = move.removed();
  if (added.size() != removed.size()) return std::nullopt;
  for (std::size_t i = 0; i < move.to.size(); ++i) {
    const bool has_directory = i < move.directories.size() && move.directories[i] != "any";
    action.destination = {move.to[i], has_directory ? move.directories[i] : ""};
    action.source = current(removed.empty() ? move.to[i] : removed.front());
    if (added.empty() && has_directory && action.source != action.destination) return action;
    if (added.empty() || move.to[i] != added.front()) continue;
    auto target = move.from;
    std::ranges::replace(target, removed.front(), added.front());
    action.target = metadata::broker_list(std::span<const broker_id>(target));
    return action;
  }
  return std::nullopt;
}

healing_plan run_planner(const healing_request& request, const planner_input& in, const planning::plan_goal& goal) {
  const auto planned = planning::plan_cluster(in.brokers, in.partitions, goal);
  if (!planned) return {{}, planned.error().detail};
  healing_plan out{{}, "no replica can be moved"};
  if (!planned->obstacles.empty()) {
    const auto& first = planned->obstacles.front();
    using cause = planning::plan_obstacle::cause;
    const bool is_held = first.why == cause::pinned || first.why == cause::no_source;
    out.obstacle = first.message;
    if (const auto unsafe = in.unsafe.find(first.broker.value_or(broker_id{})); is_held && unsafe != in.unsafe.end()) {
      const auto& [topic, p] = unsafe->second;
      out.obstacle =
          "partition " + topic + '-' + std::to_string(p.value()) + " has no leader or too few in-sync replicas";
    }
  }
  if (planned->stages.empty()) return out;
  for (const auto& each : planned->stages.front()) {
    if (auto action = healing_action_of(request, each.move)) out.actions.push_back(std::move(*action));
  }
  return out;
}

std::optional<metadata::partition_state> state_after_healing(const metadata::image& image, cluster_rules& rules,
                                                             const healing_action& action) {
  const auto* state = image.find_partition(action.topic, action.partition.second);
  if (state == nullptr || state->partition_epoch != action.epoch) return std::nullopt;
  const auto& topic = *image.find_topic(action.topic);
  if (action.what == healing_action::kind::cancel) return state_after_cancellation(rules, topic, *state);
  const bool is_moving = !state->adding_replicas.empty() || !state->removing_replicas.empty();
  if (is_moving || !is_safe_to_move(rules, topic, *state, action.source.broker)) return std::nullopt;
  if (!rules.is_active(action.destination.broker) || is_cordoned(image, action.destination.broker)) return std::nullopt;
  auto wanted = with_reassignment(*state, action.target);
  wanted.is_balancing = true;
  // The new replica follows the one that it replaces, so completion and cancellation both keep the replica order.
  std::vector<broker_id> replicas;
  for (const broker_id id : state->replicas) {
    replicas.push_back(id);
    if (id == action.source.broker) replicas.push_back(action.destination.broker);
  }
  wanted.replicas = metadata::broker_list(std::span<const broker_id>(replicas));
  return next_state(rules, topic, *state, std::move(wanted));
}

}  // namespace

const metadata::partition_state* find_named_partition(const metadata::image& image, const partition_name& name) {
  const auto* topic = image.find_topic(name.first);
  return topic != nullptr ? image.find_partition(topic->id(), name.second) : nullptr;
}

std::int64_t bytes_outside_replicas(const disk_samples& samples, broker_id broker,
                                    const jackdaw::placement::plan_directory& directory) {
  std::int64_t bytes = directory.capacity_bytes.value_or(0) - directory.free_bytes.value_or(0);
  for (const auto& [name, reported] : samples.brokers.at(broker).logs) {
    const auto* other = samples.find_directory(broker, reported.directory);
    if (other == &directory || (other != nullptr && !other->volume.empty() && other->volume == directory.volume))
      bytes -= reported.bytes.value_or(0);
  }
  return bytes;
}

std::string full_disk_reason(const replica_location& disk) {
  return "log directory " + disk.directory + " of " + broker_text(disk.broker) + " is nearly full";
}

healing_survey survey_for_healing(const metadata::image& image, const broker_epoch_map& active) {
  healing_survey out;
  metadata::visit_partitions(image, [&](const metadata::topic& topic, partition_id p, const auto& state) {
    if (state.is_balancing) {
      out.moving.emplace_back(topic.name(), p);
    } else if (!state.adding_replicas.empty() || !state.removing_replicas.empty()) {
      // A reassignment onto an offline broker cannot complete, so it must not delay the rebuild of that broker.
      const bool lowers_factor = state.adding_replicas.size() < state.removing_replicas.size();
      const auto awaited = lowers_factor ? without(state.replicas, state.removing_replicas) : state.adding_replicas;
      out.has_manual_reassignment |= std::ranges::all_of(awaited, [&](broker_id id) { return active.contains(id); });
    }
    for (const broker_id id : state.replicas) {
      if (!active.contains(id)) {
        out.offline[id] = std::max(out.offline[id], state.replication_factor());
      } else if (!state.isr.contains(id) && !state.adding_replicas.contains(id) &&
                 (state.leader != broker_id{} || state.lost_replicas.contains(id))) {
        out.out_of_sync[id].emplace(topic.name(), p);
      }
    }
  });
  return out;
}

healing_plan plan_rebuild(const healing_request& request, broker_id source, const std::string& reason) {
  planning::plan_goal goal;
  goal.rebuilds = true;
  goal.disk_limit_percent = request.settings.start_percent;
  goal.disk_target_percent = request.settings.stop_percent;
  auto in = planner_input_of(request, {source});
  const bool is_offline = !is_active(request.image, source);
  for (auto& p : in.partitions) {
    if (std::ranges::find(p.replicas, source) == p.replicas.end()) continue;
    if (is_offline || request.failed.at(source).contains({p.topic, p.id})) p.failed = {source};
  }
  auto plan = run_planner(request, in, goal);
  std::erase_if(plan.actions, [&](const auto& action) { return action.source.broker != source; });
  for (auto& action : plan.actions) {
    action.what = healing_action::kind::rebuild;
    action.reason = reason;
  }
  plan.obstacle = reason + ": " + plan.obstacle;
  return plan;
}

// The limit is the lower threshold, so that a destination does not become the next source.
healing_plan plan_relief(const healing_request& request, const std::map<replica_location, std::int64_t>& full_disks) {
  planning::plan_goal goal;
  goal.relieves_disks = true;
  goal.disk_limit_percent = goal.disk_target_percent = request.settings.stop_percent;
  std::set<broker_id> sources;
  for (const auto& [disk, bytes] : full_disks) sources.insert(disk.broker);
  auto in = planner_input_of(request, sources);
  for (auto& broker : in.brokers) {
    for (auto& d : broker.directories) {
      if (full_disks.contains({broker.id, d.path}) || !is_usage_above(d, goal.disk_limit_percent)) continue;
      // A disk between the two thresholds is neither a source nor a destination.
      d.is_cordoned = true;
      d.free_bytes = d.capacity_bytes;
    }
  }
  auto plan = run_planner(request, in, goal);
  cluster_rules rules(request.image, request.config);
  std::erase_if(plan.actions, [&](const healing_action& action) {
    const auto& state = *find_named_partition(request.image, action.partition);
    return !full_disks.contains(action.source) ||
           !is_safe_to_move(rules, *request.image.find_topic(action.topic), state, action.source.broker);
  });
  std::ranges::stable_partition(plan.actions, &healing_action::is_local);
  for (auto& action : plan.actions) {
    action.what = healing_action::kind::relieve;
    action.reason = full_disk_reason(action.source);
  }
  plan.obstacle = full_disk_reason(full_disks.begin()->first) + ": " + plan.obstacle;
  return plan;
}

applied_healing apply_healing_step(const metadata::image& image, const broker_config& config,
                                   const healing_step& step) {
  applied_healing out;
  const bool may_start = healing_settings_of(image, config).is_enabled && active_broker_epochs(image) == step.brokers;
  cluster_rules rules(image, config);
  std::set<broker_id> relieved;
  for (const auto& action : step.actions) {
    if (action.what != healing_action::kind::cancel && !may_start) continue;
    if (!action.is_local()) {
      auto state = state_after_healing(image, rules, action);
      if (!state) continue;
      out.records.emplace_back(metadata::partition_changed{action.topic, action.partition.second, std::move(*state)});
      if (action.what == healing_action::kind::relieve) relieved.insert(action.source.broker);
    }
    out.actions.push_back(action);
  }
  // Automatic balancing must not refill the broker, even under a controller that knows nothing about disk usage.
  for (const broker_id id : relieved) set_broker_new(image, id, false, out.records);
  return out;
}

}  // namespace jackdaw::controller
