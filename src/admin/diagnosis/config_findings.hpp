// Findings about advertised ports and replication throttles. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/admin/node_health.hpp"
#include "jackdaw/admin/nodes.hpp"
#include "jackdaw/admin/replication_throttle.hpp"

namespace jackdaw::admin {

// `listeners` is the broker's setting. Only a client can tell a port mapping from a mistake, so this is a hint.
std::optional<node_problem> advertised_port_differs(const listed_node& broker, std::string_view listeners);

// For a throttle that no reassignment uses. It can be intentional, so this is a hint.
node_problem replication_throttled(const throttle& found);

}  // namespace jackdaw::admin
