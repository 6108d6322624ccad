// KafkaJS can lose records after any retriable error, so it is exempt from the sequence gap rule. It reports no
// software name, and its requests overlap after a timeout, so only its API versions identify it.
#pragma once

#include <cstdint>

#include "clients/connection.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::broker {

inline constexpr std::int16_t kafkajs_produce_version = 7;

// KafkaJS sends ApiVersions v2, on its first connection only. librdkafka starts each connection with v0 or v3.
inline bool may_be_kafkajs(const connection& from, std::int16_t produce_version) {
  if (produce_version != kafkajs_produce_version) return false;
  const bool is_relayed = from.software_name == protocol::own_software_name;
  return is_relayed || from.api_versions_version.value_or(2) == 2;
}

// The new leader cannot see the client's connection, and a 0.2.0 broker relays KafkaJS requests unchanged. Other
// clients' requests therefore go as v8, which has the same fields.
inline std::int16_t relay_version(std::int16_t produce_version, bool is_exempt) {
  return produce_version == kafkajs_produce_version && !is_exempt ? std::int16_t{8} : produce_version;
}

}  // namespace jackdaw::broker
