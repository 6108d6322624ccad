// A Fetch response does not show when a compaction gap appeared, and a first copy meets old gaps all the time. But a
// cleaner removes a tombstone only after the records that it deletes. So a gap is harmless if it existed while the
// source still had every record that the mirror had copied, and counting them again proves that.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::link {

// The offsets from the end of one batch to the end of the next, if some of them have no record.
struct sparse_range {
  offset from;
  offset end;
  std::int32_t records;
  auto operator<=>(const sparse_range&) const = default;
};

// First lists the gaps ahead of the copy, so that they need no recounts of their own. Then counts the copied records
// that the source still has.
class record_recount {
 public:
  // Where to fetch next from the leader that returned the gap. Nothing once the count is complete.
  std::optional<offset> next_probe() const;
  // False if the records do not advance the count.
  bool on_probe(bytes_view records);
  bool is_intact() const noexcept { return next_ >= end_ && missing_ == 0; }

 private:
  friend class copied_records;
  void look_ahead(bytes_view records);

  offset ahead_;
  offset ahead_end_;
  std::int64_t bytes_left_ = 0;
  std::vector<sparse_range> gaps_;
  offset next_;
  offset end_;
  std::uint64_t missing_ = 0;  // a weighted count
};

// What one fetcher has copied into a mirror partition since the partition was empty.
class copied_records {
 public:
  // For all recounts together, because the other partitions of the fetch session wait for them.
  static constexpr std::int64_t recount_bytes_max = 256 << 20;

  // `batches` are complete and continue the mirror. Adding them again has no effect.
  void add(offset mirror_end, bytes_view batches);
  // Nothing if the mirror has other records, or if this recount would exceed the limit.
  std::optional<record_recount> begin_recount(offset source_start, offset source_end);
  // For a recount that found the records intact.
  void finish_recount(const record_recount& recount, leader_epoch source_epoch);
  // Whether the last such recount saw the same gaps at this leader. Each replica compacts on its own.
  bool has_only_old_gaps(offset mirror_end, bytes_view batches, leader_epoch source_epoch) const;

 private:
  offset first_{0};
  offset end_ = no_offset;     // -1: the mirror has records that were not counted
  std::uint64_t records_ = 0;  // a weighted count
  std::int64_t bytes_ = 0;
  std::int64_t bytes_left_ = recount_bytes_max;
  std::vector<sparse_range> old_gaps_;
  leader_epoch old_gaps_epoch_;
};

}  // namespace jackdaw::link
