// Finds the corrupt ranges of a segment. range_copy.hpp collects their replacements, and segment_repair.hpp writes
// them.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

class partition_log;
class segment_walk;

struct offset_range {
  offset first;
  offset end;

  bool contains(offset at) const noexcept { return first <= at && at < end; }
  bool operator==(const offset_range&) const noexcept = default;
};

// What lies between two intact batches. Adjacent corrupt batches are separate ranges if their headers fit together.
struct corrupt_range {
  offset_range offsets;  // empty if the bytes lie between consecutive offsets
  std::uint64_t position = 0;
  std::uint64_t size_bytes = 0;  // 0 if the file has lost its end
  leader_epoch epoch_before{};   // of the intact neighbors in the segment; -1 without one
  leader_epoch epoch_after{};
  bool is_framed = false;      // one batch with the right offsets and length, so readers can skip it
  bool is_unreadable = false;  // the disk returned an error for a part of it
  bool lacks_aborts = false;   // a gap at the end, which may have been whole segments with their .txnindex
};

struct segment_damage {
  offset_range offsets;  // of the segment when the scan started
  std::uint64_t size_bytes = 0;
  bool was_active = false;
  bool has_transactions = false;  // a range may have held transactional records or a marker
  std::vector<corrupt_range> ranges{};
  std::vector<offset_range> discarded{};  // by an earlier range_copy::discard()
  // The base of the first segment from this one on whose .txnindex is corrupt, or of a later one that precedes a
  // missing segment. This one's readers need them all.
  offset corrupt_txn_index = no_offset;
  // The right leader epochs of otherwise intact batches, by base offset. They are still served, and need no copy.
  std::map<offset, leader_epoch> epoch_corrections{};
};

// Whether the log still has that segment. The caller also checks that the log was not truncated.
bool is_current(const partition_log& log, const segment_damage& damage) noexcept;

// Reads the whole segment, and trusts none of its indexes.
class corruption_scan {
 public:
  // For the segment that contains `at`, which can be the active one. errc::out_of_range if that offset is not local,
  // errc::busy during a truncation or after a failed sync.
  static result<corruption_scan> prepare(const partition_log& log, disk& d, offset at);
  corruption_scan(corruption_scan&&) noexcept;
  corruption_scan& operator=(corruption_scan&&) noexcept;
  ~corruption_scan();

  // On any thread. Reads about `bytes_max`, and returns true at the end. errc::unsupported for messages of format v0 or
  // v1, errc::io if too much of the file is unreadable.
  result<bool> run(std::uint64_t bytes_max);
  const segment_damage& damage() const noexcept;

 private:
  explicit corruption_scan(std::unique_ptr<segment_walk> prepared) noexcept;

  std::unique_ptr<segment_walk> walk_;
};

}  // namespace jackdaw::log
