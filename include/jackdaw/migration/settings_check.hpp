// Finds the settings that would be lost or change their meaning in a migration. Pure. No finding contains a secret.
#pragma once

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/migration/findings.hpp"

namespace jackdaw::metadata {
class image;
}

namespace jackdaw::migration {

// A Kafka node's static settings.
findings check_static_settings(const broker_config& config);

// The dynamic settings of one resource, for the node with `config`. `owner` is such as "broker 1" or "topic orders".
struct dynamic_settings {
  config_scope scope = config_scope::broker;
  std::string owner;
  const config_map* values = nullptr;
};
findings check_dynamic_settings(const broker_config& config, std::span<const dynamic_settings> resources);
// The same for all brokers, topics and groups in Kafka's metadata.
findings check_dynamic_settings(const broker_config& config, const metadata::image& kafka);

// A Jackdaw node's static settings, as Kafka would read them.
findings check_export_settings(const broker_config& config);

}  // namespace jackdaw::migration
