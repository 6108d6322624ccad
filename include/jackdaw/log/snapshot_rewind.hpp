// Lets Apache Kafka recognize retries of the batches that were in flight when a log was closed. Kafka learns only a
// producer's last batch from a snapshot, but its last five from replaying the log after the snapshot.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/log/partition_survey.hpp"

namespace jackdaw::log {

// File names in the partition directory. All fields are empty if nothing needs to change.
struct snapshot_rewind {
  std::vector<std::string> removed;
  std::string added;
  std::vector<std::byte> content;
};

// Read-only, for a cleanly closed log. A producer can still retry if it has written since `active_since`, or if the log
// ends above its high watermark.
result<snapshot_rewind> plan_snapshot_rewind(disk& d, const std::string& directory, const checkpoint_offsets& offsets,
                                             timestamp_ms active_since);

}  // namespace jackdaw::log
