// Checkpoint entries from Kafka have no topic ID, so they would also apply to a later topic with the same name.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/log_directory.hpp"

namespace jackdaw::broker {

// The directories of logs and orphans.
using log_paths = std::multimap<log::topic_partition, std::string>;

// Gives such entries the ID in their log's partition.metadata, and writes the checkpoints. Must run at startup, before
// any log is deleted or created. Reads and writes nothing if all entries have an ID.
void add_topic_ids_to_checkpoints(log::disk& disk, log::log_directory& directory,
                                  const std::function<log_paths()>& list_logs);

}  // namespace jackdaw::broker
