// .txnindex: the aborted transactions whose markers lie in a segment, in the order of the markers.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/producers.hpp"

namespace jackdaw::log {

inline constexpr std::size_t txn_index_entry_bytes = 34;

// All entries of the file; none if it isn't there. An incomplete entry at the end is left out.
result<std::vector<aborted_transaction>> read_txn_index(disk& d, const std::string& path);
// Puts the entry behind those that are there; returns its position.
result<std::uint64_t> append_txn_entry(file& index, const aborted_transaction& entry);
result<void> write_txn_entry(file& index, std::uint64_t position, const aborted_transaction& entry);
// Makes the file, with exactly these entries; it isn't synced.
result<std::shared_ptr<file>> write_txn_index(disk& d, const std::string& path,
                                              const std::vector<aborted_transaction>& entries);
// Whether an entry is impossible in a segment that ends at `end`. The file has no checksum, so only a replay shows that
// the others are right.
bool is_txn_index_corrupt(disk& d, const std::string& path, offset end);

struct txn_index_cut {
  offset last_marker = no_offset;   // of the remaining entries
  std::shared_ptr<file> changed{};  // until it is synced, a crash may bring back the entries from `end` on
};
// Truncates at the first entry that is impossible, or whose marker is at or above `end`. From the marker at
// `known_from` on, the entries of transactions with records must also equal `known`.
result<txn_index_cut> truncate_txn_index(disk& d, const std::string& path, offset end,
                                         offset known_from = offset{INT64_MAX},
                                         std::span<const aborted_transaction> known = {});

}  // namespace jackdaw::log
