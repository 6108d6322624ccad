// Work of a log that waits for the disk, as jobs: `prepare_...` on the thread that owns the log, run() on any thread
// (one at a time for each job), then `..._done` on the owner's thread again. A job holds copies of all that it needs;
// each job says which calls of the log are allowed meanwhile. Flushes and repairs are in flush.hpp, reads in read.hpp.
//
//   retention:   auto job = log.prepare_retention(high_watermark, now);
//                if (job.needs_disk()) on a worker: outcome = job.run(disk);
//                log.retention_done(job);              // drops segments; its files go by the next removal
//   removal:     if (log.has_removable_files()) { auto job = log.prepare_removal(now);
//                if (!job.empty()) on a worker: job.run(disk);
//                log.removal_done(std::move(job)); }
//   truncation:  auto job = log.prepare_truncation(end);  // or prepare_restart(start)
//                on a worker: outcome = job.run();
//                log.truncation_done(std::move(job), outcome);
//   creation:    on a worker: logs = create_logs(disk, {options of each new partition});
//   closing:     on a worker: closed = close_logs(disk, {the logs});
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/leader_epochs.hpp"
#include "jackdaw/log/segment_swap.hpp"

namespace jackdaw::log {

class partition_log;
struct open_options;

// Reads the largest timestamps of segments that retention.ms needs and that haven't been read since the log was opened.
// Appends, reads and flushes go on; if the log is truncated meanwhile, the outcome doesn't count.
class retention_job {
 public:
  retention_job() noexcept;
  retention_job(retention_job&&) noexcept;
  retention_job& operator=(retention_job&&) noexcept;
  ~retention_job();

  // False: run() has nothing to do, call retention_done at once.
  bool needs_disk() const noexcept { return unread_ != nullptr; }
  // errc::io, errc::corrupt. The times read before the error still count in retention_done.
  result<void> run(disk& d);

 private:
  friend class partition_log;
  struct unread;

  std::unique_ptr<unread> unread_;
  offset high_watermark_;
  timestamp_ms now_;
  timestamp_ms cluster_time_;
  std::uint32_t truncations_ = 0;
};

// Gives a compacted segment its name, renames the files of dropped segments to *.deleted, oldest segment first, and
// unlinks those whose file.delete.delay.ms has passed. Meanwhile the log may do anything but a truncation, a rename of
// its directory and closing.
class removal_job {
 public:
  bool empty() const noexcept { return files_.empty() && !swap_; }
  // errc::io. Files that are left are for a later job.
  result<void> run(disk& d);

 private:
  friend class partition_log;
  struct file {
    std::string present;  // the file's name now; empty once it is removed
    std::string deleted;  // its name until it is removed
    timestamp_ms due;
  };

  std::optional<segment_swap> swap_;
  std::vector<file> files_;
  timestamp_ms now_;
};

// What a log inherits from records that are only in tiered storage.
struct remote_prefix {
  offset log_start;
  std::vector<epoch_start> epochs;
  std::vector<std::byte> producer_snapshot;  // a .snapshot file at the local log start; empty if there are no producers
};

// Truncates a log, whose whole state it has until truncation_done: until then appends are refused
// (kafka_storage_error), reads, look-ups and moves of the log start say errc::busy, slices that were handed out aren't
// current any more, and the log's offsets are those from before. Flushes that are under way may end.
class truncation_job {
 public:
  truncation_job(truncation_job&&) noexcept;
  truncation_job& operator=(truncation_job&&) noexcept;
  ~truncation_job();

  // Called before run(), for records that may be wanted back: copies what will be cut, from its beginning on and at
  // most 16 MiB, to a file in the log's directory, and returns its path. Only the last four such files of a log, by
  // their offsets, stay. errc::io, errc::no_space, errc::corrupt: then nothing is kept.
  result<std::string> keep_what_is_cut();
  // Like keep_what_is_cut(), but copies all records, into a new `directory`.
  result<std::string> quarantine(const std::string& directory);
  // errc::io, errc::no_space, errc::corrupt: as partition_log::truncate_to.
  result<void> run();

 private:
  friend class partition_log;
  truncation_job(std::unique_ptr<partition_log> log, offset to, bool restarts) noexcept;

  std::unique_ptr<partition_log> log_;
  offset to_;
  bool restarts_ = false;
  std::optional<remote_prefix> prefix_;
  timestamp_ms now_;
};

// Makes the directories and partition.metadata of new partitions (`is_new` is set for all of them) and brings them to
// the disk. One result for each, in order: a log that can't be made doesn't keep the others from it. Any thread; then
// hand the logs to their owners.
std::vector<result<std::unique_ptr<partition_log>>> create_logs(disk& d, std::vector<open_options> wanted);

// The offsets that the checkpoints must have for a closed log.
struct closed_log {
  offset recovery_point;
  offset log_start_offset;
  result<void> outcome{};  // as partition_log::close(true)
};

// Closes logs that no partition uses any more, and waits until all their files are on the disk. One outcome for each,
// in order. Any thread; no job of these logs may be under way.
std::vector<closed_log> close_logs(disk& d, std::vector<std::unique_ptr<partition_log>> logs);

}  // namespace jackdaw::log
