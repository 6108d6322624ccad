// A task's request to the node at a known address. entry/broker_calls.hpp finds a broker by its id.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "context/waits.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/frames.hpp"

namespace jackdaw::broker {

using peer_response = result<std::shared_ptr<buffer>>;

// As peer_router::call.
inline task<peer_response> call_peer(shard_context& shard, peer_address to, peer_lane lane,
                                     std::vector<std::byte> frame) {
  co_return co_await wait_for<peer_response>(
      [&](resumer<peer_response> done) { shard.peers.call(to, lane, std::move(frame), std::move(done)); });
}

// For requests that this node makes up itself, so that they can always be encoded.
template <class Request>
std::vector<std::byte> own_request_frame(std::int16_t version, const Request& message) {
  protocol::request_header header;
  header.api_version = version;
  auto frame = protocol::encode_request_frame(std::move(header), message);
  JD_ASSERT(frame, to_string(frame.error()));
  return std::move(*frame);
}

}  // namespace jackdaw::broker
