// A partition's settings: those of its topic, and what the broker adds. All partitions of a topic share one.
#pragma once

#include <cstdint>
#include <limits>

#include "jackdaw/base/config_topic.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::log {

using protocol::timestamp_type;

struct log_config : topic_config {
  static constexpr std::int64_t unlimited = std::numeric_limits<std::int64_t>::max();

  std::int64_t producer_id_expiration_ms = 86'400'000;
  bool validates_schemas = false;  // the broker checks clients' records by their schemas before they are stored
  // The topic's metadata::remote_generation. Remote records of an earlier generation are no longer part of the log.
  std::int32_t remote_generation = 0;

  bool operator==(const log_config&) const = default;
};

}  // namespace jackdaw::log
