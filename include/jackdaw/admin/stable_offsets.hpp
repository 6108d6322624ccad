// A read_committed consumer stops at the last stable offset. These operations tell whether it thereby misses records.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "jackdaw/admin/offsets.hpp"

namespace jackdaw::admin {

// Like list_offsets with latest_offset, which returns the high watermarks.
offsets_by_topic last_stable_offsets(net::client& client, const partitions_by_topic& partitions);

// Waits until the last stable offsets have reached the current high watermarks, or `until` if that is lower.
// Transactions that begin later do not matter, so this also succeeds on a topic that always has an open one.
// False once `keeps_waiting` is, or if a partition is unavailable. Empty `partitions` means all.
bool await_open_transactions(net::client& client, const std::string& topic, std::vector<partition_id> partitions,
                             std::optional<offset> until, const std::function<bool()>& keeps_waiting);

}  // namespace jackdaw::admin
