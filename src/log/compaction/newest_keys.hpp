// The first half of a cleaning: finds the last offset of each key in the segments that haven't been cleaned yet.
#pragma once

#include <string>
#include <vector>

#include "cleaned_transactions.hpp"
#include "jackdaw/log/compaction.hpp"
#include "offset_map.hpp"
#include "plain_records.hpp"
#include "segment_reader.hpp"

namespace jackdaw::log {

class newest_keys {
 public:
  newest_keys(offset from, offset to, const compaction_limits& limits);

  // Reads on for about `bytes_max`; true when the map is complete up to end(). errc::too_large if not even the first
  // batch's keys fit.
  result<bool> run_slice(disk& d, const std::string& directory, std::vector<segment>& sources,
                         const cleaned_transactions& transactions, std::uint64_t bytes_max, std::uint64_t& read_bytes);

  // Frees the map's memory, which run_slice() allocates. That takes time, so a worker calls both, not the shard that
  // owns this object.
  void release() noexcept { map_ = offset_map(); }

  // Frees the buffers for reading, once the map is complete.
  void end_reading() {
    reader_.close();
    unpacker_ = batch_unpacker();
  }

  // The map is complete for offsets below this: whole segments, if the keys of one fit.
  offset end() const noexcept { return end_; }
  offset corrupt_at() const noexcept { return reader_.corrupt_at(); }
  const offset_map& map() const noexcept { return map_; }
  const key_hash& secret() const noexcept { return secret_; }

 private:
  result<void> open_next(disk& d, const std::string& directory, segment& s);
  result<bool> add_keys(const protocol::batch_view& batch);
  result<bool> add_streamed_keys(const protocol::batch_view& batch);
  result<bool> add_key(const protocol::batch_view& batch, const key_hash& key, offset at);

  offset from_;
  offset end_;
  compaction_limits limits_;
  key_hash secret_;
  offset_map map_;
  segment_reader reader_;
  std::size_t next_ = 0;
  batch_unpacker unpacker_;
  std::vector<std::pair<key_hash, offset>> looked_up_;
};

}  // namespace jackdaw::log
