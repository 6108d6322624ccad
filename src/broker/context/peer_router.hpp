// Sends a shard's encoded requests; calls.hpp is the typed interface. With more than two shards, the forward and relay
// lanes use shard 0's connections, so the number of connections between two nodes doesn't depend on the shard count.
// The other lanes carry records, which must not pass through shard 0.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "jackdaw/broker/environment.hpp"

namespace jackdaw::broker {

// The client ID of the relay lane. It allows the peer to respond out of order, so a slow request delays no other.
inline constexpr std::string_view relay_client_id = "jackdaw-relay";

// One per shard, used on its thread.
class peer_router {
 public:
  // `control_env`: shard 0's environment. It is used only on that shard.
  peer_router(shard_id self, std::uint32_t shards, environment& env, environment& control_env);

  // As environment::call_peer. One shard's requests are sent in order.
  void call(const peer_address& to, peer_lane lane, std::vector<std::byte> frame, environment::answer_function done);
  // Fails the requests that wait for shard 0, which may outlive this shard. Later requests use this shard's
  // environment.
  void close();
  // Destroys their callbacks without calling them.
  void abandon();

 private:
  void complete(std::uint64_t id, result<std::shared_ptr<buffer>> response);

  shard_id self_;
  environment& env_;
  environment& control_env_;
  bool is_direct_;
  std::uint64_t last_id_ = 0;
  // The callbacks stay here, because only this shard may destroy them.
  std::map<std::uint64_t, environment::answer_function> pending_;
};

}  // namespace jackdaw::broker
