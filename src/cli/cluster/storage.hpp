// jackdaw storage
#pragma once

#include "jackdaw/base/config_broker.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_storage(command app, context& ctx);

// As jackdawd reads them: the file, then variables.
broker_config settings_of_node(const std::string& file);
// The same with warnings. `overrides` are KEY=VALUE.
loaded_config load_node_settings(const std::string& file, std::vector<std::string> overrides);

}  // namespace jackdaw::cli
