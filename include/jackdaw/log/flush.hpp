// Bringing a log to the disk: what to sync, when it is due, and how to win a file back whose sync failed.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/journal_ids.hpp"
#include "jackdaw/log/log_config.hpp"
#include "jackdaw/log/producers.hpp"

namespace jackdaw::log {

// A small file to be written whole (replace_file).
struct file_content {
  std::string path;
  std::string content;
};

// Once these replacements and files, and then the directories, are synced, everything below `end` is on the disk. Any
// thread may do that. Then the log is told by flush_done or flush_failed.
struct flush_job {
  std::string directory;  // the log's, where a failure is noted for the next process
  std::vector<file_content> replacements;
  std::vector<std::shared_ptr<file>> files;
  std::vector<std::string> directories;
  offset end = no_offset;
  offset recovery_end = no_offset;  // how far the recovery point may move then: `end`, unless an index can't be written
  std::uint64_t sequence = 0;       // the log's count of changes to be synced
  std::uint32_t truncations = 0;
  bool has_metadata = false;     // partition.metadata is among `files`
  journal_mark mark;             // of `end`
  std::optional<error> failure;  // a segment could not be opened, so the job fails

  bool empty() const noexcept { return replacements.empty() && files.empty() && directories.empty() && !failure; }
  // Syncs all of it on this thread.
  result<void> run(disk& d) const;

 private:
  result<void> sync_all(disk& d) const;
};

// What is unflushed in one log; the broker keeps it beside the log's flush timer.
struct flush_state {
  std::int64_t unflushed_messages = 0;
  timestamp_ms last_flush{0};
};

enum class flush_decision {
  none,
  now,    // before the append is acknowledged
  later,  // at `flush_due` (flush.ms)
};

// After an append: does log.flush.interval.messages demand a flush before the acknowledgement, or flush.ms a timer?
flush_decision decide_flush(const log_config& config, const flush_state& state, timestamp_ms now) noexcept;
// When flush.ms asks for the next flush; timestamp_ms{INT64_MAX} if never.
timestamp_ms flush_due(const log_config& config, const flush_state& state) noexcept;

// A segment's .txnindex and .txncrc.
struct txn_index_files {
  std::shared_ptr<file> entries;
  std::shared_ptr<file> checksums;
};

// After a failed sync the kernel may have forgotten which pages aren't on the disk. The job reads the unsynced batches
// back (from the page cache, as a rule), checks every batch, writes it again in place and syncs. Entries of .txnindex
// have no checksum: they are written from memory. Run it on a worker, repeat it with a pause while it fails; the log
// refuses appends meanwhile and reads go on.
struct repair_job {
  struct range {
    std::shared_ptr<file> log_file;
    std::uint64_t position = 0;
    std::uint64_t end_position = 0;
    offset base_offset;
    bool ends_file = false;                             // nothing may follow in the file
    std::vector<std::shared_ptr<file>> synced_with_it;  // indexes
  };
  struct txn_entry {
    txn_index_files index;
    std::uint64_t number = 0;
    aborted_transaction aborted;
  };
  // The result of the repair. `valid_end` is where the log must be cut because batches beyond it are lost (the disk
  // returned other bytes), else the log's end.
  struct outcome {
    offset valid_end = no_offset;
    bool complete = true;
  };

  std::string directory;  // the log's
  std::vector<range> ranges;
  journal_id journal;                  // its entries replace lost batches
  std::vector<txn_entry> txn_entries;  // rising; nothing may follow the last of a file
  std::vector<std::string> directories;
  offset end = no_offset;
  std::uint32_t truncations = 0;

  result<outcome> run(disk& d) const;
};

}  // namespace jackdaw::log
