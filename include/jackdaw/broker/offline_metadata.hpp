// Reads the metadata log of a stopped node.
#pragma once

#include "jackdaw/migration/stored_cluster.hpp"

namespace jackdaw::broker {

// A migration::stored_cluster_reader. `log_directory` is the node's __cluster_metadata-0, which an export moves.
result<migration::stored_cluster> read_stored_cluster(log::disk& d, const broker_config& config,
                                                      const std::string& log_directory);

}  // namespace jackdaw::broker
