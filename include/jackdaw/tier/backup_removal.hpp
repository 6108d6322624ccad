// Decides which objects of a backup_deletion are deleted now, and which are queued. Those that may be the only copy get
// a grace period: a log that has lost its first segments looks like one whose records have expired.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/log/log_config.hpp"
#include "jackdaw/tier/backup_state.hpp"
#include "jackdaw/tier/deletion_queue.hpp"

namespace jackdaw::tier {

struct backup_removal_rules {
  leader_epoch own_epoch;
  // The log start offset when the leadership began. Only retention and DeleteRecords advance it afterwards.
  offset first_start{0};
  std::int64_t retention_ms = -1;
  bool exceeds_retention_bytes = false;  // so retention would have deleted all records below the log start offset
  timestamp_ms now{};                    // for retention
  bool has_undo_period = false;

  // Sets the two retention fields for a log of this size.
  void set_retention(const log::log_config& config, std::uint64_t log_bytes) noexcept;
};

// To be applied in the order of the fields. An entry without its mark could later match a newer mark.
struct backup_removal {
  std::vector<queued_deletion> to_mark{};  // each needs a range mark, and then its entry
  std::vector<std::string> objects{};
  std::vector<queued_deletion> to_queue{};  // for range marks that lack an entry, such as those of release 0.3.0
  std::set<std::string> kept_chains{};      // for messages
};

// Lists the partition under the last root of `where`. Blocks on the store.
result<backup_removal> plan_backup_removal(object_store& store, const log_location& where,
                                           const backup_deletion& deletion, const backup_removal_rules& rules);

}  // namespace jackdaw::tier
