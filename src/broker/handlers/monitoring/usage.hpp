// Reports a broker's clients and the last use of its topics (docs/development/formats/activity.md).
#pragma once

#include "entry/request.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/usage_query.hpp"

namespace jackdaw::broker {

// Adds the report that `query` selects to the response, and sends it. `query` has views of the request's frame.
task<> respond_with_usage(request_ptr r, protocol::describe_cluster_response response, protocol::usage_query query);

}  // namespace jackdaw::broker
