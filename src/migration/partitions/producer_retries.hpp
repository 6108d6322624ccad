// Prepares users' partitions so that Kafka recognizes the retries of running producers (log/snapshot_rewind.hpp).
#pragma once

#include <vector>

#include "jackdaw/migration/partition_files.hpp"

namespace jackdaw::migration {

// Read-only. Extends an export plan that already has its marker segments.
result<void> add_snapshot_rewinds(log::disk& d, timestamp_ms now, std::vector<directory_changes>& changes);

}  // namespace jackdaw::migration
