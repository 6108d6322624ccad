#include <algorithm>
#include <string>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/controller/topics.hpp"
#include "partition_change.hpp"
#include "partition_steps.hpp"
#include "placement.hpp"

namespace jackdaw::controller {
namespace {

// The replication factor that the controller has last given to a marked topic, whose ID is the resource name. With an
// empty name: to all marked topics. That entry exists while the cluster is forming.
constexpr std::string_view provisional_key = "provisional.replication.factor";

const std::string* provisional_factor(const metadata::image& image, std::string_view name) {
  const auto& state = image.configs(controller_state_resource, name);
  const auto found = state.find(provisional_key);
  return found == state.end() ? nullptr : &found->second;
}

metadata::record provisional_record(std::string name, std::optional<std::string> factor) {
  return metadata::config_changed{controller_state_resource, std::move(name), std::string(provisional_key),
                                  std::move(factor)};
}

std::optional<std::int16_t> replication_factor_in(const config_map& configs) {
  const auto value =
      setting_if_set<std::int32_t>(config_scope::broker, replication_factor_key, {.static_broker = &configs});
  if (!value) return std::nullopt;
  return static_cast<std::int16_t>(*value);
}

// Leaves out the partitions whose number of replicas an operator has changed.
void add_provisional_replicas(const metadata::image& image, const broker_config& config, const metadata::topic& topic,
                              std::string_view given, std::vector<metadata::record>& out) {
  cluster_rules rules(image, config);
  const auto brokers = brokers_for_placement(image);
  const auto wanted = static_cast<std::size_t>(default_replication_factor(image, config));
  for (std::int32_t p = 0; p < topic.partition_count(); ++p) {
    const auto& state = topic.partition(partition_id{p});
    if (std::to_string(state.replicas.size()) != given || !state.removing_replicas.empty()) continue;
    std::vector<broker_id> ids(state.replicas.begin(), state.replicas.end());
    const auto turn = std::hash<uuid>()(topic.id()) % 1024 + static_cast<std::size_t>(p);
    for (std::size_t i = 0; i < brokers.size() && ids.size() < wanted; ++i) {
      const auto id = brokers[(i + turn) % brokers.size()].id;
      if (std::ranges::count(ids, id) == 0) ids.push_back(id);
    }
    if (ids.size() == state.replicas.size()) continue;
    // Otherwise the first broker would remain the preferred leader of every partition.
    std::ranges::sort(ids);
    std::ranges::rotate(ids, ids.begin() + static_cast<std::ptrdiff_t>(turn % ids.size()));
    const metadata::broker_list target{std::span<const broker_id>(ids)};
    if (auto next = next_state(rules, topic, state, with_reassignment(state, target), leader_choice::keep))
      out.emplace_back(metadata::partition_changed{topic.id(), partition_id{p}, std::move(*next)});
  }
}

}  // namespace

std::optional<std::int16_t> configured_replication_factor(const metadata::image& image, const broker_config& config) {
  if (config.settings.contains(replication_factor_key)) return config.default_replication_factor;
  std::optional<std::int16_t> highest;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->coordinator_settings) highest = std::max(highest, replication_factor_in(*broker->coordinator_settings));
  }
  return highest;
}

std::int16_t default_replication_factor(const metadata::image& image, const broker_config& config) {
  if (const auto configured = configured_replication_factor(image, config)) return *configured;
  // A cordon is temporary, and a topic would keep its fewer replicas.
  const auto brokers = static_cast<std::ptrdiff_t>(image.brokers().size());
  return static_cast<std::int16_t>(std::clamp<std::ptrdiff_t>(brokers, 1, full_replication_factor));
}

void begin_cluster_formation(const broker_config& config, std::vector<metadata::record>& out) {
  // No other broker can join a node without a controller listener.
  if (config.controller_listeners.empty() || config.settings.contains(replication_factor_key)) return;
  out.push_back(provisional_record("", "1"));
}

void mark_provisional_replicas(const metadata::image& image, const broker_config& config, const uuid& topic,
                               std::vector<metadata::record>& out) {
  if (provisional_factor(image, "") == nullptr || configured_replication_factor(image, config)) return;
  const auto factor = default_replication_factor(image, config);
  if (factor < full_replication_factor) out.push_back(provisional_record(to_string(topic), std::to_string(factor)));
}

std::vector<metadata::record> continue_cluster_formation(const metadata::image& image, const broker_config& config,
                                                         bool has_timed_out) {
  const auto* given_to_all = provisional_factor(image, "");
  if (given_to_all == nullptr) return {};
  const auto factor = default_replication_factor(image, config);
  std::optional<std::string> next;  // absent: the formation ends
  if (factor < full_replication_factor && !has_timed_out) next = std::to_string(factor);
  if (next == *given_to_all) return {};
  std::vector<metadata::record> out;
  for (const auto& [resource, state] : image.all_configs()) {
    const bool is_of_topic = resource.type == controller_state_resource && !resource.name.empty();
    const auto* given = is_of_topic ? provisional_factor(image, resource.name) : nullptr;
    if (given == nullptr || next == *given) continue;
    if (std::ssize(out) >= partitions_per_request_max) return out;
    const auto* topic = image.find_topic(parse_uuid(resource.name).value_or(uuid{}));
    if (topic != nullptr) add_provisional_replicas(image, config, *topic, *given, out);
    out.push_back(provisional_record(resource.name, next));
  }
  out.push_back(provisional_record("", next));
  return out;
}

}  // namespace jackdaw::controller
