// ListOffsets for commands that continue after a topic has failed.
#pragma once

#include "jackdaw/admin/offsets.hpp"

namespace jackdaw::admin {

using topic_failures = std::map<std::string, failure>;

// Like list_offsets, but a partition that fails is omitted, and its topic is added to `failed`. All topics share the
// retries, so the time does not grow with the number of failures.
offsets_by_topic list_available_offsets(net::client& client, const partitions_by_topic& partitions,
                                        std::int64_t timestamp, topic_failures& failed);

}  // namespace jackdaw::admin
