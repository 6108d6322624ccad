// Writes the states of many partitions as one `partitions_stored` record.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::metadata {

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

// Records with the same effect, in which the partition records are merged.
std::vector<record> compact_records(std::vector<record> records);

}  // namespace jackdaw::metadata
