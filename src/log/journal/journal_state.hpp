// What a log knows of its journal entries, and the steps of other operations that concern them.
#pragma once

#include <cstdint>

#include "jackdaw/log/journal.hpp"
#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

struct journal_state {
  static constexpr std::uint64_t never = UINT64_MAX;

  journal_id id;                  // its file may exist
  std::uint64_t barrier = never;  // no entry is written until the log's changes up to this sequence are synced
  journal_mark next;              // where the next entry starts
  offset durable_end{0};          // entries between this and `next` are being written
  std::uint64_t waiting_bytes = 0;
  std::uint32_t last_crc = 0;  // of the log's last batch; 0 if it was appended by an earlier run
  journal_pin pin;             // for the entries that no flush has covered
  journal_pin later_pin;       // for those after the end of the latest flush job
  offset flush_end = no_offset;

  void flush_prepared(const flush_job& job) noexcept;
  void flush_done(const flush_job& job) noexcept;
};

// If the file with the ID was deleted, the log leaves the journal alone until a flush has created it again.
void check_journal_id(partition_log& log);

// Before a truncation: syncs the batches that may be only in the journal, and then removes the log's ID for good.
result<void> leave_journal(partition_log& log);

// At opening: appends the entries that continue the log. If others remain, they are void afterwards.
result<void> replay_journal(partition_log& log, const recovered_journal& source, timestamp_ms now);

// After a failed sync has lost the batches of `range` from `position` on: writes those back that the journal has.
// `next` is the offset after the last intact batch. Returns whether there were any.
result<bool> restore_from_journal(disk& d, const repair_job& job, const repair_job::range& range,
                                  std::uint64_t position, offset next);

}  // namespace jackdaw::log
