// The migration of checkpoints. Entries from Kafka have no topic ID, so they would also apply to a later topic with the
// same name.
#pragma once

#include "log_inventory.hpp"

namespace jackdaw::storage {

// Gives each entry without a topic ID the ID in its log's partition.metadata, or removes it, and writes the
// checkpoints. Reads and writes nothing if all entries have an ID. Fails if a log's ID cannot be read.
// Returns the inventory without the log start offsets that have moved from the checkpoint to a log's own directory.
// Call it right after the directory is locked: that removes the clean-shutdown marker, without which the next startup
// could not trust such entries.
result<log_inventory> migrate_checkpoints(log::disk& disk, log::log_directory& directory, log_inventory found);

}  // namespace jackdaw::storage
