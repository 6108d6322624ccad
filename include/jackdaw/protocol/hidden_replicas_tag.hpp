// Jackdaw's tagged field in DescribeCluster. It is empty in the request. In the response, it has the IDs (int32) of the
// brokers that hold replicas of topics which the caller may not describe. It requires DESCRIBE on the cluster.
#pragma once

#include <cstdint>

namespace jackdaw::protocol {

inline constexpr std::uint32_t hidden_replicas_tag = 10'002;

}  // namespace jackdaw::protocol
