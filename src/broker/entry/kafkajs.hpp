// Recognizes KafkaJS, whose bugs the broker works around: they lose records, expose aborted ones or block a producer.
#pragma once

#include "request.hpp"

namespace jackdaw::broker {

// KafkaJS reports no software name, so only its API versions identify it: it sends ApiVersions v2, and only on its
// first connection. librdkafka starts each connection with v0 or v3.
inline bool has_kafkajs_handshake(const request& r) {
  const auto* from = r.client();
  return from != nullptr && from->api_versions_version.value_or(2) == 2;
}

// KafkaJS looks up the coordinator before each of these requests, and retries neither, so the broker retries for it.
// Some older clients match too. That is harmless, because the fence needs more evidence (controller/request_fence.hpp).
inline bool needs_broker_retries(const request& r) {
  const auto key = r.api().key;
  return (key == protocol::api_key::end_txn || key == protocol::api_key::add_offsets_to_txn) && r.version() == 1 &&
         has_kafkajs_handshake(r);
}

// Gives the fence that evidence. AddPartitionsToTxn v0 has the format of v1, the highest that KafkaJS supports.
inline bool is_offered_only_v0(protocol::api_key key, std::int16_t api_versions_version) {
  return key == protocol::api_key::add_partitions_to_txn && api_versions_version == 2;
}

}  // namespace jackdaw::broker
