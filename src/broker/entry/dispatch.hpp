// From a request to the node that answers it: this one, by the api's handler, or the active controller's.
#pragma once

#include "api_entry.hpp"

namespace jackdaw::broker {

// `r` came from a client that may ask it here, or was made by this broker.
void dispatch(request_ptr r, const api_entry& entry);

bool is_group_heartbeat(protocol::api_key key);

}  // namespace jackdaw::broker
