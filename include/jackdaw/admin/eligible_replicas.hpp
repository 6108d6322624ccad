// DescribeTopicPartitions, page by page, for what Metadata doesn't tell.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "jackdaw/admin/broker_ids.hpp"
#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

// The replicas that could lead without loss though they aren't in sync (KIP-966).
struct eligible_replicas {
  broker_ids eligible;
  broker_ids last_known;
};
using eligible_by_partition = std::map<std::pair<std::string, partition_id>, eligible_replicas>;

inline constexpr std::int32_t partitions_per_response = 2000;

// Empty where the broker is too old for DescribeTopicPartitions.
eligible_by_partition describe_eligible(net::client& client, const std::vector<std::string>& topics,
                                        std::int32_t page_size = partitions_per_response);

}  // namespace jackdaw::admin
