// Reading: slices of segment files, and jobs that find them where a disk read may be needed. A job holds open files and
// numbers only, so any thread may run it while the log goes on.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/producers.hpp"

namespace jackdaw::log {

class partition_log;

// Which stored batches from the requested offset to a slice's end have a record at or above that offset.
enum class slice_content : std::uint8_t {
  records,     // all
  mixed,       // possibly not all. A consumer's slice omits the others (empty_batches.hpp)
  no_records,  // none, so a consumer's read continues at the slice's end
};

// Whole batches in one segment file. Empty (no file, size 0) when there is nothing below the upper bound, or when
// the first batch is larger than allowed.
struct read_slice {
  std::shared_ptr<log::file> file;
  std::uint64_t position = 0;
  std::uint32_t size_bytes = 0;
  // All records of the slice lie below this offset. The next batch has none below it, unless the upper bound is inside
  // that batch or its index entry has another batch's offset.
  offset end = no_offset;
  // The log's count of truncations when the slice was made: see partition_log::is_current.
  std::uint32_t truncations = 0;
  std::uint32_t compactions = 0;  // the same for replaced segments; only set by a cold read
  // True if the slice stopped at max_bytes, or at the end of a segment, with more to read below the upper bound.
  bool more = false;
  slice_content content = slice_content::records;  // reliable after read_verified() or a cold read
  // The offset of a damaged batch behind the slice; -1: none is known.
  offset damaged_at = no_offset;

  bool empty() const noexcept { return size_bytes == 0; }
};

struct segment_view;

// A read that needs the disk. run() waits for it, then reads the slice's bytes into the page cache, so that sending the
// slice doesn't wait, and checks them: the disk may have damaged them. The slice ends before a damaged batch. Check
// partition_log::is_current before using it.
class cold_read {
 public:
  cold_read(std::vector<std::unique_ptr<segment_view>> segments, offset from, std::uint32_t max_bytes,
            offset upper_bound, bool min_one_batch, const partition_log& log);
  cold_read(cold_read&&) noexcept;
  cold_read& operator=(cold_read&&) noexcept;
  ~cold_read();

  // For a consumer: the slice has only batches with a record at or above the requested offset.
  void omit_empty_batches() noexcept { omits_empty_batches_ = true; }
  // Optional, before run(): starts reading the slice into the page cache, so that the disk can serve several reads at
  // once. Waits only for finding the first batch. Errors are left to run().
  void prefetch() const;
  result<read_slice> run();

 private:
  std::vector<std::unique_ptr<segment_view>> segments_;  // two: the first one may have a gap at its end
  offset from_;
  std::uint32_t max_bytes_;
  offset upper_bound_;
  bool min_one_batch_;
  bool omits_empty_batches_ = false;
  std::uint32_t truncations_;
  std::uint32_t compactions_;
};

// A slice or a job. Beside a job, a slice that isn't empty only tells how much the job will find.
struct read_outcome {
  read_slice slice;
  std::optional<cold_read> cold;
};

// A segment that had no transaction index when the log was opened (src/log/txn_index_check.hpp).
struct unverified_txn_index {
  offset base;
  offset end;
  std::uint64_t size_bytes = 0;
  offset from;                          // of the records whose transactions are verified
  bool continues_transactions = false;  // of earlier segments are verified too
};

// The aborted transactions that a read_committed reader must know of (KIP-98). Made on the log's thread; run() reads
// files unless needs_disk() is false: then it may run anywhere.
class aborted_lookup {
 public:
  bool needs_disk() const noexcept {
    return std::any_of(indexes_.begin(), indexes_.end(), [](const auto& i) { return i.known == nullptr; }) ||
           !unverified_.empty() || !unverified_indexes_.empty();
  }
  // The transactions with records in [from, upper_bound). errc::busy if the log was being truncated, or has lost its
  // oldest records since, and the reader's with them. errc::io, errc::corrupt. Check partition_log::is_current before
  // using it.
  result<std::vector<aborted_transaction>> run(offset upper_bound);

 private:
  friend class partition_log;
  friend class read_cache;
  aborted_lookup(disk& d, std::string directory, offset from)
      : disk_(&d), directory_(std::move(directory)), from_(from) {}

  result<void> verify_before(offset end);
  result<void> verify_indexes(offset searched_to, offset upper_bound);

  disk* disk_;
  std::string directory_;
  offset from_;
  struct index {
    offset base;                                                    // of its segment; rising
    std::shared_ptr<const std::vector<aborted_transaction>> known;  // null: it lies on the disk
  };
  std::vector<index> indexes_;
  // Segments whose successors may be missing, together with their abort markers.
  struct segment_extent {
    offset base;
    offset end;
    std::uint64_t size_bytes;
  };
  std::vector<segment_extent> unverified_;
  std::size_t verified_count_ = 0;  // of those, by run()
  std::vector<unverified_txn_index> unverified_indexes_;
  std::size_t verified_index_count_ = 0;
  std::vector<aborted_transaction> unwritten_;  // not in an index yet
  std::uint32_t compactions_ = 0;
  bool is_truncating_ = false;
};

struct timestamp_and_offset {
  timestamp_ms timestamp{-1};
  offset at = no_offset;
  jackdaw::leader_epoch epoch;
};

// A look-up by time. run() opens and reads indexes and batches and unpacks them: give it to a worker. The log may go on
// meanwhile; segments that retention removes before the job reads them are left out.
class timestamp_lookup {
 public:
  struct candidates;

  explicit timestamp_lookup(std::unique_ptr<candidates> looked_at);
  timestamp_lookup(timestamp_lookup&&) noexcept;
  timestamp_lookup& operator=(timestamp_lookup&&) noexcept;
  ~timestamp_lookup();

  // Nothing if no record qualifies. errc::busy if the log was being truncated, errc::io, errc::corrupt.
  result<std::optional<timestamp_and_offset>> run();
  // After errc::corrupt: an offset in that segment, at or before the corrupt batch.
  offset failed_at() const noexcept;

 private:
  std::unique_ptr<candidates> looked_at_;
};

}  // namespace jackdaw::log
