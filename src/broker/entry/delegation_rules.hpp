// Which requests can be delegated (jackdaw/broker/delegated_request.hpp), and which of them only read.
#pragma once

#include "jackdaw/broker/delegated_request.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// As inspect_delegated.
result<request_traits> traits_of_request(bytes_view frame, shard_state::find_api_function find_api);

}  // namespace jackdaw::broker
