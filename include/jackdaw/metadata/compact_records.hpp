// Writes the states of many partitions as one `partitions_stored` record.
#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::metadata {

// Level 1 adds `partitions_stored` and `partition_state::is_unallocated`. Release 0.1.0 can read neither.
inline constexpr std::string_view format_feature = "jackdaw.metadata.version";
inline constexpr std::int16_t compact_partitions_level = 1;
bool has_compact_partitions(const image& cluster);

// Level 4 adds packed offsets and partial copies of the metadata log. Release 0.2.0 supports neither.
inline constexpr std::int16_t compact_offsets_level = 4;
inline constexpr std::int16_t format_level_max = compact_offsets_level;
bool has_compact_offsets(const image& cluster);
offset_encoding offset_encoding_of(const image& cluster);

class partitions_writer {
 public:
  // The record is smallest if each topic's partitions are added together and in ascending order.
  void add(const uuid& topic_id, partition_id p, const partition_state& state);
  bool empty() const noexcept { return count_ == 0; }
  // Whether the record has reached a size of roughly a megabyte.
  bool is_full() const noexcept;
  // Leaves the writer empty.
  partitions_stored take();

 private:
  partitions_stored record_;
  std::unordered_map<std::size_t, std::size_t> index_by_hash_;
  std::int32_t next_partition_ = 0;  // of the last topic
  std::size_t count_ = 0;
};

// Records with the same effect on `before`, merged if the feature level allows it.
std::vector<record> compact_records(const image& before, std::vector<record> records);

}  // namespace jackdaw::metadata
