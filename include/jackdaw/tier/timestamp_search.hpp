// Finds a remote record by timestamp with as few objects as possible. An object's maximum timestamp is only an upper
// bound: it can belong to a record that was deleted or compacted.
#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "jackdaw/tier/read_cache.hpp"

namespace jackdaw::tier {

class timestamp_search {
 public:
  using record = std::optional<log::timestamp_and_offset>;

  // Finds the first record at or after `target`, or without one the first with the maximum timestamp. Remote records
  // must be below `end`. `local` is the result for the later offsets.
  timestamp_search(std::optional<timestamp_ms> target, offset end, const record& local)
      : target_(target), end_(end), best_(local) {}

  void add(const uuid& topic, partition_id partition, std::span<const remote_range> ranges);
  // The object to pass to visit(). Nothing when the search is complete.
  std::optional<object_ref> next(offset log_start);
  // For a chunk, blocks on the disk and decompresses batches.
  result<void> visit(const cached_object& object);
  const record& best() const noexcept { return best_; }

 private:
  using rank = std::pair<std::int64_t, offset>;  // lower is better
  struct candidate {
    rank bound;
    object_ref ref;
  };

  rank rank_of(timestamp_ms time, offset at) const noexcept { return {target_ ? 0 : -time.value, at}; }
  bool improves(const rank& r) const noexcept { return !best_ || r < rank_of(best_->timestamp, best_->at); }
  bool qualifies(timestamp_ms time, offset at) const noexcept;
  void add(const object_ref& ref, timestamp_ms max_timestamp, offset base);
  result<void> scan(bytes_view batches);

  std::optional<timestamp_ms> target_;
  offset start_;
  offset end_;
  record best_;
  std::vector<candidate> candidates_;  // next() moves the best one to the back
};

}  // namespace jackdaw::tier
