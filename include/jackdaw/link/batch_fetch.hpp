// A Fetch request outside the fetch session, with which a link reads the batches at given offsets.
#pragma once

#include <cstdint>
#include <string_view>

#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::link {

struct batch_position {
  std::string_view topic;
  uuid topic_id;
  partition_id partition;
  leader_epoch current_epoch;
  offset at;
};

// `position_of` returns the batch_position of one of `items`. The request has views into the topic names, and the
// broker responds without waiting for new records.
template <class Items, class PositionOf>
protocol::fetch_request batch_fetch_request(const Items& items, const PositionOf& position_of, std::int32_t max_bytes,
                                            std::int32_t partition_max_bytes) {
  protocol::fetch_request request;
  request.max_wait_ms = request.min_bytes = 0;
  request.max_bytes = max_bytes;
  for (const auto& item : items) {
    const batch_position position = position_of(item);
    if (request.topics.empty() || request.topics.back().topic != position.topic) {
      request.topics.emplace_back().topic = position.topic;
      request.topics.back().topic_id = position.topic_id;
    }
    auto& entry = request.topics.back().partitions.emplace_back();
    entry.partition = position.partition;
    entry.current_leader_epoch = position.current_epoch;
    entry.fetch_offset = position.at;
    entry.partition_max_bytes = partition_max_bytes;
  }
  return request;
}

}  // namespace jackdaw::link
