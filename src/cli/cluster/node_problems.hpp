#pragma once

#include <vector>

#include "jackdaw/admin/node_health.hpp"
#include "jackdaw/net/client.hpp"
#include "kit/admin_names.hpp"

namespace jackdaw::cli {

// Nothing if every broker that responds has an active controller.
std::optional<node_problem> controller_problem(net::client& client);

// Asks every broker that serves. What one doesn't answer, or its user may not ask, is left out.
// The client's metadata must cover all topics.
std::vector<node_problem> node_problems(net::client& client);

}  // namespace jackdaw::cli
