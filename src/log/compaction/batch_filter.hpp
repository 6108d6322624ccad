// Removes the records of a batch that compaction drops: offsets, timestamps, codec, producer and sequence stay as they
// are.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "offset_map.hpp"
#include "plain_records.hpp"

namespace jackdaw::log {

enum class batch_fate : std::uint8_t {
  stays,    // as it is
  changes,  // batch_filter::changed() takes its place
  goes,
};

class batch_filter {
 public:
  using batch_view = protocol::batch_view;

  // `newest` outlives it. Tombstones and markers that a compaction meets for the first time stay until
  // `horizon`. Those at or above `removal_limit` stay in any case.
  batch_filter(const offset_map& newest, const key_hash& secret, timestamp_ms now, timestamp_ms horizon,
               offset removal_limit) noexcept
      : newest_(newest), secret_(secret), now_(now), horizon_(horizon), removal_limit_(removal_limit) {}

  // In all of these a batch that `must_stay` is left without records rather than not at all. errc::corrupt for records
  // that can't be read.

  // Cleans a data batch: removes records without a key, records whose key has a later one, and tombstones whose time is
  // over.
  result<batch_fate> clean(const batch_view& batch, bool must_stay);
  // Removes all records of the batch.
  batch_fate empty(const batch_view& batch, bool must_stay);
  // Removes the marker of a transaction that has no data any more, once its time is over.
  result<batch_fate> retire(const batch_view& marker, bool must_stay);

  // The changed batch, until the next call.
  bytes_view changed() const noexcept { return changed_; }
  // The offset after the last batch that lost a tombstone or marker since the previous call; 0 if there is none.
  offset take_removed_end() noexcept { return std::exchange(removed_end_, offset{0}); }

 private:
  // The records that stay, and what the header says of them.
  struct survivors {
    std::optional<bytes_view> records;  // nothing if they are streamed: kept_indexes_ selects them
    std::int32_t count = 0;
    std::int64_t largest_delta = INT64_MIN;  // of their timestamps
    bool has_tombstone = false;
    bool is_all = true;

    void add(const plain_record& record) noexcept;
  };

  bool is_over(const batch_view& batch) const noexcept {
    return batch.has_delete_horizon() && batch.base_timestamp() <= now_ && batch.next_offset() <= removal_limit_;
  }
  bool stays(const batch_view& batch, const plain_record& record, const key_hash& key) noexcept;
  result<survivors> sift(const batch_view& batch, bytes_view records);
  result<survivors> sift_streamed(const batch_view& batch);
  result<batch_fate> rewrite(const batch_view& batch, const survivors& left, bool sets_horizon);
  result<void> write_records(const batch_view& batch, const survivors& left, std::int64_t added_ms);
  void seal(std::uint16_t attributes);

  const offset_map& newest_;
  key_hash secret_;
  timestamp_ms now_;
  timestamp_ms horizon_;
  offset removal_limit_;
  offset removed_end_{0};
  batch_unpacker unpacker_;
  protocol::compressor pack_;
  std::vector<std::byte> kept_;
  std::vector<bool> kept_indexes_;
  std::vector<std::byte> changed_;
};

}  // namespace jackdaw::log
