// One segment: a .log file and its indexes. Index entries gather in memory and are written a page at a time; entries
// that a crash takes are rebuilt from the .log file.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "index_entry.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/log_config.hpp"
#include "jackdaw/log/producers.hpp"
#include "segment_view.hpp"

namespace jackdaw::log {

// "<directory>/00000000000000000042.log"; `suffix` is ".log", ".index", ...
std::string segment_path(const std::string& directory, offset base, const char* suffix);

// The facts about an appended batch that its segment needs.
struct appended_batch {
  offset base;
  offset last;
  std::uint32_t size_bytes = 0;
  timestamp_ms max_timestamp;
};

// Whether records are missing between a segment's last batch and its end, for example because later segments are.
enum class gap_state : std::uint8_t {
  none,        // the last batch reaches the end, or compaction explains the gap
  unverified,  // ends are verified on first use, so that opening a log reads only its last segment
  confirmed,
};

class segment {
 public:
  segment(offset base, timestamp_ms created) noexcept
      : base_(base), end_(base), created_(created), last_arrival_(created) {}

  offset base() const noexcept { return base_; }
  offset end() const noexcept { return end_; }
  std::uint64_t size_bytes() const noexcept { return size_bytes_; }
  timestamp_ms created() const noexcept { return created_; }
  // By the broker's clock. For a segment that was found on the disk, 0 and created().
  timestamp_ms first_arrival() const noexcept { return first_arrival_; }
  timestamp_ms last_arrival() const noexcept { return last_arrival_; }
  // Called before note_batch.
  void note_arrival(timestamp_ms now) noexcept {
    if (size_bytes_ == 0) first_arrival_ = now;
    last_arrival_ = now;
  }
  void forget_first_arrival() noexcept { first_arrival_ = {0}; }
  // The timestamp of the first batch; nothing while there is none.
  std::optional<timestamp_ms> first_timestamp() const noexcept { return first_timestamp_; }
  bool has_txn_index() const noexcept { return aborted_until_ != no_offset; }
  // The segment's .txnindex has no marker behind this offset; -1: it has none at all.
  offset aborted_until() const noexcept { return aborted_until_; }
  // `last` is the offset of the last marker in the index; by default it isn't known.
  void set_has_txn_index(offset last = offset{INT64_MAX}) noexcept { aborted_until_ = last; }
  // Aborted transactions with records below this offset may be missing from the index (txn_index_check.hpp).
  offset txn_index_verified_from() const noexcept { return txn_index_verified_from_; }
  void set_txn_index_verified_from(offset from) noexcept { txn_index_verified_from_ = from; }

  // The segment was found on the disk. Before note_batch it must be rewound.
  void set_found(offset end, std::uint64_t size_bytes) noexcept;
  // Records are lost unless the last batch reaches end(). Reads of a view fail at such a gap; work that skips the
  // segment's batches must use gap() or unverified_ends.
  void expect_no_gap() noexcept { expects_no_gap_ = true; }
  gap_state gap() const noexcept {
    if (!expects_no_gap_) return gap_state::none;
    return times_known_ ? gap_state::confirmed : gap_state::unverified;
  }
  // The segment is an empty stand-in for lost records.
  bool is_missing() const noexcept { return expects_no_gap_ && size_bytes_ == 0; }
  void end_verified() noexcept { expects_no_gap_ = false; }
  // errc::corrupt if the segment has lost its last batches. Waits for the disk.
  result<void> check_end(disk& d, const std::string& directory) const;
  // The last batch ends here, and the gap after it has become a segment.
  void end_before_gap(offset end) noexcept {
    JD_ASSERT(base_ < end && end < end_, end.value(), base_.value(), end_.value());
    end_ = end;
    expects_no_gap_ = false;
  }
  // The end of the log's last segment may lie behind its last batch (an empty or truncated one).
  void set_end(offset end) noexcept {
    JD_ASSERT(end >= end_, end.value(), end_.value());
    end_ = end;
  }

  result<std::shared_ptr<file>> log_file(disk& d, const std::string& directory);
  // Makes the file.
  result<void> create(disk& d, const std::string& directory);
  // Makes the index files of a new segment ahead of their entries, for Kafka's tools: these fail at a missing index,
  // and expect zeros where entries are still to come. Nothing else needs the files yet, so errors are ignored.
  void create_blank_indexes(disk& d, const std::string& directory) const;

