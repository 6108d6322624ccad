// Events and queries as bytes (docs/development/formats/events.md).
#pragma once

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/events/query.hpp"

namespace jackdaw::events {

// The tagged field of DescribeCluster that carries a query, and the events in the response.
inline constexpr std::uint32_t describe_cluster_tag = 10001;

std::vector<std::byte> encode(const event_list& list);
// Skips the event types of later releases.
result<event_list> decode_events(bytes_view bytes);

std::vector<std::byte> encode(const query& q);
result<query> decode_query(bytes_view bytes);

}  // namespace jackdaw::events
