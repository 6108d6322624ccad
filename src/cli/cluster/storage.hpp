// jackdaw storage
#pragma once

#include "jackdaw/base/config_broker.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_storage(command app, context& ctx);
void add_storage_migration(command noun, context& ctx);

// As jackdawd reads them: the file, then variables.
broker_config settings_of_node(const std::string& file);
// The same in two steps, with warnings. `overrides` are KEY=VALUE.
config_input node_config_input(const std::string& file, std::vector<std::string> overrides);
loaded_config load_node_settings(const config_input& input);

}  // namespace jackdaw::cli
