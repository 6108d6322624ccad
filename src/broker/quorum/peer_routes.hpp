// Selects the connection for each quorum message. Only the connections that Kafka has are required: a dedicated
// controller sends on the connection that the broker opened. Other controllers do so while their own is not up, for
// example because DNS still returns a peer's previous address.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "context/shard_context.hpp"

namespace jackdaw::broker {

// A connection that a peer opened to this node's controller listener.
struct inbound_connection {
  shard_id shard;
  connection_id id;
  bool is_authenticated = false;
  bool operator==(const inbound_connection& other) const { return shard == other.shard && id == other.id; }
};

// How a quorum message arrived.
struct peer_origin {
  bool is_authenticated = false;
  bool accepts_replies = false;                    // false for forwarded messages
  std::int16_t protocol_number = 0;                // release_check.hpp
  std::optional<inbound_connection> connection{};  // set if messages can be sent back on it
};

// Shard 0's thread only.
class peer_routes {
 public:
  explicit peer_routes(shard_context& control_shard) : shard_(control_shard) {}

  // Called for each message of a process that holds its node ID (node_claims.hpp).
  void learn(const peer_address& from, const peer_origin& origin);
  // Returns the node that has lost its route, if any.
  std::optional<broker_id> on_closed(const inbound_connection& connection);
  std::optional<inbound_connection> route_to(broker_id id) const;
  // Whether this node opens a connection of its own to that address.
  bool connects_to(const peer_address& to) const;

  // `frame` is a peer_message with its size. It may be lost.
  void send(const peer_address& to, std::vector<std::byte> frame);
  void send_on(const inbound_connection& connection, std::vector<std::byte> frame);

 private:
  struct peer {
    std::optional<inbound_connection> route;
    uuid incarnation;  // of the process at the other end of `route`
    time_point heard;  // on `route`
    // Its last message was forwarded, so it may not know this node's address (quorum::ask_everybody).
    bool needs_outbound = false;
  };

  shard_context& shard_;
  std::map<broker_id, peer> peers_;
};

}  // namespace jackdaw::broker
