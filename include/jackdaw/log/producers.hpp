// Descriptions of the producers that wrote to a partition.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::log {

// One producer as DescribeProducers shows it.
struct producer_description {
  producer_id id;
  producer_epoch epoch;
  std::int32_t last_sequence = -1;
  timestamp_ms last_timestamp{-1};
  std::int32_t coordinator_epoch = -1;
  offset transaction_start = no_offset;  // -1: no transaction is open
};

// All producers in the content of a .snapshot file, expired or not. errc::corrupt.
result<std::vector<producer_description>> describe_snapshot(bytes_view snapshot);
// The snapshot of a log for which all these producers are foreign (log_config.hpp). errc::corrupt.
result<std::vector<std::byte>> as_foreign_snapshot(bytes_view snapshot);

// How far a producer is with its transactions in a partition.
struct transaction_progress {
  bool is_known = false;               // the producer has written to the partition, and hasn't expired
  bool is_open = false;                // a transaction is open in that epoch: the coordinator needn't verify it
  std::int32_t next_sequence = 0;      // of a known producer in that epoch; -1 if the epoch is fenced
  std::optional<offset> aborted_at{};  // of its last batch in that epoch, if that may have been aborted
};

// A transaction that was aborted, as a read_committed reader must know it and as .txnindex stores it.
struct aborted_transaction {
  producer_id id;
  offset first_offset;
  offset last_offset;         // that of the abort marker
  offset last_stable_offset;  // when the marker was written
  bool operator==(const aborted_transaction&) const = default;
};

}  // namespace jackdaw::log
