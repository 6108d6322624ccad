// Opens the node's remote store at startup.
#pragma once

#include <memory>

#include "jackdaw/base/config_remote.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::app {

// Null without tiered storage.
result<std::shared_ptr<tier::object_store>> open_remote_store(const remote_storage_config& config);

}  // namespace jackdaw::app
