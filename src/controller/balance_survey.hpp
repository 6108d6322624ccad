// The facts about a cluster that automatic balancing depends on.
#pragma once

#include "cluster_rules.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/auto_balance.hpp"

namespace jackdaw::controller {

// Limits the changes per step that copy no data, so that clients do not lose thousands of leaders at once.
inline constexpr std::size_t balance_elections_max = 100;

struct balance_survey {
  std::vector<broker_id> targets;
  std::vector<jackdaw::placement::plan_broker> brokers;  // the active ones
  std::size_t moves_in_flight = 0;
  std::vector<balance_action> cancellations;  // of moves that must not or cannot complete
  std::vector<balance_action> elections;      // where a target is the preferred leader but does not lead
  bool has_manual_reassignment = false;
  std::string pause_reason;  // empty: moves can start
};

template <class T>
T balance_setting(const metadata::image& image, const broker_config& config, std::string_view key) {
  const auto& defaults = image.configs(metadata::config_resource::broker, metadata::default_broker_resource);
  return setting<T>(config_scope::broker, key, {.dynamic_default = &defaults, .static_broker = &config.settings});
}

// Whether replicas can move onto the broker now.
bool is_balance_target(const metadata::image& image, broker_id id);
std::string broker_text(broker_id id);
std::string offline_reason(broker_id id);
// Nothing if no reassignment is in progress, or if only a new replica has all acknowledged records.
std::optional<metadata::partition_state> state_after_cancellation(cluster_rules& rules, const metadata::topic& topic,
                                                                  const metadata::partition_state& state);
balance_survey survey_for_balance(const metadata::image& image);

}  // namespace jackdaw::controller
