// jackdaw storage
#pragma once

#include "jackdaw/base/config_broker.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_storage(command app, context& ctx);

// As jackdawd reads them: the file, then variables.
broker_config settings_of_node(const std::string& file);

}  // namespace jackdaw::cli
