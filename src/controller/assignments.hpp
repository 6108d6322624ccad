// Checks of the brokers that a client wants for a partition's replicas.
#pragma once

#include <span>
#include <vector>

#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// One partition's brokers: some, each once, each registered. `replication_factor` is that of the partitions before it,
// 0 for the first. A cordoned broker is allowed only if it is one of the `current` replicas.
verdict check_assignment(const metadata::image& image, std::span<const broker_id> brokers,
                         std::size_t replication_factor, const metadata::broker_list& current = {});

// At least one broker of the assignment must be able to lead.
verdict check_leader(const metadata::partition_state& state, partition_id partition);

}  // namespace jackdaw::controller
