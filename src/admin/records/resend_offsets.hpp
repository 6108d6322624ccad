// Remembers how far a dead-letter queue was resent, as the offsets of an ordinary consumer group.
#pragma once

#include "resend_plan.hpp"

namespace jackdaw::admin {

// Whether the request returns whole partitions to their original topics. One offset cannot describe anything less.
bool is_whole_queue_resend(const resend_request& request);
// With `skips_resent`, removes what an earlier resend covered from the ranges. Returns a notice about any overlap.
std::optional<std::string> exclude_resent_offsets(net::client& client, const resend_request& request,
                                                  std::vector<resend_range>& ranges);
// Call it when `state.batch` is written. Returns a notice if the next resend will repeat records.
std::optional<std::string> commit_resent_offsets(net::client& client, const resend_request& request,
                                                 const resend_state& state);

}  // namespace jackdaw::admin
