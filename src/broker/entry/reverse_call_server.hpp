// The broker's side of a call from a dedicated controller (quorum/reverse_calls.hpp).
#pragma once

#include "shard_state.hpp"

namespace jackdaw::broker {

// `done` gets the response without its size, or no bytes if there is none.
void serve_reverse_call(shard_state& control_shard, bytes_view request, unique_function<void(bytes_view frame)> done);

}  // namespace jackdaw::broker
