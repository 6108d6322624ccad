// What time will do to a partition's log, told in words.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/log_outlook.hpp"

namespace jackdaw::admin {

// "3 d 4 h", "7 min 5 s", "870 ms": at most two units.
std::string format_long_duration(std::int64_t ms);
// Several lines: how large the log is, what is deleted when, what is compacted when, and what holds either back.
std::string tell(std::string_view partition, const protocol::log_outlook& o, bool is_mirror = false);

// The same without the first line.
std::vector<std::string> retention_sentences(const protocol::log_outlook& o, bool is_mirror = false);
double dirty_ratio(const protocol::log_outlook& o);

// Throws if the partition does not exist or is offline.
broker_id find_leader(net::client& client, const std::string& topic, partition_id partition);
// False for a promoted mirror. Nothing if the request for the cluster's links fails.
std::optional<bool> is_read_only_mirror(net::client& client, const std::string& topic);
// Of one replica. The client must know the broker.
net::answer<protocol::log_outlook> read_log_outlook(net::client& client, const std::string& topic,
                                                    partition_id partition, broker_id broker);

}  // namespace jackdaw::admin
