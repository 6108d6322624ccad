// Where a shard's validation of records gets schemas from, and where refused records go.
#pragma once

#include <memory>

#include "partitions/schema_checks.hpp"

namespace jackdaw::broker {

class shard_state;

// `broker::shard` outlives the result.
std::unique_ptr<schema_sources> make_schema_sources(shard_state& shard);

}  // namespace jackdaw::broker
