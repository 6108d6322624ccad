// Cluster events for requests that are routine from an application, but administrative changes from the console.
#pragma once

#include "shard_state.hpp"

namespace jackdaw::broker {

// Returns a sink that reports the events of the response, if any, and then calls `done`.
reply_sink with_delegated_events(shard_state& shard, const caller_ptr& user, bytes_view encoded, reply_sink done);

}  // namespace jackdaw::broker
