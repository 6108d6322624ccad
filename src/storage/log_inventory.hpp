// The logs in one locked data directory, with their checkpoints.
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/storage/found_logs.hpp"
#include "reconciliation_rules.hpp"

namespace jackdaw::storage {

struct log_inventory {
  std::vector<std::pair<log::topic_partition, found_log>> logs{};
  std::vector<found_future> futures{};
  std::vector<found_orphan> orphans{};
};

// The survey of a directory's logs. It only reads, and opens no log.
result<log_inventory> take_inventory(log::log_directory& directory, std::size_t index);

// The facts for decide_duplicate(), in the order of the paths. It only reads.
std::pair<duplicate_log, duplicate_log> survey_duplicates(log::disk& d, const std::string& selected_path,
                                                          const std::string& other_path);

}  // namespace jackdaw::storage
