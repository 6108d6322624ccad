// The address under which a controller is to be known to the other nodes.
#pragma once

#include <optional>

#include "jackdaw/base/config_broker.hpp"

namespace jackdaw {

// The entry of advertised.listeners for the first controller listener (KIP-853). Nothing if there is none, or if it
// names no other machine's way here: Kafka's example file advertises localhost, and clusters of such files go by
// `listeners`.
std::optional<endpoint_config> advertised_controller(const broker_config& config);

}  // namespace jackdaw
