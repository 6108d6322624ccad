// The options and the outcome of partition_log::append.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::log {

enum class append_origin : std::uint8_t {
  client,       // exactly one batch, validated as Kafka does; offsets are assigned
  coordinator,  // this broker's own batches (transaction markers): offsets are assigned, control batches allowed
  replication,  // a leader's batches, as they are: behind the log's end, or over the start of an empty log
  raft,         // entries of the metadata log: as for replication
};
constexpr bool keeps_offsets(append_origin o) noexcept {
  return o == append_origin::replication || o == append_origin::raft;
}

struct append_outcome;

// Checks a client's batch that could be stored: it is valid, and its producer's next one.
class batch_guard {
 public:
  // False if the batch must not be stored: `out` says why, unless the guard keeps the reason itself. `plain` has the
  // records uncompressed, if they are at hand.
  virtual bool lets_pass(const protocol::batch_view& batch, const std::optional<bytes_view>& plain,
                         append_outcome& out) = 0;

 protected:
  ~batch_guard() = default;
};

struct append_options {
  leader_epoch epoch;  // stored in the batches, unless they keep theirs
  timestamp_ms now;
  append_origin origin = append_origin::client;
  bool zstd_allowed = true;  // false for Produce before version 7
  // For markers: their epoch is above that of the records that they end (transaction.version 2). A marker that was
  // written before is answered as a duplicate, or refused if the next transaction has begun: it must not end that one.
  bool marker_epoch_rises = false;
  batch_guard* guard = nullptr;  // for client batches that come as bytes; outlives the call
  // Set if the producer can give a sequence number to other records: the result of a retry_check. The batch is then a
  // duplicate only of that one. If there is none, it can repeat the sequences of a remembered batch.
  std::optional<offset> original{};
  // In cluster time (arrivals.hpp). For batches that get their offsets here, it is the present, and is stored only if
  // they are late. For copied batches, it is the time that their source has stored, if any.
  std::optional<timestamp_ms> arrival{};
};

// Named as Kafka's error codes, which the broker maps them to one by one.
enum class append_error : std::uint8_t {
  none,
  corrupt_message,
  invalid_record,     // with record_errors where single records are to blame
  invalid_timestamp,  // with record_errors
  message_too_large,
  record_list_too_large,
  unsupported_for_message_format,
  unsupported_compression_type,
  out_of_order_sequence_number,
  unknown_producer_id,
  invalid_producer_epoch,
  invalid_txn_state,
  transaction_coordinator_fenced,
  kafka_storage_error,  // full, failing or suspect disk: nothing of the batch is in the log
  unexpected_offset,    // replication only: the batches don't continue the log
};
const char* name_of(append_error e) noexcept;

// Which record of the batch (0 is the first) and why.
struct record_error {
  std::int32_t batch_index = 0;
  std::string message;
};

struct append_outcome {
  append_error error = append_error::none;
  // With kafka_storage_error: no_space, io, or busy.
  errc storage = errc::io;
  // A duplicate of one of the producer's last five batches: nothing was written, the offsets are those of the first
  // append, and Kafka answers with success.
  bool duplicate = false;
  offset base_offset = no_offset;
  offset last_offset = no_offset;
  timestamp_ms log_append_time{-1};  // -1 with CreateTime
  offset log_start_offset = no_offset;
  std::int32_t records = 0;
  std::string message;
  std::vector<record_error> record_errors;
  // With message_too_large: not all records were checked. A batch_check does that, on a thread that may take long.
  bool unpacks_to_much = false;

  bool ok() const noexcept { return error == append_error::none; }
};

// Batches that may be appended once offsets are assigned: the caller's bytes, or a recompressed copy in the scratch.
struct valid_batches {
  mutable_bytes bytes;
  std::int32_t batches = 0;
  std::int64_t records = 0;
  std::optional<bytes_view> plain{};  // the records uncompressed, until the scratch is used again
};

// Buffers and codec tables that appends need for compressed batches: one per shard, handed to each append.
struct append_scratch {
  protocol::record_reader reader;
  protocol::decompressor unpack;
  protocol::compressor pack;
  buffer plain;                   // records unpacked to be looked at
  std::vector<std::byte> packed;  // a batch packed again
};

}  // namespace jackdaw::log
