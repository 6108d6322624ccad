// A partition's settings: those of its topic, and what the broker adds. All partitions of a topic share one.
#pragma once

#include <cstdint>
#include <limits>

#include "jackdaw/base/config_topic.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::log {

using protocol::timestamp_type;

// Which batches of a mirror or a restored topic have producer IDs that this cluster may also have issued. The log
// tracks only their transactions, so that a local producer with the same ID is neither deduplicated nor fenced.
struct foreign_producers {
  leader_epoch below_epoch{INT32_MIN};  // batches with a lower leader epoch were mirrored
  producer_id distinct_first{0};        // this cluster never issues the IDs in this range
  producer_id distinct_end{0};

  constexpr bool contains(leader_epoch epoch, producer_id id) const noexcept {
    return epoch < below_epoch && (id < distinct_first || id >= distinct_end);
  }
  bool operator==(const foreign_producers&) const = default;
};

struct log_config : topic_config {
  static constexpr std::int64_t unlimited = std::numeric_limits<std::int64_t>::max();

  std::int64_t producer_id_expiration_ms = 86'400'000;
  bool validates_schemas = false;  // the broker checks clients' records by their schemas before they are stored
  // The topic's metadata::remote_generation. Remote records of an earlier generation are no longer part of the log.
  std::int32_t remote_generation = 0;
  foreign_producers foreign{};
  bool is_mirror = false;  // until the topic is promoted

  bool operator==(const log_config&) const = default;
};

}  // namespace jackdaw::log
