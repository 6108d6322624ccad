// Limits the partition list in a commit marker (transaction_outcome.hpp). With the whole list in every marker, a
// commit's size would be quadratic in its number of topics. Each marker therefore has only a range of a long list.
// The ranges overlap and form a ring, so if some markers are missing, a written one lists a partition that lacks its
// own. That partition commits with the next epoch, which shows the outcome to all others. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "transaction_outcome.hpp"

namespace jackdaw::broker {

inline constexpr std::int32_t partitions_per_marker_entry = 32;
inline constexpr std::size_t marker_entry_bytes = 8;
inline constexpr std::size_t marker_entries_max = 32;

std::uint32_t marker_entry_key(const partition_key& partition) noexcept;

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

// Whether the header value would list the partition if the transaction had included it.
bool marker_covers(bytes_view encoded, const partition_key& partition) noexcept;

// What all last markers of the transaction's producer show together.
marker_evidence evidence_of_all(const undecided_transaction& t, std::span<const log::logged_marker* const> markers);

}  // namespace jackdaw::broker
