// Requests of transactional producers, and the answers, independent of the wire format and its versions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/coordinator/group_messages.hpp"
#include "jackdaw/metadata/transaction_records.hpp"

namespace jackdaw::coordinator {

// What a request claims: that its sender is this producer of the transactional id.
struct producer_claim {
  std::string transactional_id;
  jackdaw::producer_id id;
  jackdaw::producer_epoch epoch;
};

// The transaction.version (KIP-890) from which on a producer's epoch rises with every end, and partition leaders and
// the group coordinator add partitions and groups to a transaction themselves, not the producer.
inline constexpr std::int16_t epoch_per_transaction = 2;

// Whether the end of the transaction has raised its producer's epoch.
inline bool has_raised_epoch(const metadata::transaction_stored& t) noexcept {
  return t.previous_id == t.producer_id && t.previous_epoch.value() + 1 == t.producer_epoch.value();
}

struct init_producer_request {
  // The id and epoch that the producer has, if it goes on after an error (KIP-360); -1: it begins.
  producer_claim claim;
  std::int32_t timeout_ms = 0;
  jackdaw::producer_id new_id;  // an unused id, taken if the producer needs one
};

struct end_request {
  producer_claim claim;
  bool commit = false;
  std::int16_t version = 0;     // transaction.version that the request speaks
  jackdaw::producer_id new_id;  // as above; needed only where has_last_epoch(claim.epoch)
};

// Whether the transaction's end is decided, and its markers are being written.
constexpr bool is_prepared(metadata::transaction_state s) noexcept {
  return s == metadata::transaction_state::prepare_commit || s == metadata::transaction_state::prepare_abort;
}

// The markers of a prepared transaction are written, and the next one may begin.
void complete(metadata::transaction_stored& t, timestamp_ms now);

// A transaction that began in Kafka lists partitions of __consumer_offsets in place of groups. They get no markers.
inline bool is_offsets_partition(const metadata::transaction_partition& p) noexcept {
  return p.topic == "__consumer_offsets";
}

// Whether a producer that ends a transaction with this epoch gets a new id: the next epoch is the last one, which only
// markers may use.
constexpr bool has_last_epoch(producer_epoch epoch) noexcept { return epoch.value() >= INT16_MAX - 1; }

// Whether this is the producer's epoch. No producer has the last epoch: only markers do.
inline bool has_epoch(const metadata::transaction_stored& t, producer_epoch epoch) noexcept {
  return t.producer_epoch == epoch && epoch.value() < INT16_MAX;
}

struct pending_offsets_request {
  producer_claim claim;
  std::int16_t version = 0;
  std::string group;
  std::string member_id;
  std::optional<std::string> instance_id;
  std::int32_t generation = -1;
  std::vector<metadata::committed_offset> offsets;  // the time is filled in here
};

// The id and epoch that the producer has from now on.
struct producer_answer {
  protocol::error_code error = protocol::error_code::none;
  jackdaw::producer_id id{};
  jackdaw::producer_epoch epoch{};
};

// An order to write the decided end of a transaction to each of its partitions, at least once, and then to call
// transaction_requests::markers_written.
struct marker_order {
  std::string transactional_id;
  jackdaw::producer_id id;
  jackdaw::producer_epoch epoch;
  std::int16_t version = 0;
  bool commit = false;
  std::vector<metadata::transaction_partition> partitions;  // never none
  // The timestamp of markers that keep the epoch. Nothing else distinguishes those of consecutive transactions.
  timestamp_ms decided_at{-1};
};

struct transaction_settings {
  std::int32_t timeout_max_ms = 900'000;
  std::int64_t id_expiration_ms = 7LL * 24 * 3600 * 1000;
  std::int64_t expiry_interval_ms = 3'600'000;  // between two looks for ids that have expired
};

}  // namespace jackdaw::coordinator
