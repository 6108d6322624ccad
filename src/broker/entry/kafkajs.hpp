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

// Older Java and sarama have that handshake too, so a workaround that is unsafe for them needs more evidence. KafkaJS
// uses the versions of its first request on all its connections. That request is offered FindCoordinator v1, which has
// the format of v2. Other clients use v2 whenever they use EndTxn v1.
inline constexpr std::int16_t kafkajs_find_coordinator_version = 1;

// Java numbers its requests across connections, and its first connection is only for bootstrapping.
inline bool may_be_first_kafkajs_request(const request& api_versions) {
  return api_versions.version() == 2 && api_versions.correlation() == correlation_id{0};
}

// KafkaJS looks up the coordinator at a random broker before each of these requests, and retries neither. After a
// failed EndTxn, it sends nothing more in that epoch, so a late one cannot complete a later transaction.
inline bool is_never_retried(const request& r) {
  const auto key = r.api().key;
  return (key == protocol::api_key::end_txn || key == protocol::api_key::add_offsets_to_txn) && r.version() == 1 &&
         r.came_directly() && has_kafkajs_handshake(r) &&
         r.client()->find_coordinator_version == kafkajs_find_coordinator_version;
}

}  // namespace jackdaw::broker
