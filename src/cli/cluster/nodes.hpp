// Connections to a specific broker or controller.
#pragma once

#include <optional>

#include "jackdaw/admin/nodes.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

// Controllers don't pass requests on to the active one, as brokers do. For a context whose addresses are controllers',
// before its client is made.
// With `wanted`: to that node, if it is a controller.
void turn_to_controller(context& ctx, std::optional<broker_id> wanted = {});

using admin::versions_of_node;
// The versions of this very node, by a connection of its own: Metadata names no controllers.
node_versions versions_of_node(const context& ctx, const listed_node& node);

}  // namespace jackdaw::cli
