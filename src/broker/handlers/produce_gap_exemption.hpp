// Selects the batches that the sequence gap rule applies to. KafkaJS can lose records after any retriable error, so it
// is exempt. It reports no software name, and its requests overlap after a timeout, so only its API versions identify
// it.
#pragma once

#include <cstddef>
#include <cstdint>

#include "clients/connection.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "produce_batches.hpp"

namespace jackdaw::broker {

// The earlier batches whose failure could have left a gap.
enum class gap_scope : std::uint8_t { none, same_producer, whole_connection };

inline bool is_relay(const connection& from) { return from.software_name == protocol::own_software_name; }

inline gap_scope gap_scope_of(const connection& from, std::int16_t produce_version, std::size_t partitions) {
  constexpr std::int16_t kafkajs_produce_version = 7;
  if (produce_version != kafkajs_produce_version) return gap_scope::whole_connection;
  // A 0.2.0 broker pipelines the batches that it relays, and hides their client. librdkafka sends one partition per
  // request, and KafkaJS never sends a later batch before the earlier one is acknowledged.
  if (is_relay(from)) return partitions == 1 ? gap_scope::same_producer : gap_scope::none;
  // KafkaJS sends ApiVersions v2, on its first connection only. librdkafka starts each connection with v0 or v3.
  return from.api_versions_version.value_or(2) == 2 ? gap_scope::none : gap_scope::whole_connection;
}

// Call once for each batch, in order. Returns whether the batch may follow one that its producer must retry.
inline bool track_gap(pending_retries& retries, gap_scope scope, bool is_pipelined, const sequenced_batch& batch,
                      time_point now) {
  if (scope == gap_scope::none || !batch.sequence.is_set()) return false;
  if (scope == gap_scope::whole_connection) return is_pipelined || retries.may_overtake(batch.key, batch.sequence, now);
  // The next batch can arrive before this one's result, so it is treated as rejected until it is acknowledged.
  retries.note_rejected(batch.key, batch.sequence, now);
  return retries.may_overtake(batch.key, batch.sequence, now);
}

}  // namespace jackdaw::broker
