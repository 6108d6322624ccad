#include "jackdaw/admin/reassignment_plans.hpp"
#include <fmt/format.h>
#include <algorithm>
#include <utility>
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/partition_health.hpp"

namespace jackdaw::admin {

namespace {

// Every broker that serves or holds a replica.
std::map<broker_id, plan_broker> brokers_to_plan(const net::cluster_metadata& metadata) {
  std::map<broker_id, plan_broker> out;
  for (const auto& b : metadata.brokers()) out[b.id] = {b.id, b.rack};
  for (const auto& [name, topic] : metadata.topics()) {
    for (const auto& p : topic.partitions) {
      for (const broker_id id : p.replicas) out.try_emplace(id, plan_broker{id, {}, plan_broker::state::down});
    }
  }
  return out;
}

std::set<broker_id> down_brokers(const std::map<broker_id, plan_broker>& brokers) {
  std::set<broker_id> down;
  for (const auto& [id, b] : brokers) {
    if (b.is == plan_broker::state::down) down.insert(id);
  }
  return down;
}

// A replica keeps the directory that an earlier stage chose, unless the later stage chooses another one.
void append_move(placement::planned_move& sum, const placement::planned_move& next) {
  auto directories = next.move.directories;
  for (std::size_t i = 0; i < sum.move.directories.size(); ++i) {
    const auto at = std::ranges::find(next.move.to, sum.move.to[i]);
    if (at == next.move.to.end()) continue;
    directories.resize(next.move.to.size(), "any");
    auto& directory = directories[static_cast<std::size_t>(at - next.move.to.begin())];
    if (directory == "any") directory = sum.move.directories[i];
  }
  sum.move.to = next.move.to;
  sum.move.directories = std::move(directories);
  sum.reason = std::min(sum.reason, next.reason);
  sum.bytes += next.bytes;
  sum.is_size_known = sum.is_size_known && next.is_size_known;
}

// The moves of an offline partition start with the others, and complete when the partition has a leader again.
std::optional<std::string> include_offline_partitions(const std::map<broker_id, plan_broker>& brokers,
                                                      const std::set<broker_id>& down,
                                                      std::vector<plan_partition>& partitions) {
  const auto is_leaving = [&](broker_id id) { return brokers.at(id).is == plan_broker::state::leaving; };
  std::map<std::string, std::vector<partition_id>> offline;
  for (auto& p : partitions) {
    if (std::ranges::none_of(p.replicas, is_leaving)) continue;
    const auto is_down = [&](broker_id id) { return down.contains(id); };
    if (!std::ranges::all_of(p.in_sync, is_down)) continue;
    offline[p.topic].push_back(p.id);
    std::ranges::copy_if(p.replicas, std::back_inserter(p.in_sync), is_leaving);
  }
  if (offline.empty()) return std::nullopt;
  return "offline partitions cannot be copied, so their reassignments wait until they have a leader: " +
         format_partitions(offline) + "; see: jackdaw cluster explain";
}

// Marks the offline replicas of live brokers as failed. Whether any other out-of-sync replica makes progress cannot be
// seen at one moment, so these only get warnings.
std::vector<std::string> mark_failed_replicas(const net::cluster_metadata& metadata, const std::set<broker_id>& down,
                                              std::vector<plan_partition>& partitions) {
  std::map<broker_id, std::map<std::string, std::vector<partition_id>>> lagging;
  for (auto& p : partitions) {
    const auto* known = metadata.partition(p.topic, p.id);
    // The lists differ during a reassignment.
    if (known == nullptr || known->replicas != p.replicas) continue;
    for (const broker_id id : p.replicas) {
      if (down.contains(id) || contains(p.in_sync, id)) continue;
      if (contains(known->offline, id)) {
        p.failed.push_back(id);
      } else if (known->leader.value() >= 0) {
        lagging[id][p.topic].push_back(p.id);
      }
    }
  }
  std::vector<std::string> warnings;
  warnings.reserve(lagging.size());
  for (const auto& [id, of_broker] : lagging) {
    warnings.push_back(fmt::format(
        "broker {0} has out-of-sync replicas; if they do not catch up, run: jackdaw reassign run {1} --remove {0}",
        id.value(), format_partitions(of_broker)));
  }
  return warnings;
}

bool has_in_sync_size(const plan_partition& p) {
  return std::ranges::any_of(p.logs, [&p](const auto& log) { return log.bytes && contains(p.in_sync, log.broker); });
}

// Removes the partitions that need a new replica but have no known size, and returns them by topic.
std::map<std::string, std::vector<partition_id>> extract_unmeasured(const std::vector<plan_broker>& brokers,
                                                                    const plan_goal& goal,
                                                                    std::vector<plan_partition>& partitions) {
  std::map<std::string, std::vector<partition_id>> out;
  const auto is_unmeasured = [&](const plan_partition& p) {
    const auto is_leaving = [&p](const plan_broker& b) {
      return b.is == plan_broker::state::leaving && contains(p.replicas, b.id);
    };
    return !has_in_sync_size(p) &&
           (std::cmp_less(p.replicas.size(), goal.replicas.value_or(0)) || std::ranges::any_of(brokers, is_leaving));
  };
  for (const auto& p : partitions) {
    if (is_unmeasured(p)) out[p.topic].push_back(p.id);
  }
  std::erase_if(partitions, is_unmeasured);
  return out;
}

// The planner reserves the size of the largest partition for each partition of unknown size, which can leave no space
// for the others. A second plan without these partitions shows whether the disks are really too full.
std::string explain_missing_move(const placement::plan_obstacle& obstacle, const std::vector<plan_broker>& brokers,
                                 std::vector<plan_partition> partitions, const plan_goal& goal) {
  using cause = placement::plan_obstacle::cause;
  if (obstacle.why != cause::no_space && obstacle.why != cause::unknown_size) return describe_obstacle(obstacle);
  const auto unmeasured = extract_unmeasured(brokers, goal, partitions);
  if (unmeasured.empty() || partitions.empty()) return describe_obstacle(obstacle);
  const auto rest = placement::plan_cluster(brokers, partitions, goal);
  if (!rest) return describe_obstacle(obstacle);
  for (const auto& other : rest->obstacles) {
    if (other.goal == placement::plan_reason::replicas) return describe_obstacle(other);
  }
  std::string options = goal.replicas ? fmt::format(" --replicas {}", *goal.replicas) : "";
  const char* separator = " --remove ";
  for (const auto& b : brokers) {
    if (b.is == plan_broker::state::leaving) options += std::exchange(separator, ",") + std::to_string(b.id.value());
  }
  return fmt::format(
      "cannot meet the goal 'replicas': partition sizes are unknown, and the disks are too full to assume the size of "
      "the largest partition for each of: {0}; start their brokers, or first reassign only these partitions, without "
      "reserving disk space: jackdaw reassign run {0}{1} --no-wait",
      format_partitions(unmeasured), options);
}

}  // namespace

void check_selection(net::client& client, const partition_selection& selection) {
  find_topics(client, topic_names_in(selection));
  for (const auto& [topic, partitions] : selection) {
    for (const partition_id id : partitions.value_or(std::vector<partition_id>{})) {
      if (client.metadata().partition(topic, id) != nullptr) continue;
      throw failure{failure_kind::not_found, "topic '" + topic + "' has no partition " + std::to_string(id.value())};
    }
  }
}

std::map<broker_id, plan_broker> survey_brokers(net::client& client) {
  auto brokers = brokers_to_plan(client.metadata());
  // Metadata lists a crashed broker until its session would have expired.
  const auto live = brokers_up(client);
  for (auto& [id, b] : brokers) {
    if (!live.contains(id)) b.is = plan_broker::state::down;
  }
  for (const broker_id id : cordoned_brokers(client, live))
    brokers.try_emplace(id, plan_broker{id}).first->second.is = plan_broker::state::cordoned;
  return brokers;
}

std::vector<partition_move> moves_of(const std::vector<placement::planned_move>& stage) {
  std::vector<partition_move> out;
  out.reserve(stage.size());
  for (const auto& planned : stage) out.push_back(planned.move);
  return out;
}

std::vector<partition_move> reassignment_plan::all_moves() const {
  std::vector<partition_move> out;
  for (const auto& stage : stages) {
    for (const auto& planned : stage) out.push_back(planned.move);
  }
  return out;
}

std::vector<placement::planned_move> reassignment_plan::net_moves() const {
  std::map<topic_partition, placement::planned_move> by_partition;
  for (const auto& stage : stages) {
    for (const auto& next : stage) {
      const auto [at, is_first] = by_partition.try_emplace({next.move.topic, next.move.id}, next);
      if (!is_first) append_move(at->second, next);
    }
  }
  std::vector<placement::planned_move> out;
  out.reserve(by_partition.size());
  for (auto& [partition, planned] : by_partition) out.push_back(std::move(planned));
  return out;
}

std::optional<std::int64_t> reassignment_plan::copy_bytes() const {
  std::int64_t sum = 0;
  for (const auto& stage : stages) {
    for (const auto& planned : stage) {
      if (!planned.is_size_known && !planned.move.added().empty()) return std::nullopt;
      sum += planned.bytes;
    }
  }
  return sum;
}

std::string describe_obstacle(const placement::plan_obstacle& obstacle) {
  return fmt::format("cannot meet the goal '{}': {}", name_of(obstacle.goal), obstacle.message);
}

result<reassignment_plan> plan_with_disks(std::vector<plan_broker> brokers, std::vector<plan_partition> partitions,
                                          const reassignment_goal& goal, const disk_survey& disks) {
  disks.add_to(brokers, partitions);
  plan_goal wanted{goal.replicas == 0 ? std::nullopt : std::optional(goal.replicas), goal.is_even};
  wanted.disk_target_percent += goal.disk_limit_percent - wanted.disk_limit_percent;
  wanted.disk_target_percent = std::max(wanted.disk_target_percent, 1);
  wanted.disk_limit_percent = goal.disk_limit_percent;
  auto plan = placement::plan_cluster(brokers, partitions, wanted);
  if (!plan) return plan.error();
  for (const auto& obstacle : plan->obstacles) {
    // A failed replica that no broker can take must not prevent the other moves.
    const bool is_failed_replica = std::ranges::any_of(
        brokers, [&](const plan_broker& b) { return obstacle.broker == b.id && b.is != plan_broker::state::leaving; });
    if (obstacle.goal == placement::plan_reason::replicas && !is_failed_replica)
      return fail(errc::invalid_argument, explain_missing_move(obstacle, brokers, std::move(partitions), wanted));
  }
  return reassignment_plan{std::move(*plan), disks.warnings};
}

void require_space(net::client& client, const std::vector<partition_move>& moves) {
  if (const auto problem = find_space_problem(survey_disks(client, partitions_of(moves)), moves))
    throw failure{failure_kind::failed, *problem};
}

reassignment_plan plan_reassignment(net::client& client, const partition_selection& selection,
                                    const reassignment_goal& goal) {
  check_selection(client, selection);
  const auto all = partitions_to_plan(client);
  auto brokers = survey_brokers(client);
  const auto down = down_brokers(brokers);
  for (const std::int32_t id : goal.remove) {
    const auto at = brokers.find(broker_id{id});
    if (at == brokers.end()) {
      throw failure{failure_kind::not_found,
                    "unknown broker " + std::to_string(id) + ": it is not live and holds no replicas",
                    "see: jackdaw cluster describe"};
    }
    at->second.is = plan_broker::state::leaving;
  }
  std::vector<plan_partition> partitions;
  for (const auto& p : all) {
    for (const broker_id id : p.replicas) brokers.try_emplace(id, plan_broker{id, {}, plan_broker::state::down});
    if (is_selected(selection, {p.topic, p.id})) {
      partitions.push_back(p);
    } else if (!goal.is_even) {  // topics that are named get spread among themselves
      for (const broker_id id : p.replicas) ++brokers[id].other_replicas;
      ++brokers[p.replicas.front()].other_leaderships;
    }
  }
  // A lower replication factor must not guess which replicas are in sync.
  const auto offline = goal.replicas == 0 ? include_offline_partitions(brokers, down, partitions) : std::nullopt;
  std::vector<plan_broker> list;
  for (auto& [id, b] : brokers) list.push_back(std::move(b));
  std::vector<std::string> warnings;
  if (goal.is_even) {
    warnings = mark_failed_replicas(client.metadata(), down, partitions);
    auto rates = measure_produce_rates(client, std::nullopt);
    for (auto& p : partitions) p.bytes_per_second = rates[{p.topic, p.id}];
  }
  auto plan = plan_with_disks(std::move(list), std::move(partitions), goal, survey_disks(client, std::nullopt));
  if (!plan) throw failure{failure_kind::failed, plan.error().detail};
  if (offline) warnings.push_back(*offline);
  plan->warnings.insert(plan->warnings.end(), warnings.begin(), warnings.end());
  return std::move(*plan);
}

std::vector<partition_move> spread_topics(const net::cluster_metadata& metadata, const std::vector<std::string>& topics,
                                          const broker_ids& over, bool by_racks) {
  std::vector<plan_broker> brokers;
  std::set<bool> has_rack;
  for (const auto& [id, b] : brokers_to_plan(metadata)) {
    brokers.push_back(
        {id, by_racks ? b.rack : "", contains(over, id) ? plan_broker::state::serves : plan_broker::state::leaving});
    if (contains(over, id)) has_rack.insert(!brokers.back().rack.empty());
  }
  if (has_rack.size() > 1) throw usage("only some brokers have a rack; use --disable-rack-aware to ignore racks");
  std::vector<plan_partition> partitions;
  std::map<topic_partition, partition_move> all;
  const std::set<std::string_view> selected(topics.begin(), topics.end());
  for (const auto& [name, topic] : metadata.topics()) {
    if (!selected.contains(name)) continue;
    for (const auto& p : topic.partitions) {
      if (p.replicas.empty()) continue;
      partitions.push_back({name, p.id, p.replicas, p.in_sync});
      all[{name, p.id}] = {name, p.id, p.replicas, p.replicas};
    }
  }
  for (const auto& m : need(plan_moves(brokers, partitions, {std::nullopt, true}))) all[{m.topic, m.id}] = m;
  std::vector<partition_move> out;
  for (auto& [partition, m] : all) out.push_back(std::move(m));
  return out;
}

std::vector<partition_move> plan_leaders(net::client& client, broker_id resting) {
  const auto partitions = partitions_to_plan(client);
  std::map<broker_id, plan_broker> brokers;
  for (const auto& b : client.metadata().brokers()) brokers[b.id] = {b.id, b.rack};
  for (const auto& p : partitions) {
    for (const broker_id id : p.replicas) brokers.try_emplace(id, plan_broker{id, {}, plan_broker::state::down});
  }
  brokers[resting].id = resting;
  brokers[resting].is = plan_broker::state::resting;
  std::vector<plan_broker> list;
  for (auto& [id, b] : brokers) list.push_back(std::move(b));
  auto moves = plan_moves(list, partitions, {});
  if (!moves) throw failure{failure_kind::failed, moves.error().detail};
  // The planner does not see a leader that is being removed. Its successor must already be in sync.
  for (const auto& p : partitions) {
    if (contains(p.replicas, resting) || client.metadata().partition(p.topic, p.id)->leader != resting) continue;
    auto to = p.replicas;
    const auto successor = std::ranges::find_first_of(to, p.in_sync);
    if (successor == to.begin() || successor == to.end()) continue;
    std::rotate(to.begin(), successor, successor + 1);
    moves->push_back({p.topic, p.id, p.replicas, std::move(to)});
  }
  return std::move(*moves);
}

std::vector<partition_move> plan_cancellation(net::client& client, const partition_selection& selection) {
  std::vector<partition_move> out;
  for (const auto& m : list_moves(client)) {
    if (is_selected(selection, m.partition)) out.push_back({m.partition.first, m.partition.second, {}, {}});
  }
  return out;
}

std::optional<std::vector<topic_partition>> partitions_to_elect(net::client& client,
                                                                const partition_selection& selection) {
  if (selection.empty()) return std::optional<std::vector<topic_partition>>{};
  std::vector<topic_partition> out;
  find_topics(client, topic_names_in(selection));
  for (const auto& [name, partitions] : selection) {
    const auto* topic = client.metadata().topic(name);
    for (const partition_id id : partitions ? *partitions : all_partitions(*topic)) out.emplace_back(name, id);
  }
  return std::optional(std::move(out));
}

}  // namespace jackdaw::admin
