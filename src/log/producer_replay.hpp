// Producer state from a log's files.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/corruption_scan.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "producer_table.hpp"
#include "segment.hpp"

namespace jackdaw::log {

// The corrupt batches that a replay has left out.
struct skipped_batches {
  offset first;
  // The start of the oldest transaction that was open at one of them, and whose marker may therefore be missing.
  offset stable_end{INT64_MAX};
  offset end = first;  // of the last one
  // From their headers. A retry has the same values, and the corruption rarely covers the producer ID and the others.
  struct identity {
    producer_id id;
    timestamp_ms timestamp;
    std::int32_t sequence;
  };
  std::vector<identity> identities{};
  bool has_unknown_headers = false;

  // Whether this batch of a client may repeat or continue one of them.
  bool may_concern(const protocol::batch_view& batch) const noexcept;
};

// Continues a producer table with the batches from an offset on. It applies only batches that it has verified.
struct producer_replay {
  offset from;
  producer_table producers;
  foreign_producers foreign;
  offset next = from;
  std::vector<aborted_transaction> aborted{};
  std::optional<skipped_batches> skipped{};
  // A transaction that was open at a discarded batch, and so may have lost its marker.
  struct interrupted_transaction {
    producer_id id;
    offset start;
    offset_range discarded;
  };
  std::vector<interrupted_transaction> interrupted{};
  protocol::record_reader reader{};

  // Applies the segment's batches from `next` on. Corruption below `log_start` needs no repair.
  result<void> apply(const segment_view& v, offset log_start, timestamp_ms now);
  // The caller has verified the batch. Only a control batch needs more than its header.
  void apply(const protocol::batch_view& batch, timestamp_ms now);
  // Takes from a segment's stored entries what only the discarded markers could show.
  void recover_outcomes(std::span<const aborted_transaction> stored);
  void skip(file& f, const corrupt_range& range, offset log_start);
};

// What a log keeps after an incomplete replay, to repeat it. See producer_rebuild.hpp.
struct replay_gap {
  skipped_batches skipped;
  offset from;
  producer_table producers;  // at `from`
  bool is_repaired = false;  // a segment was rewritten since the replay
};

// Expires no producer. False, with an empty table, if the snapshot is missing or corrupt.
result<bool> load_snapshot(disk& d, const std::string& directory, offset at, producer_table& into);

// Adds an offset to a sorted list, unless it is there.
void add_snapshot(std::vector<offset>& snapshots, offset at);

// Gets the producer snapshot at a segment's base on a worker. Recovery discards the snapshots above the recovery point,
// and a full disk can prevent one, so it may have to be rebuilt from an earlier one.
class snapshot_lookup {
 public:
  struct found {
    std::vector<std::byte> bytes;
    bool is_rebuilt = false;
  };

  // For the bases up to `last`.
  snapshot_lookup(const partition_log& log, offset last);
  // errc::not_found if a segment was deleted meanwhile.
  result<found> find(disk& d, offset at);
  // Makes sure that the file is valid and durable. `is_flushed`: an existing file needs no sync.
  result<void> persist(disk& d, offset at, bool is_flushed);

 private:
  std::string directory_;
  foreign_producers foreign_;
  offset log_start_;
  std::vector<offset> snapshots_;
  std::vector<segment> segments_;
};

}  // namespace jackdaw::log
