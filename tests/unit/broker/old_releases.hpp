// Rewrites what a node of a test cluster sends, so that it looks like an old release. Frames have no size.
#pragma once

#include <string_view>
#include <vector>

#include "jackdaw/broker/environment.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/describe_configs.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "jackdaw/raft/wire.hpp"

namespace jackdaw::testing {

inline std::vector<std::byte> old_quorum_message(std::string_view release, bytes_view frame) {
  auto outer = protocol::decode_message<protocol::peer_message>(frame, 0);
  if (!outer) return {frame.begin(), frame.end()};
  outer->protocol_number = 0;
  if (outer->payload.empty() || release != "0.2.0") return protocol::encode_message(*outer, 0);
  auto message = raft::decode_message(outer->payload);
  message->leader_time.reset();
  if (auto* response = std::get_if<raft::append_response>(&message->body)) response->copy = raft::copy_state::unknown;
  const auto payload = raft::encode(*message);
  outer->payload = payload;
  return protocol::encode_message(*outer, 0);
}

template <class Response, class Edit>
std::vector<std::byte> edited_response(bytes_view frame, std::int16_t version, Edit edit) {
  auto response = protocol::decode_response<Response>(frame, version).value();
  edit(response.body);
  const auto encoded = protocol::encode_response_frame(correlation_id{}, response.body, version);
  const auto bytes = bytes_view(encoded.bytes).subspan(sizeof(std::int32_t));
  return {bytes.begin(), bytes.end()};
}

// The response to a release probe.
inline std::vector<std::byte> probe_response_of_0_4_0(broker::peer_lane lane, bytes_view frame) {
  if (lane == broker::peer_lane::console_fetch) {
    return edited_response<protocol::describe_configs_response>(frame, 4, [](auto& response) {
      std::erase_if(response.results.at(0).configs, [](const auto& c) { return c.name.starts_with("jackdaw."); });
    });
  }
  return edited_response<protocol::api_versions_response>(frame, 3, [](auto& response) {
    for (auto& api : response.api_keys) {
      if (api.api_key == std::to_underlying(protocol::api_key::restore_topic)) api.max_version = 0;
    }
  });
}

}  // namespace jackdaw::testing
