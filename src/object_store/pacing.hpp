// Applies the copy quota to an upload.
#pragma once

#include "jackdaw/net/cancellation.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::store {

// Waits as `pace` requires for each piece, and fails after cancellation. `pace` can be empty.
tier::object_source paced(const tier::object_source& source, tier::upload_pacer pace, const net::cancellation& cancel);

}  // namespace jackdaw::store
