// Repeats a promotion, failover or failback while its topics are waiting.
#pragma once

#include "link.hpp"

namespace jackdaw::cli {

struct switchover_outcome {
  link_result result;            // of the last attempt that got a response
  std::optional<failure> error;  // of the last attempt
};

// Stops after `wait` or on Ctrl-C. Sends a validate_only request once. Throws if the cluster cannot be reached at all.
switchover_outcome repeat_switchover(context& ctx, const link_request& request, std::chrono::milliseconds wait);

}  // namespace jackdaw::cli
