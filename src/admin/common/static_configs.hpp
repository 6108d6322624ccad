#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/config.hpp"
#include "jackdaw/net/client.hpp"

namespace jackdaw::admin {

// The values that apply without a dynamic config: those of the brokers' files, or else the defaults. Omits a key whose
// value is unknown or differs between brokers.
config_map read_static_configs(net::client& client, const std::vector<std::string>& keys);

}  // namespace jackdaw::admin
