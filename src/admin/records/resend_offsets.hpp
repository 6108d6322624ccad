// Records what was resent to each destination, as the offsets of an ordinary consumer group.
#pragma once

#include "resend_lease.hpp"
#include "resend_plan.hpp"

namespace jackdaw::admin {

// With `skips_resent`, removes what an earlier resend wrote from the ranges, and throws if that is unknown. Returns a
// notice about any overlap.
std::optional<std::string> exclude_resent_offsets(net::client& client, const resend_request& request,
                                                  std::vector<resend_range>& ranges);
// Call it when `state.batch` is written. A failure is thrown with `skips_resent`, and is otherwise returned as a
// notice.
std::optional<std::string> commit_resent_offsets(net::client& client, const resend_request& request,
                                                 const resend_state& state);
// For a single dead-letter record that was written to its original topic. Returns a failure as a notice.
std::optional<std::string> commit_resent_record(net::client& node_client, const record_address& source);

// Commits the lease if the result requires that, which also checks that the caller can commit. A takeover replaces
// `writes` with a new producer unless `is_unused`, so that a repeated call cannot continue its old plan as the holder.
resend_lease_action update_resend_lease(net::client& client, const resend_request& request, write_state& writes,
                                        bool is_unused);
// Replaces the lease if `own` holds it.
void replace_resend_lease(net::client& client, const resend_request& request, producer_id own, resend_lease next);

}  // namespace jackdaw::admin
