// Checks of the settings that a request wants for a resource.
#pragma once

#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// The resource itself: its name, and that it exists.
verdict check_topic_resource(const metadata::image& image, std::string_view name);
verdict check_broker_resource(std::string_view name);
verdict check_group_resource(std::string_view name);
verdict check_client_metrics_resource(std::string_view name);

// `changed` has the keys that the request sets for one broker, or for all.
verdict check_broker_changes(const config_map& changed, bool all_brokers);
// Rejects new values that an administrator would expect to restrict access, but that no node would enforce.
verdict check_access_restrictions(const config_map& before, const config_map& changed);
// While the cluster keeps eligible replicas (KIP-966) all brokers have the same min.insync.replicas.
verdict check_min_insync_replicas(const metadata::image& image, std::string_view broker, const config_map& before,
                                  const config_map& after);
// `configs` has all settings of the resource after the change. `layers` holds the brokers' values, which bound those of
// groups.
verdict check_group_configs(const config_map& configs, const config_layers& layers);
verdict check_client_metrics_configs(const config_map& configs);

}  // namespace jackdaw::controller
