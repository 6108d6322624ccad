// Selects the batches that the sequence gap rule applies to. KafkaJS can lose records after any retriable error, so it
// is exempt. It reports no software name, and its requests overlap after a timeout, so only its API versions identify
// it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "clients/connection.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::broker {

enum class gap_check : std::uint8_t {
  none,
  after_failure,    // if an earlier request of the connection has failed, or still can
  unordered_relay,  // always, because the earlier batch may never have reached this broker
};

// Before 0.3.0, a broker can relay a batch although the preceding one has failed.
inline bool all_brokers_relay_in_order(const metadata::image& image) {
  return std::all_of(image.brokers().begin(), image.brokers().end(), [](const auto& registered) {
    return controller::supports(*registered.value, metadata::format_feature, metadata::compact_offsets_level);
  });
}

inline gap_check gap_check_for(const metadata::image& image, const connection* from, std::int16_t produce_version,
                               std::size_t partitions) {
  if (from == nullptr) return gap_check::after_failure;
  const bool may_be_kafkajs = produce_version == 7;
  if (from->software_name == protocol::own_software_name && from->software_version == "node") {
    // A relay hides the client, but librdkafka sends one partition per request.
    const bool is_exempt = (may_be_kafkajs && partitions > 1) || all_brokers_relay_in_order(image);
    return is_exempt ? gap_check::none : gap_check::unordered_relay;
  }
  // KafkaJS sends ApiVersions v2, on its first connection only. librdkafka starts each connection with v0 or v3.
  return may_be_kafkajs && from->api_versions_version.value_or(2) == 2 ? gap_check::none : gap_check::after_failure;
}

}  // namespace jackdaw::broker
