// Decides whether tiered storage is enabled, and translates the settings of Aiven's remote storage plugin.
#pragma once

#include "loader.hpp"

namespace jackdaw::config_loader {

// By name without the prefix. Any value can be a secret.
using plugin_settings = std::map<std::string, config_setting, std::less<>>;

// Removes the `rsm.config.*` settings from `given`.
plugin_settings take_plugin_settings(std::vector<config_setting>& given);
// Adds the translated settings to `from`, and fills `to.remote`.
void read_remote_storage(settings& from, plugin_settings plugin, broker_config& to);

}  // namespace jackdaw::config_loader
