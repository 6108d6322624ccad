#include "jackdaw/admin/reassignment_plans.hpp"
#include <algorithm>
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/offsets.hpp"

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

}  // namespace

void check_selection(net::client& client, const partition_selection& selection) {
  for (const auto& [topic, partitions] : selection) {
    find_topic(client, topic);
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
  for (const broker_id id : cordoned_brokers(client))
    brokers.try_emplace(id, plan_broker{id}).first->second.is = plan_broker::state::cordoned;
  return brokers;
}

std::vector<partition_move> plan_reassignment(net::client& client, const partition_selection& selection,
                                              const reassignment_goal& goal) {
  check_selection(client, selection);
  const auto all = partitions_to_plan(client);
  auto brokers = survey_brokers(client);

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
  std::vector<plan_broker> list;
  for (auto& [id, b] : brokers) list.push_back(std::move(b));
  auto moves =
      plan_moves(list, partitions, {goal.replicas == 0 ? std::nullopt : std::optional(goal.replicas), goal.is_even});
  if (!moves) throw failure{failure_kind::failed, moves.error().detail};
  return std::move(*moves);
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
  for (const auto& [name, topic] : metadata.topics()) {
    if (std::ranges::count(topics, name) == 0) continue;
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
  for (const auto& [name, partitions] : selection) {
    auto topic = find_topic(client, name);
    for (const partition_id id : partitions ? *partitions : all_partitions(*topic)) out.emplace_back(name, id);
  }
  return std::optional(std::move(out));
}

}  // namespace jackdaw::admin
