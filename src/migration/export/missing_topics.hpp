// Jackdaw creates an internal topic only when a client requests it, but Kafka needs it to hold the state. Pure.
#pragma once

#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/stored_cluster.hpp"

namespace jackdaw::migration::exporting {

// The result does not depend on the node's configuration, because all nodes must create the same topics.
result<metadata::image_ptr> add_missing_topics(const cluster_copy& copy, findings& found);

}  // namespace jackdaw::migration::exporting
