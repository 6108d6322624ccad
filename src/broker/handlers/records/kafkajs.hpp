// Recognizes KafkaJS, for which Produce and Fetch work around bugs that lose records or expose aborted ones.
#pragma once

#include "entry/request.hpp"

namespace jackdaw::broker {

// KafkaJS reports no software name, so only its API versions identify it: it sends ApiVersions v2, and only on its
// first connection. librdkafka starts each connection with v0 or v3.
inline bool has_kafkajs_handshake(const request& r) {
  const auto* from = r.client();
  return from != nullptr && from->api_versions_version.value_or(2) == 2;
}

}  // namespace jackdaw::broker
