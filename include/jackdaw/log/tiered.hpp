// The local half of a tiered log: its segments as an uploader sees them, and the source of an upload.
//
//   auto job = upload_source_job::prepare(log, from, high_watermark);
//   on a worker: source = job->run(disk); read the batches from source->file
//   job->is_current(log);  // before anything that was read is published
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

struct local_segment {
  offset base;  // can be below the log start offset
  offset end;   // the next segment's base, or the log end offset
  std::uint64_t size_bytes = 0;
  bool is_active = false;
  // The largest timestamp, or the arrival time if the records have none. Nothing until local retention has read it,
  // shortly after the log was opened.
  std::optional<timestamp_ms> retention_timestamp;
  // By the broker's clock. For records from before the log was opened, 0 and the time of the opening.
  timestamp_ms first_arrival;
  timestamp_ms last_arrival;
  std::optional<timestamp_ms> late_arrival{};  // see arrivals.hpp
};

// The segments that end above `from`, oldest first, without an empty active one. None during a truncation.
std::vector<local_segment> local_segments(const partition_log& log, offset from);
// Local retention and the copy lag count from here, so that a timestamp in the future delays neither.
timestamp_ms newest_arrived(const local_segment& s) noexcept;
// When jackdaw.remote.max.local.only.ms requires a segment to be closed and its upload to start, leaving time for the
// upload itself. timestamp_ms{INT64_MAX} without that setting.
timestamp_ms upload_due(const log_config& config, timestamp_ms first_arrival) noexcept;

// The offsets [base, end) of one closed segment.
struct upload_source {
  offset base;
  offset end;
  // Whole batches, from the first that ends above `base`; compaction can have left none. The file stays readable if the
  // segment is deleted or moved. The batches have not been verified.
  std::shared_ptr<log::file> file;
  std::uint64_t position = 0;
  std::uint64_t size_bytes = 0;
  offset log_start;
  timestamp_ms last_arrival;
  std::optional<timestamp_ms> late_arrival{};  // see arrivals.hpp; nothing if retention ignores it
  leader_epoch last_epoch;                     // of offset end - 1; -1 if unknown
  std::vector<epoch_start> epochs;             // of [log_start, end)
  std::vector<std::byte> producer_snapshot;    // at `end`
  std::vector<aborted_transaction> aborted;    // all that overlap [base, end)
};

// Only reads. The log can do anything meanwhile, and can be destroyed.
class upload_source_job {
 public:
  // errc::out_of_range unless `from` is local and in a closed segment that ends at or below the last stable offset;
  // errc::busy during a truncation, a repair or the last step of a compaction.
  static result<upload_source_job> prepare(const partition_log& log, offset from, offset high_watermark);
  upload_source_job(upload_source_job&&) noexcept;
  upload_source_job& operator=(upload_source_job&&) noexcept;
  ~upload_source_job();

  offset end() const noexcept;
  // errc::busy if a file was deleted or moved meanwhile; errc::io and errc::corrupt are about the local disk.
  result<upload_source> run(disk& d);
  // False if the log was truncated, compacted or moved since prepare(): discard the source, and any error.
  bool is_current(const partition_log& log) const noexcept;

 private:
  struct inputs;
  explicit upload_source_job(std::unique_ptr<inputs> prepared) noexcept;
  std::unique_ptr<inputs> inputs_;
};

// No transactional batch or marker is at or above this offset. 0 if the log never had one.
offset transactions_end(const partition_log& log) noexcept;

// Gives the empty copy of a log in another data directory the state of the records that are only remote.
class prefix_copy {
 public:
  prefix_copy() = default;
  explicit prefix_copy(const partition_log& source);
  // On a worker, while the source keeps its first segment. Does nothing if all of its records are local.
  result<void> put_into(partition_log& copy, disk& d, timestamp_ms now) const;

 private:
  std::string directory_;
  offset start_;
  offset log_start_;
  std::vector<epoch_start> epochs_;
};

}  // namespace jackdaw::log
