#include "jackdaw/admin/replication_factor.hpp"
#include <fmt/format.h>
#include <charconv>
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/reassignment_plans.hpp"
#include "jackdaw/admin/statistics.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {

namespace {

std::optional<std::size_t> read_min_in_sync(net::client& client, const std::string& topic) {
  const auto described = describe_topic_configs(client, {topic}, {"min.insync.replicas"});
  const auto& results = described.body.results;
  if (results.empty() || results.front().configs.empty()) return std::nullopt;
  const auto& config = results.front().configs.front();
  // The default follows the new replication factor, and always leaves a spare replica.
  if (config.config_source == source_default) return 1;
  const auto text = config.value.value_or("");
  std::size_t value = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), value).ec != std::errc()) return std::nullopt;
  return value;
}

const net::partition_metadata& moved_partition(const net::topic_metadata& topic, const partition_move& move) {
  const auto index = static_cast<std::size_t>(move.id.value());
  if (index >= topic.partitions.size())
    throw usage(fmt::format("{} has no partition {}", topic_named(topic.name), move.id.value()));
  return topic.partitions[index];
}

std::string min_in_sync_warning(std::size_t before, std::size_t after, std::optional<std::size_t> min_in_sync) {
  if (!min_in_sync) return "min.insync.replicas could not be checked, which requires DESCRIBE_CONFIGS on the topic.";
  if (after < *min_in_sync && after < before)
    return fmt::format(
        "The replication factor is below min.insync.replicas ({}): writes with acks=all will be acknowledged by only "
        "{}.",
        *min_in_sync, counted(after, "replica"));
  if (after <= *min_in_sync && after > 1)
    return fmt::format(
        "min.insync.replicas is {}: writes with acks=all will be rejected whenever one replica is offline.",
        *min_in_sync);
  return {};
}

}  // namespace

std::vector<std::string> replication_warnings(const net::topic_metadata& topic,
                                              const std::vector<partition_move>& moves,
                                              std::optional<std::size_t> min_in_sync) {
  std::set<std::string> out;
  for (const auto& m : moves) {
    const auto& p = moved_partition(topic, m);
    if (std::ranges::any_of(m.to, [&](broker_id id) { return contains(m.from, id) && !contains(p.in_sync, id); }))
      out.emplace("The plan keeps replicas that are not in sync. The reassignment may not complete until they are.");
    if (m.to.size() == m.from.size()) continue;
    if (m.to.size() == 1)
      out.emplace(
          "With one replica, a broker restart takes partitions offline, and a disk failure loses their records.");
    out.insert(min_in_sync_warning(m.from.size(), m.to.size(), min_in_sync));
  }
  out.erase("");
  return {out.begin(), out.end()};
}

std::vector<std::string> check_moves(net::client& client, const net::topic_metadata& topic,
                                     const std::vector<partition_move>& moves) {
  if (std::ranges::any_of(list_moves(client), [&](const auto& m) { return m.partition.first == topic.name; }))
    throw refused(topic_named(topic.name), protocol::error_code::reassignment_in_progress,
                  "wait for it to complete, or cancel it");
  const auto live = brokers_up(client);
  std::set<partition_id> seen;
  for (const auto& m : moves) {
    const auto name = fmt::format("partition {}", m.id.value());
    if (!seen.insert(m.id).second) throw usage(name + " is listed twice");
    if (moved_partition(topic, m).replicas != m.from)
      throw failure{failure_kind::failed, "the replicas of " + name + " have changed since the preview"};
    if (m.to.empty() || std::set(m.to.begin(), m.to.end()).size() != m.to.size())
      throw usage(name + " requires one or more replicas, each on a different broker");
    for (const broker_id id : m.added()) {
      if (!live.contains(id)) throw failure{failure_kind::failed, fmt::format("broker {} is not online", id.value())};
    }
  }
  auto named = moves;
  for (auto& m : named) m.topic = topic.name;
  const auto disks = survey_disks(client, partitions_of(named));
  if (const auto problem = find_space_problem(disks, named)) throw failure{failure_kind::failed, *problem};
  auto warnings = replication_warnings(topic, moves, read_min_in_sync(client, topic.name));
  for (const auto& warning : disks.warnings) warnings.push_back("Disk space could not be checked: " + warning + ".");
  return warnings;
}

replication_plan plan_replication_factor(net::client& client, const std::string& topic, std::int32_t factor) {
  omissions ignored;
  auto loads = read_statistics(client, {.brokers = true}, ignored).cluster.loads;
  const auto& current = expect_topic(client, topic, std::nullopt);
  std::vector<plan_partition> partitions;
  for (const auto& p : current.partitions) {
    if (p.replicas.empty()) continue;
    partitions.push_back({topic, p.id, p.replicas, p.in_sync});
    for (const broker_id id : p.replicas) --loads[id].replicas;
    --loads[p.leader].leaders;
  }
  std::vector<plan_broker> brokers;
  for (const auto& [id, b] : survey_brokers(client))
    brokers.push_back({id, b.rack, b.is, loads[id].replicas, loads[id].leaders});
  std::set<topic_partition> surveyed;
  for (const auto& p : partitions) surveyed.emplace(topic, p.id);
  const auto plan =
      plan_with_disks(std::move(brokers), std::move(partitions), {.replicas = factor}, survey_disks(client, surveyed));
  if (!plan) throw failure{failure_kind::failed, plan.error().detail};
  auto moves = moves_of(plan->net_moves());
  // The console starts all moves together, and cannot choose log directories.
  for (auto& m : moves) m.directories.clear();
  std::erase_if(moves, [](const auto& m) { return m.from == m.to; });
  auto warnings = check_moves(client, current, moves);
  return {current.id, std::move(moves), std::move(warnings)};
}

}  // namespace jackdaw::admin
