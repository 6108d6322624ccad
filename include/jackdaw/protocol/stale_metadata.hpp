// An extension of DescribeQuorum with which the active controller reports brokers that do not apply the metadata log.
#pragma once

#include <cstdint>

namespace jackdaw::protocol {

// An empty tagged field of the broker's ReplicaState.
inline constexpr std::uint32_t stale_metadata_tag = 10000;

}  // namespace jackdaw::protocol
