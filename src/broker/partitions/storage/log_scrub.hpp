// The part of the scrub that runs on a partition's shard. node/directory_scrub.hpp paces it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/log/scrub_progress.hpp"

namespace jackdaw::broker {

class partition_store;

// Of one data directory, on shard 0.
struct scrub_status {
  std::optional<log::scrub_progress> progress;  // nothing until it is loaded
  std::uint64_t bytes = 0;                      // since startup
  bool is_running = false;
};

struct scrub_request {
  log::topic_partition name;
  partition_key key;
  std::size_t directory = 0;
  log::scrub_cursor cursor;
  std::uint64_t max_bytes = 0;
};

// The open logs in this data directory that have records. Nothing during a shutdown.
std::optional<std::vector<log::topic_partition>> logs_to_scrub(partition_store& store, std::size_t directory);

// Runs one step on a worker, and reports the corrupt batches. A log that is not in the directory counts as complete.
// Nothing: the log is busy or has changed during the step, so the caller should retry.
task<std::optional<log::scrub_result>> scrub_log(shard_context& shard, partition_store* store, scrub_request request);

}  // namespace jackdaw::broker
