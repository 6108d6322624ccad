// Creates the store that jackdaw.remote.storage.url specifies: an S3 bucket or a directory.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::store {

// As environment_variables() returns them. The module never reads the process's environment itself.
using variables = std::vector<std::pair<std::string, std::string>>;

// Validates the settings without contacting the store or a credential provider.
result<std::shared_ptr<tier::object_store>> open_store(const broker_config& config, const variables& environment);

}  // namespace jackdaw::store
