#pragma once

#include <vector>

#include "jackdaw/net/client.hpp"
#include "node_health.hpp"

namespace jackdaw::cli {

// Asks every broker that serves. What one doesn't answer, or its user may not ask, is left out.
std::vector<node_problem> node_problems(net::client& client);

}  // namespace jackdaw::cli
