// Opens the node's remote store at startup.
#pragma once

#include <memory>

#include "jackdaw/base/config_remote.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::app {

// Null without tiered storage. Invalid plugin settings disable it in `config`, because version 0.1.0 started with them.
result<std::shared_ptr<tier::object_store>> open_remote_store(remote_storage_config& config);

}  // namespace jackdaw::app
