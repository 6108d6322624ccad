// The replacement for a corrupt range, collected from the batches that other replicas or the bucket return. It trusts
// no source: each batch needs a valid CRC, offsets that fit, and the leader epoch that this log has for them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/log/corruption_scan.hpp"
#include "jackdaw/log/leader_epochs.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::log {

// What a copy must agree with.
struct local_history {
  offset start{0};  // earlier records need no copy
  leader_epochs epochs{};
  bool is_compacted = false;
  offset cleaned_to{0};
  offset removals_end{0};  // removals.hpp
};
local_history history_of(const partition_log& log);

// A source's response to a read from range_copy::next().
struct source_batches {
  bytes_view records;
  offset committed;                      // its high watermark
  std::optional<offset> removals_end{};  // empty: unknown
};

// Whether this is the empty batch that stands for discarded offsets.
bool is_discarded(const protocol::batch_view& batch) noexcept;

class range_copy {
 public:
  range_copy(const corrupt_range& range, local_history history);

  // ---- collecting, in offset order
  bool is_done() const noexcept { return next_ >= range_.offsets.end; }
  offset next() const noexcept { return next_; }
  enum class verdict : std::uint8_t {
    accepted,     // next() has advanced
    rejected,     // the source has no intact copy of next()
    uncommitted,  // it has one, above its high watermark
  };
  verdict add(const source_batches& source);
  // No source has next(). The offsets up to the next accepted batch stay corrupt.
  void skip(std::int64_t offsets);
  // Gives up the offsets that no source has: the whole range, unless has_progress().
  void discard();

  // ---- the result
  const corrupt_range& range() const noexcept { return range_; }
  std::size_t size_bytes() const noexcept { return batches_.size(); }
  bool is_complete() const noexcept { return is_done() && !is_skipping_ && holes_.empty(); }
  bool has_progress() const noexcept { return is_complete() || !batches_.empty(); }
  bool has_discarded() const noexcept { return has_discarded_; }
  bool has_marker() const noexcept { return has_marker_; }
  // False if the source is compacted differently, and its batches could revive a deleted key or leave a transaction
  // without its marker in this log.
  bool is_safe() const noexcept { return (!is_doubtful_ || is_identical()) && !hides_missing_aborts(); }
  // The cleaner drops the index entry of an aborted transaction after its records, which the source may still have.
  bool may_expose_aborted() const noexcept { return has_cleaned_transaction_ && !is_identical(); }
  // Only a gap at the end of a segment shows that abort markers are missing, so such a range is copied in order.
  bool hides_missing_aborts() const noexcept { return range_.lacks_aborts && !holes_.empty(); }
  // Whether the corrupt bytes leave the segment without being restored.
  bool needs_quarantine() const noexcept { return is_complete() && (has_discarded_ || !is_identical()); }
  // The batches that replace the bytes `corrupt`. Offsets without a copy get a batch with a correct header and a wrong
  // CRC, which contains those bytes: readers can skip it, and it is still detected after a restart. The rest of a range
  // that lacks its abort entries stays a gap.
  std::vector<std::byte> replacement(bytes_view corrupt, bool ends_segment) const;

 private:
  struct hole {
    offset_range offsets;
    std::size_t position;  // in batches_
  };

  bool is_identical() const noexcept;
  bool has_local_epoch(const protocol::batch_view& batch) const noexcept;
  bool is_doubtful(const protocol::batch_view& batch, const source_batches& source) const noexcept;
  verdict take(const protocol::batch_view& batch, const source_batches& source);
  leader_epoch epoch_at(offset at) const noexcept;
  void append_discarded(std::vector<std::byte>& out, offset_range offsets) const;

  corrupt_range range_;
  local_history history_;
  offset covered_;  // the end of the last accepted batch
  offset next_;
  std::vector<std::byte> batches_;
  std::vector<hole> holes_;
  bool is_skipping_ = false;  // a hole starts at covered_
  bool is_doubtful_ = false;
  bool has_discarded_ = false;
  bool has_marker_ = false;
  bool has_cleaned_transaction_ = false;
};

// Whether a segment with these ranges gains from a rewrite, and loses nothing. Bytes that are unreadable now may be the
// last copy, and readable later. `is_suspect`: a reader failed outside the ranges, so an index is corrupt, or the page
// cache hides corruption on the disk.
bool should_rewrite(std::span<const range_copy> copies, bool is_suspect) noexcept;

}  // namespace jackdaw::log
