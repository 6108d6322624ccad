// What brokers and tools share about client usage (docs/development/formats/activity.md).
#pragma once

#include <cstdint>

namespace jackdaw::protocol {

// In DescribeCluster: usage_query in the request, and broker_usage in the response.
inline constexpr std::uint32_t usage_tag = 10010;

// Clients are ranked by load: their bytes, plus this many for each request, so that a flood of small requests ranks
// high too.
inline constexpr std::uint64_t load_per_request = 1024;

}  // namespace jackdaw::protocol
