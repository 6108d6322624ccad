// What a request asks of the partitions of one shard. A job is made on the request's home shard, travels to the owner
// of the partitions as a message, is filled in there, and travels back: only one shard has it at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "context/fetch_target.hpp"
#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/reply.hpp"
#include "jackdaw/log/batch_check.hpp"
#include "jackdaw/log/producers.hpp"
#include "jackdaw/log/retry_check.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "jackdaw/protocol/removal_mark.hpp"
#include "marker_fence.hpp"

namespace jackdaw::broker {

class environment;
struct pending_check;

// A record of a refused batch, by its place in the batch (KIP-467).
struct record_refusal {
  std::int32_t batch_index = 0;
  std::string message;
};

// What an append has to do with transactions.
enum class transaction_part : std::uint8_t {
  none,
  unverified,  // a batch of a transaction: appended only if the partition or the coordinator knows the transaction
  marker,      // the end of a transaction
  last_marker  // a marker whose epoch is above that of the records (log::append_options::marker_epoch_rises)
};

// One partition's part of a produce request, and its outcome.
struct append_item {
  uuid topic_id;
  partition_id partition;
  mutable_bytes records;  // into the job's frame; offsets are patched there
  transaction_part transaction = transaction_part::none;
  // Of an unverified batch: it was not appended, and the coordinator is to be asked.
  bool must_be_verified = false;
  std::optional<protocol::error_code> verdict{};  // the coordinator's answer, once it was asked
  std::size_t answer_at = 0;                      // for the home shard: the item's place in the response
  // For the owner, between two attempts to append the batch.
  std::shared_ptr<pending_check> pending{};
  std::shared_ptr<log::batch_check>
      check{};  // of a batch that is large when decompressed, or was validated on a worker
  std::shared_ptr<log::retry_check> retry{};  // of a batch that may reuse a sequence
  bool is_validated = false;
  offset waits_for{-1};  // for the owner: the offset to reach before the item is acknowledged; -1: none

  protocol::error_code error = protocol::error_code::none;
  std::string error_message;
  std::vector<record_refusal> refusals;
  offset base_offset{-1};
  std::int64_t log_append_time_ms = -1;  // -1 unless the topic stamps records itself
  offset log_start_offset{-1};
  duration disk_delay{};  // how long the producer must wait, because the disk is behind
  // Rejects invalid records even if the topic has a dead-letter queue, so that a console user sees the error.
  bool bypasses_dead_letter_queue = false;

  bool is_marker() const noexcept {
    return transaction == transaction_part::marker || transaction == transaction_part::last_marker;
  }
};

// How a producer's sequence numbers are checked, besides the rules of the log.
enum class sequence_policy : std::uint8_t {
  log_only,  // the producer cannot retry, or must start each transaction at sequence 0
  ordered,   // see sequence_gaps.hpp
  reused,    // KafkaJS: a duplicate must have the same records, and gaps get no extra error
};

// What the pieces of a split job share.
struct append_terms {
  std::shared_ptr<buffer> frame;  // the owner drops it when the items wait only for their acknowledgement
  std::function<void(environment& owner)> frame_dropped;  // optional
  bool is_produce = false;                                // a handover holds it
  sequence_policy sequences = sequence_policy::log_only;
  bool wait_for_all = false;  // acks=all
  // Of Produce: how long acks=all waits for other replicas, once the records are in the log. Negative is 0.
  std::int32_t timeout_ms = 0;
  bool zstd_allowed = true;  // since version 7
  // Each transaction has an epoch of its own (transactions v2, KIP-890): Produce since version 12.
  bool has_epoch_per_transaction = false;
  std::optional<marker_origin> marker_from{};  // if the only item is a coordinator's marker
  std::optional<leader_epoch> only_in{};       // the items are rejected in any other epoch
};

struct append_job : append_terms {
  std::vector<append_item> items;
  // On the owner's thread, once every item is refused or as durable and replicated as asked.
  unique_function<void(std::unique_ptr<append_job>)> done;
};
using append_job_ptr = std::unique_ptr<append_job>;

// Why records in tiered storage were not returned. Neither case ends a fetch's wait.
enum class remote_status : std::uint8_t { none, pending, failed };

enum class read_cause : std::uint8_t {
  request,  // a read_job
  advance,  // the reader has fetched from the end of its last row
  news,     // the partition has new records, and the reader has sent nothing
};

// One partition's part of a fetch, and what was read.
struct read_item {
  fetch_target target;
  std::size_t answer_at = 0;
  session_slot slot = 0;
  read_cause cause = read_cause::request;
  std::uint32_t terms_version = 0;  // of a pushed row
  // The response may have no space for this partition: it is read only from memory, within read_job::speculative_bytes.
  bool is_speculative = false;

  protocol::error_code error = protocol::error_code::none;
  offset high_watermark{-1};
  offset last_stable_offset{-1};
  offset log_start_offset{-1};
  // Where the reader's log and this one part (KIP-595); -1: they don't.
  leader_epoch diverging_epoch{};
  offset diverging_end_offset{-1};
  protocol::removal_mark removals{};           // of the log that `records` were read from
  std::optional<timestamp_ms> late_arrival{};  // of `records`: see log/arrivals.hpp
  file_slice records{};                        // size 0: nothing to read
  offset records_end{-1};                      // as log::read_slice::end
  offset skipped_to{-1};                       // the batches from the fetch offset to here have no records
  // If set, the response should have a generated empty batch of this epoch, which ends at `records_end`.
  std::optional<leader_epoch> empty_batch_epoch{};
  std::vector<log::aborted_transaction> aborted{};  // that a reader of committed records must leave out of them
  // The bytes that the limits would let through, if batches could be cut: counts for min.bytes, as in Kafka. At least
  // what `records` has; more when a limit keeps the next batch out.
  std::int64_t available_bytes = 0;
  duration throttled_for{};         // after that the replication quota lets the replica have more
  broker_id preferred_replica{-1};  // the broker that the client had better read from (KIP-392)
  bool is_deferred = false;         // there are records, but the limits of this read allowed none
  bool is_charged = false;          // to the leader's replication quota
  bool is_doubted = false;          // the replica may have got damaged records: they are checked
  bool can_stream = false;          // the follower can take further records before it has acknowledged these
  bool is_watched = false;          // read to its end, where a cursor of the session waits
  remote_status remote = remote_status::none;
};

struct read_job : read_terms {
  std::vector<read_item> items;
  std::int64_t max_bytes = 0;  // of all items together, except the speculative ones
  std::int64_t speculative_bytes = 0;
  bool allows_oversized_batch = true;  // the first batch is returned even if it exceeds the limits (KIP-74)
  // If the items have fewer bytes together and none fails, or if one needs a worker, all get cursors. 0: never.
  std::int64_t watch_below_bytes = 0;
  unique_function<void(std::unique_ptr<read_job>)> done;
};
using read_job_ptr = std::unique_ptr<read_job>;

// What one reader's cursors on one shard have found during a batch of events.
struct cursor_news {
  std::vector<read_item> rows;
  std::vector<session_slot> due;      // these must be read
  std::int64_t bytes = 0;             // about how much `due` has
  bool is_urgent = false;             // the fetch must read again, whatever its min.bytes
  std::vector<session_slot> changed;  // only their offsets
};

}  // namespace jackdaw::broker
