// The producers that wrote to the partition with sequence numbers, and their open transactions (KIP-98). Pure state:
// partition_log feeds it batches in the order of their offsets, from appends and from replay alike.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/append.hpp"
#include "jackdaw/log/log_config.hpp"
#include "jackdaw/log/producers.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::log {

// What is kept of each of a producer's last five batches, to tell a duplicate and answer it.
struct batch_memory {
  std::int32_t last_sequence = -1;
  std::int32_t offset_delta = 0;  // last offset - first offset
  offset last_offset = no_offset;
  timestamp_ms timestamp;

  offset first_offset() const noexcept { return last_offset - offset_delta; }
  std::int32_t first_sequence() const noexcept;
  bool has_sequences_of(const protocol::batch_view& batch) const noexcept {
    return last_sequence == batch.last_sequence() && first_sequence() == batch.base_sequence();
  }
};

class producer_entry {
 public:
  static constexpr std::size_t batches_kept = 5;

  producer_epoch epoch;
  bool may_be_aborted = false;  // its last batch
  std::int32_t coordinator_epoch = -1;
  timestamp_ms last_timestamp{-1};
  timestamp_ms last_seen{-1};  // when it last appended here, by the broker's clock: what expiry counts from
  offset transaction_start = no_offset;

  bool is_transactional() const noexcept { return coordinator_epoch >= 0 || transaction_start != no_offset; }
  bool has_batches() const noexcept { return count_ != 0; }
  const batch_memory& last_batch() const noexcept { return batches_[count_ - 1]; }
  const batch_memory& oldest_batch() const noexcept { return batches_[0]; }
  std::int32_t last_sequence() const noexcept { return has_batches() ? last_batch().last_sequence : -1; }
  void remember(const batch_memory& batch) noexcept;
  void forget_batches() noexcept { count_ = 0; }
  // A batch from before the last one that is known, found again after a restart; in the order of offsets.
  void recall(const batch_memory& batch) noexcept;
  std::span<const batch_memory> batches() const noexcept { return {batches_.data(), count_}; }
  // Those that `batch` can be a retry of: they have its epoch, and belong to the open transaction if it is
  // transactional.
  std::span<const batch_memory> retriable_by(const protocol::batch_view& batch) const noexcept;
  // -1 if the epoch is fenced.
  std::int32_t next_sequence(producer_epoch in) const noexcept;

 private:
  std::array<batch_memory, batches_kept> batches_;  // oldest first
  std::uint32_t count_ = 0;
};

// A transaction's end as its marker tells it.
struct transaction_marker {
  producer_id id;
  producer_epoch epoch;
  bool commit = false;
  std::int32_t coordinator_epoch = -1;
  offset at;  // the marker's own
  timestamp_ms timestamp;
  leader_epoch written_in{};
};

// The batch from which a restart makes a producer's state again.
struct producer_last {
  offset data = no_offset;  // last offset of its last batch in this epoch; -1: the epoch has only a marker
  producer_epoch epoch;
  offset oldest = no_offset;  // last offset of the oldest batch whose retry is recognized as a duplicate
};

class producer_table {
 public:
  struct verdict {
    append_error error = append_error::none;
    std::string message;
    const batch_memory* duplicate = nullptr;  // lasts until the next change
  };

  bool empty() const noexcept { return entries_.empty(); }
  std::size_t size() const noexcept { return entries_.size(); }

  // May a client's batch with a producer id be appended? Changes nothing. `original`: see append_options.
  verdict check_data(const protocol::batch_view& batch, std::optional<offset> original) const;
  std::vector<offset> batches_with_sequences_of(const protocol::batch_view& batch) const;
  // `must_rise`: the marker's epoch is above that of the records that it ends.
  verdict check_marker(const transaction_marker& marker, bool must_rise) const;
  transaction_progress progress_of(producer_id id, producer_epoch epoch) const noexcept;
  // Whether the producer's last batch is at or after that offset.
  bool has_batch_from(producer_id id, offset from) const noexcept;
  // Whether the last epoch of the producer, or of a marker for it, was this one here.
  bool has_epoch(producer_id id, producer_epoch epoch) const noexcept;

