// Records what was resent to each destination, as the offsets of an ordinary consumer group.
#pragma once

#include "resend_plan.hpp"

namespace jackdaw::admin {

// With `skips_resent`, removes what an earlier resend wrote from the ranges, and throws if that is unknown. Returns a
// notice about any overlap.
std::optional<std::string> exclude_resent_offsets(net::client& client, const resend_request& request,
                                                  std::vector<resend_range>& ranges);
// Call it when `state.batch` is written. With an empty batch, it checks that the caller can commit. A failure is thrown
// with `skips_resent`, and is otherwise returned as a notice.
std::optional<std::string> commit_resent_offsets(net::client& client, const resend_request& request,
                                                 const resend_state& state);

}  // namespace jackdaw::admin
