// The migration of checkpoints. Entries from Kafka have no topic ID, so they would also apply to a later topic with the
// same name.
#pragma once

#include <functional>
#include <vector>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/log_directory.hpp"

namespace jackdaw::storage {

// Gives each entry without a topic ID the ID in its log's partition.metadata, or removes it, and writes the
// checkpoints. `list_logs` returns the directory's logs, then its orphans. Must run at startup, before any log is
// deleted or created. Reads and writes nothing if all entries have an ID. Fails if a log's ID cannot be read.
// Returns the partitions whose log start offset has moved from the checkpoint to the log's own directory.
result<std::vector<log::topic_partition>> add_topic_ids_to_checkpoints(
    log::disk& disk, log::log_directory& directory,
    const std::function<std::vector<log::found_partition>()>& list_logs);

}  // namespace jackdaw::storage