  // After the batch's bytes were written at size_bytes().
  void note_batch(const appended_batch& batch, std::uint32_t index_interval_bytes);
  // True if the indexes have no room for another entry.
  bool index_full(std::int32_t segment_index_bytes) const noexcept;
  // A page of index entries has gathered.
  bool wants_index_write() const noexcept { return pending_.size() >= entries_per_write; }
  bool has_unwritten_entries() const noexcept { return !pending_.empty(); }
  // Writes the entries that gathered. After an error they stay in memory.
  result<void> write_index(disk& d, const std::string& directory);
  // The same, with the closing entry of the time index: for a segment that gets no more batches for now. Makes both
  // files even if they are empty.
  result<void> finish_index(disk& d, const std::string& directory);
  // Starts over behind the batches whose index entries hold: keeps those of offsets below `limit` that lie before
  // `size_bytes`, as far as they rise as they should and the last of them names a batch. The segment then ends where
  // that batch starts (at 0 if no entry is left): the caller notes all batches from there on. Not `trusted`: `limit`
  // was flushed, and so were index entries below it except the last page of them, which go.
  result<void> rewind(disk& d, const std::string& directory, offset limit, std::uint64_t size_bytes, bool trusted);

  // Largest timestamp and where it is; reads the end of the time index the first time for a segment found on disk.
  // It also verifies the end, so that gap() is no longer `unverified`.
  result<std::optional<std::pair<timestamp_ms, offset>>> max_timestamp(disk& d, const std::string& directory);

  // Reads the first batch's timestamp, for a segment that was found on the disk.
  result<std::optional<timestamp_ms>> read_first_timestamp(disk& d, const std::string& directory);

  bool knows_times() const noexcept { return times_known_; }
  // The result of max_timestamp(), for a segment that knows its times; -1 without any.
  timestamp_ms known_max_timestamp() const noexcept { return max_timestamp_; }
  // Takes the times from a copy of this segment that has read them.
  void take_times(const segment& copy) noexcept;

  // Borrows from this segment: use it before the next change.
  result<segment_view> view(disk& d, const std::string& directory);

  // The names of the segment's files, to remove them once it is dropped.
  std::vector<std::string> file_names(const std::string& directory) const;

  // The segment was made by compaction, in place of others: until set_placed() its files have temporary names, and stay
  // open, so that they needn't be opened by name. `aborted` is what its .txnindex says.
  void write_beside() noexcept;
  void set_own_aborted(std::vector<aborted_transaction> aborted) {
    aborted_ = std::make_shared<const std::vector<aborted_transaction>>(std::move(aborted));
  }
  void set_placed() noexcept {
    name_suffix_ = "";
    aborted_.reset();
  }
  bool is_placed() const noexcept { return *name_suffix_ == 0; }
  // Null once .txnindex has its final name.
  const std::shared_ptr<const std::vector<aborted_transaction>>& own_aborted() const noexcept { return aborted_; }

  // Lets go of files; they are opened again when needed.
  void release_files() noexcept;
  std::size_t open_file_count() const noexcept;
  bool has_log_file() const noexcept { return log_file_ != nullptr; }
  // Null unless has_log_file().
  const std::shared_ptr<file>& open_log_file() const noexcept { return log_file_; }
  std::vector<std::shared_ptr<file>> index_files() const;

 private:
  static constexpr std::size_t entries_per_write = 512;
  static constexpr std::uint32_t not_counted = UINT32_MAX;

  std::string path(const std::string& directory, const char* suffix) const {
    return segment_path(directory, base_, suffix) + name_suffix_;
  }
  result<void> open_indexes(disk& d, const std::string& directory);
  result<void> create_indexes(disk& d, const std::string& directory);
  result<void> scan_max_timestamp(disk& d, const std::string& directory);
  result<std::size_t> entries_that_hold(const std::vector<offset_entry>& all, offset limit, std::uint64_t size_bytes,
                                        bool trusted);
  result<void> keep_entries(const std::vector<offset_entry>& offsets, const std::vector<time_entry>& times);
  void add_time_entry();

  offset base_;
  offset end_;
  std::uint64_t size_bytes_ = 0;
  timestamp_ms created_;
  timestamp_ms first_arrival_{0};
  timestamp_ms last_arrival_;
  std::optional<timestamp_ms> first_timestamp_;
  bool times_known_ = false;
  bool expects_no_gap_ = false;
  offset aborted_until_ = no_offset;
  offset txn_index_verified_from_{0};
  timestamp_ms max_timestamp_{-1};
  offset max_timestamp_offset_ = no_offset;
  std::int64_t last_time_entry_ = -1;  // the entry's timestamp
  std::uint32_t unindexed_bytes_ = 0;
  std::uint32_t rewound_to_ = 0;   // the relative offset in the last index entry that rewind() kept
  std::uint32_t index_count_ = 0;  // entries in the files; not_counted for a segment found on disk
  std::uint32_t time_index_count_ = 0;
  std::vector<offset_entry> pending_;
  std::vector<time_entry> time_pending_;
  const char* name_suffix_ = "";
  std::shared_ptr<const std::vector<aborted_transaction>> aborted_;
  std::shared_ptr<file> log_file_;
  std::shared_ptr<file> index_file_;
  std::shared_ptr<file> time_index_file_;
};

}  // namespace jackdaw::log
