// A Fetch response does not show when a compaction gap appeared, and a first copy meets old gaps all the time. But a
// cleaner removes a tombstone only after the records that it deletes. So a mirror has missed none while the source
// still has every record that the mirror copied, and counting them again proves that.
#pragma once

#include <cstdint>
#include <optional>

#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::link {

// Counts the records that the source still has in a range of offsets.
class record_recount {
 public:
  record_recount(offset from, offset end, std::int64_t expected) : next_(from), end_(end), missing_(expected) {}

  // Where to fetch next from the leader that returned the gap. Nothing once the count is complete.
  std::optional<offset> next_probe() const { return next_ < end_ ? std::optional(next_) : std::nullopt; }
  // False if the records do not advance the count.
  bool on_probe(bytes_view records);
  bool is_intact() const noexcept { return next_ >= end_ && missing_ == 0; }

 private:
  offset next_;
  offset end_;
  std::int64_t missing_;
};

// What one fetcher has copied into a mirror partition since the partition was empty.
class copied_records {
 public:
  // Every recount reads the whole copy again, so together they would be quadratic in its size.
  static constexpr std::uint64_t recount_bytes_max = 256 << 20;

  // `batches` are complete and continue the mirror. Adding them again has no effect.
  void add(offset mirror_end, bytes_view batches);
  // Nothing if the mirror has other records, or if this recount would exceed the limit.
  std::optional<record_recount> begin_recount(offset source_start);

 private:
  offset first_{0};
  offset end_ = no_offset;  // -1: the mirror has records that were not counted
  std::int64_t records_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t recounted_bytes_ = 0;
};

}  // namespace jackdaw::link
