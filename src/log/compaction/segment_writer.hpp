// Writes a segment that is to take the place of others, under names that end in ".cleaned".
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "segment.hpp"

namespace jackdaw::log {

class partition_log;

class segment_writer {
 public:
  segment_writer(std::string directory, offset base, timestamp_ms created, std::uint32_t index_interval_bytes);

  result<void> create(disk& d);
  // In the order of their offsets.
  result<void> add(disk& d, const protocol::batch_view& batch);
  // After that the segment is on the disk. With `has_txn_index` it gets a .txnindex, even an empty one.
  result<void> finish_segment(disk& d, offset end, std::vector<aborted_transaction> aborted, bool has_txn_index);
  segment take() noexcept { return std::move(out_); }
  std::uint64_t size_bytes() const noexcept { return out_.size_bytes(); }

 private:
  result<void> flush(disk& d, bytes_view last);

  std::string directory_;
  std::uint32_t index_interval_bytes_;
  segment out_;
  std::vector<std::byte> unwritten_;
  std::uint64_t unsynced_bytes_ = 0;
};

// Readers get `made` at once, and a removal_job renames its files. The old files are removed at `due`. False if the log
// no longer has those closed segments, or cannot start a swap now.
bool replace_segments(partition_log& log, segment made, std::span<const segment> replaced, timestamp_ms due);

}  // namespace jackdaw::log
