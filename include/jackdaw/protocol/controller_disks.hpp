// An extension of DescribeQuorum with which the active controller reports its slow or saturated disks. Clients have no
// other way to reach a dedicated controller.
#pragma once

#include <cstdint>

namespace jackdaw::protocol {

// A tagged field of the response: a broker_activity, version 0, that has only `disks`. Absent if all disks are healthy.
inline constexpr std::uint32_t controller_disks_tag = 10000;

}  // namespace jackdaw::protocol