  // The batch (with a producer id, no marker) is in the log now, with the offsets in its header. A foreign
  // producer has an entry only while its transaction is open, without an epoch or batches.
  void apply_data(const protocol::batch_view& batch, timestamp_ms now, const foreign_producers& foreign);
  // Snapshots have only the last batch of each producer: brings back an earlier one.
  void recall(const protocol::batch_view& batch, const foreign_producers& foreign);
  // Snapshots do not store how a transaction ended, so it counts as possibly aborted. This corrects that for the
  // batches from offset `from` on. `aborted` has all abort markers in that range.
  void recall_outcomes(offset from, std::span<const aborted_transaction> aborted);
  // Reverts a batch, for a snapshot at offset `to`. Call it for all batches from there on, newest first; afterward,
  // only encode_snapshot() is valid. `aborted_from` is the first offset of the transaction that the batch aborts, if
  // any.
  void undo(const protocol::batch_view& batch, offset to, offset aborted_from);
  // Returns the entry for .txnindex, if the marker aborted a transaction.
  std::optional<aborted_transaction> apply_marker(const transaction_marker& marker, timestamp_ms now,
                                                  const foreign_producers& foreign);

  // The first offset of a transaction that is open, or finished with a marker that isn't below the high watermark yet;
  // nothing if there is none.
  std::optional<offset> first_unstable() const noexcept;
  std::optional<offset> first_open() const noexcept {
    return open_.empty() ? std::nullopt : std::optional(open_.begin()->first);
  }
  const std::map<offset, producer_id>& open() const noexcept { return open_; }
  void forget_open_transactions();
  void forget_all_but_transaction(producer_id id);
  void high_watermark_moved(offset high_watermark);
  // The log's start has moved to `log_start`.
  void log_start_moved(offset log_start);

  // No transactional batch or marker is at or above this offset. A snapshot only shows whether there were any, so after
  // decoding one, the caller passes its offset.
  offset transactions_end() const noexcept { return transactions_end_; }
  void limit_transactions_end(offset at) noexcept { transactions_end_ = std::min(transactions_end_, at); }

  // A new segment begins at `base`: the ones before it may be compacted, and later markers decide which of their
  // records were aborted.
  void segment_begins(offset base) noexcept { segment_base_ = base; }
  // Everything below `end` is on the disk.
  void synced_to(offset end);
  // The first offset of a transaction from before the last segment whose marker a crash may still take; nothing if
  // there is none.
  std::optional<offset> first_unsure() const noexcept {
    return unsure_.empty() ? std::nullopt : std::optional(unsure_.begin()->first);
  }

  // Forgets producers without an open transaction that wrote nothing for `expiration_ms`.
  void expire(timestamp_ms now, std::int64_t expiration_ms);
  std::vector<producer_description> describe() const;
  std::unordered_map<producer_id, producer_last> last_batches() const;
  void clear();

  // The file <offset>.snapshot: what is needed to go on from that offset.
  std::vector<std::byte> encode_snapshot() const;
  // Replaces everything. errc::corrupt. Entries that have expired by `now` are left out.
  result<void> decode_snapshot(bytes_view file, timestamp_ms now, std::int64_t expiration_ms);

 private:
  producer_entry& entry_of(producer_id id, producer_epoch epoch);
  std::optional<offset> first_open_besides(producer_id id) const noexcept;

  std::unordered_map<producer_id, producer_entry> entries_;
  std::map<offset, producer_id> open_;     // by first offset
  std::map<offset, offset> unreplicated_;  // finished transactions: first offset -> the marker's
  std::map<offset, offset> unsure_;        // whose markers may not be on the disk: the same
  offset segment_base_{0};
  offset transactions_end_{0};
  // Snapshots keep one expired transactional producer, so that a restart does not hide that the log has transactions.
  std::shared_ptr<const std::pair<producer_id, producer_entry>> expired_transactional_;
};

}  // namespace jackdaw::log
