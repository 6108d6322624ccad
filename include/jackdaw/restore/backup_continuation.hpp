// Decides what the leader of a partition loads from the partition's backup after an unclean election.
#pragma once

#include <optional>

#include "jackdaw/tier/tail_plan.hpp"

namespace jackdaw::restore {

struct elected_log {
  offset start;
  offset end;
  leader_epoch last_epoch;  // of the last record; -1 without records
  leader_epoch elected_in;
  offset high_watermark;
  leader_epoch committed_epoch;  // of the record before the high watermark
};

struct backup_continuation {
  tier::tail_plan plan;       // commits no open transaction, because the outcomes are unknown
  bool restarts_log = false;  // the log must first become empty at the plan's start
};

// Nothing unless the backup under the last root of `where` is ahead of the log, by last leader epoch and then by end
// offset, and agrees with the log's committed records. Fails if the store does, or lacks that root's marker. Blocks on
// the store.
result<std::optional<backup_continuation>> find_backup_continuation(tier::object_store& store,
                                                                    const tier::log_location& where,
                                                                    const elected_log& local);

}  // namespace jackdaw::restore
