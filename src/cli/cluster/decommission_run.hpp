// Executes the steps of decommission_plan.hpp and reports progress on standard error.
#pragma once

#include "jackdaw/admin/decommission_plan.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

// observe_cluster() with retries.
observed_cluster await_observation(net::client& client, const broker_ids& leaving);

// Changes nothing. Returns the cluster's state, or throws if the goal is rejected.
observed_cluster check_decommission(context& ctx, const decommission_goal& goal);

// Returns the final state. Waits without a time limit while the cluster responds. A throttle of 0 sets none.
observed_cluster run_decommission(context& ctx, const decommission_goal& goal, std::uint64_t throttle_bytes_per_second);

}  // namespace jackdaw::cli
