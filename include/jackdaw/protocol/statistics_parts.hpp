// Constants of DescribeStatistics (docs/development/formats/statistics.md).
#pragma once

#include <cstdint>

namespace jackdaw::protocol {

enum class statistics_part : std::int8_t {
  catalog = 0,           // brokers, topics and groups, from any node's replicated state
  usage = 1,             // sizes, rates and lag of the partitions that the broker leads
  group_states = 2,      // from the coordinator
  history = 3,           // the broker's samples
  audit = 4,             // how far back the broker's audit files reach
  controller_audit = 5,  // the same, from the active controller
};

// The time of every sample is a multiple of this.
inline constexpr std::int64_t history_interval_ms = 5'000;
inline constexpr std::int64_t history_length_ms = 3'600'000;

}  // namespace jackdaw::protocol
