// .txnindex: the aborted transactions whose markers lie in a segment, in the order of the markers.
//
// The format is Kafka's and has no checksum, so .txncrc has one for each entry. A checksum is written after its entry,
// and removed before it. Entries that Kafka or release 0.3.0 wrote have none.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/flush.hpp"
#include "jackdaw/log/producers.hpp"

namespace jackdaw::log {

struct txn_index_cut {
  offset last_marker = no_offset;  // of the remaining entries
  // Until these are synced, a crash may restore the truncated entries.
  std::vector<std::shared_ptr<file>> changed{};
};

class txn_index {
 public:
  // `suffix` is for the temporary names of a segment swap.
  txn_index(disk& d, const std::string& directory, offset base, const char* suffix = "");

  bool exists() const { return disk_.exists(entries_path_) || disk_.exists(checksums_path_); }
  // All entries, or none without a file. An incomplete entry at the end is ignored. errc::corrupt if an entry is
  // missing, impossible or fails its checksum, errc::busy if the segment is being deleted.
  result<std::vector<aborted_transaction>> read() const;
  // The same for a segment that should have an index: errc::corrupt if only its batches are there.
  result<std::vector<aborted_transaction>> read_required() const;
  // As read_required(), but a large index is read and checked only around the entries of the transactions with records
  // in [from, upper_bound). If an entry's last stable offset reaches `upper_bound`, so does one of those returned.
  result<std::vector<aborted_transaction>> read_range(offset from, offset upper_bound) const;
  // For a repair that has no better source.
  result<std::vector<aborted_transaction>> read_unchecked() const;
  // As read_required(). Also true if a marker is at or above `end`.
  bool is_corrupt(offset end = offset{INT64_MAX}) const;

  // Creates missing files.
  result<txn_index_files> open() const;
  // For a missing index: stores a checksum without an entry, so that readers fail until a repair has rebuilt it.
  // The lost entries precede all later ones, so every read_range() that needs them checks the first entry.
  result<void> mark_corrupt() const;
  // Replaces all entries, durably.
  result<void> write(std::span<const aborted_transaction> entries) const;
  // Truncates at the first entry that is impossible, or whose marker is at or above `end`. From the marker at
  // `known_from` on, the entries must also be intact, and those of transactions with records must equal `known`.
  result<txn_index_cut> truncate(offset end, offset known_from = offset{INT64_MAX},
                                 std::span<const aborted_transaction> known = {}) const;

 private:
  struct content;
  result<content> load() const;
  std::optional<std::vector<aborted_transaction>> try_read_range(offset from, offset upper_bound) const;

  disk& disk_;
  std::string log_path_;
  std::string entries_path_;
  std::string checksums_path_;
};

// Returns the number of entries before the new one.
result<std::uint64_t> append_txn_entry(const txn_index_files& files, const aborted_transaction& entry);
result<void> write_txn_entry(const txn_index_files& files, std::uint64_t number, const aborted_transaction& entry);
// Keeps `count` entries, durably.
result<void> finish_txn_index(const txn_index_files& files, std::uint64_t count);

}  // namespace jackdaw::log
