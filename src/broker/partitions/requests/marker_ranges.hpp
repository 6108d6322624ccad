// The partition list in a marker of transaction protocol 1 (protocol::marker_partitions_header). With the whole list in
// every marker, a commit's size would be quadratic in its number of topics. A marker therefore has only a range of a
// long list, and the ranges overlap. docs/development/formats/log.md has the layout. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/base/bytes.hpp"

namespace jackdaw::broker {

void add_marker_partition(std::vector<std::byte>& encoded, const partition_key& partition);
bool marker_lists(bytes_view encoded, const partition_key& partition) noexcept;
// Whether the header value would list the partition if the transaction had included it.
bool marker_covers(bytes_view encoded, const partition_key& partition) noexcept;

// Divides a transaction's list among the markers that one leader writes.
class marker_ranges {
 public:
  explicit marker_ranges(bytes_view whole_list);
  // The header value for this partition's marker. Valid until the next call.
  bytes_view of(const partition_key& partition);

 private:
  struct entry {
    std::uint32_t key;
    std::uint32_t bits;
  };
  std::vector<entry> entries_;  // in ascending order of distinct keys
  std::vector<std::byte> encoded_;
};

}  // namespace jackdaw::broker
