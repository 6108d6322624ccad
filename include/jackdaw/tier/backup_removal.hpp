// Decides which objects of a backup_deletion are deleted now, and which get a grace period because they may be the only
// copy: a log that has lost its first segments looks like one whose records have expired.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/tier/backup_state.hpp"

namespace jackdaw::tier {

struct backup_removal_rules {
  leader_epoch own_epoch;
  // The log start offset when the leadership began. Only retention and DeleteRecords advance it afterwards.
  offset first_start{0};
  std::int64_t retention_ms = -1;
  bool exceeds_retention_bytes = false;  // so retention would have deleted all records below the log start offset
  timestamp_ms now{};                    // for retention
  timestamp_ms store_time{-1};           // for the grace period; -1 if unknown
  std::int64_t grace_ms = 0;
  bool has_undo_period = false;
};

// To be applied in the order of the fields. Without its mark, an object would be part of its chain again.
struct backup_removal {
  struct range {
    std::string chain;
    offset base;
    offset end;
    std::int64_t size_bytes = 0;  // of a range to queue
  };
  std::vector<range> to_mark{};
  std::vector<range> to_queue{};  // marked too, but they wait only for the undo period
  std::vector<std::string> objects{};
  std::vector<std::string> expired_marks{};
  std::optional<timestamp_ms> oldest_range_mark{};  // of those that remain or are added
};

// Lists the partition under the last root of `where`. Blocks on the store.
result<backup_removal> plan_backup_removal(object_store& store, const log_location& where,
                                           const backup_deletion& deletion, const backup_removal_rules& rules);

}  // namespace jackdaw::tier
