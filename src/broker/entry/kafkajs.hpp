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

// Older Java, sarama and franz-go can have that handshake too, so a workaround that is unsafe for them needs the client
// ID, which is "kafkajs" by default.
inline bool is_named_kafkajs(const request& r) { return has_kafkajs_handshake(r) && r.client_id().contains("kafkajs"); }

// KafkaJS looks up the coordinator before each of these requests, and retries neither. After a failed EndTxn, it sends
// nothing more in that epoch, so a late one cannot complete a later transaction.
inline bool is_never_retried(const request& r) {
  const auto key = r.api().key;
  return (key == protocol::api_key::end_txn || key == protocol::api_key::add_offsets_to_txn) && r.version() == 1 &&
         is_named_kafkajs(r);
}

// With another client ID, the fence can reject KafkaJS's EndTxn after its coordinator has moved. FindCoordinator and
// Metadata therefore keep listing an excluded broker.
inline bool needs_stable_coordinator(const request& r) {
  const auto kafkajs_version = r.api().key == protocol::api_key::metadata ? 6 : 2;
  return r.version() == kafkajs_version && has_kafkajs_handshake(r) && !is_named_kafkajs(r);
}

}  // namespace jackdaw::broker
