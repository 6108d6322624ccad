// Log directories that no partition uses any more: renamed first, so that their names are free, then removed by a
// worker.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "context/waits.hpp"
#include "jackdaw/log/journal.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/tier/final_upload.hpp"

namespace jackdaw::broker {

// The path that a partition's directory gets before it is removed: unique, in the same data directory.
std::string discarded_path(shard_context& shard, std::size_t directory, const log::topic_partition& tp);
// Removes files and directories that nothing uses and no new one is named like, one after the other. If the process
// ends before, the next start does it.
void remove_unused(shard_context& shard, std::vector<std::string> paths);

struct unwanted_directory {
  std::size_t directory = 0;  // index into the storage's data directories
  log::topic_partition name;
  uuid topic;                                    // a directory of that name that belongs to another topic stays
  std::optional<tier::deleted_log> to_upload{};  // the log is kept for its final upload (context/deleted_logs.hpp)
  log::journal_pin pin{};                        // until that log is synced
};
// Discards the directories that exist. Their names are free when the task ends.
task<> discard(shard_context& shard, std::vector<unwanted_directory> unwanted);

}  // namespace jackdaw::broker
