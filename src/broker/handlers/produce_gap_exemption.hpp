// Selects the batches that the sequence gap rule applies to. KafkaJS can lose records after any retriable error, so it
// is exempt. It reports no software name, and its requests overlap after a timeout, so only its API versions identify
// it.
#pragma once

#include <cstddef>
#include <cstdint>

#include "clients/connection.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "produce_batches.hpp"

namespace jackdaw::broker {

enum class gap_check : std::uint8_t {
  none,
  same_producer,    // if an earlier batch of the producer on this connection is not acknowledged
  after_failure,    // if an earlier request of the connection has failed, or still can
  unordered_relay,  // always, because the earlier batch may never have reached this broker
};

inline bool is_relay(const connection& from) {
  return protocol::is_node_software(from.software_name, from.software_version);
}

inline gap_check gap_check_for(const metadata::image& image, const connection& from, std::int16_t produce_version,
                               std::size_t partitions) {
  constexpr std::int16_t kafkajs_produce_version = 7;
  if (!is_relay(from)) {
    // KafkaJS sends ApiVersions v2, on its first connection only. librdkafka starts each connection with v0 or v3.
    const bool is_exempt = produce_version == kafkajs_produce_version && from.api_versions_version.value_or(2) == 2;
    return is_exempt ? gap_check::none : gap_check::after_failure;
  }
  if (!controller::broker_without_ordered_relay(image)) return gap_check::none;
  if (produce_version > kafkajs_produce_version) return gap_check::unordered_relay;
  // A relay hides the client, and splits its requests by leader. librdkafka sends one partition per request, and
  // KafkaJS sends no later batch before the earlier one is acknowledged.
  return partitions == 1 ? gap_check::same_producer : gap_check::none;
}

// Call once for each batch, in order. Returns whether the batch may follow one that its producer must retry.
inline bool track_gap(pending_retries& retries, gap_check check, bool is_pipelined, const sequenced_batch& batch,
                      time_point now) {
  if (check == gap_check::none || !batch.sequence.is_set()) return false;
  if (check == gap_check::unordered_relay || (check == gap_check::after_failure && is_pipelined)) return true;
  // The next batch can arrive before this one's result, so it is treated as rejected until it is acknowledged.
  if (check == gap_check::same_producer) retries.note_rejected(batch.key, batch.sequence, now);
  return retries.may_overtake(batch.key, batch.sequence, now);
}

}  // namespace jackdaw::broker
