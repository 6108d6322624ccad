// The destinations of call() (context/calls.hpp) that can execute a request on this node. Such a call may complete
// before start_call() returns.
#pragma once

#include "context/calls.hpp"
#include "own_requests.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// This node handles the request as a client's. A request for the active controller therefore waits for one, is
// forwarded in an Envelope, and is answered with the API's own error if there is none.
class to_this_node {
 public:
  // With this broker's permissions.
  to_this_node() noexcept = default;
  // With those of `sender`, which outlives the destination.
  explicit to_this_node(const asker& sender) noexcept : sender_(&sender) {}
  void send(shard_state& shard, outgoing_call out) const;

 private:
  const asker* sender_ = nullptr;
};

// Any broker, including this one; also from a dedicated controller. Shard 0 takes the address from the committed state.
class to_broker {
 public:
  explicit to_broker(broker_id id) noexcept : id_(id) {}
  void send(shard_state& shard, outgoing_call out) const;

 private:
  broker_id id_;
};

// The broker's side of a call from a dedicated controller (quorum/reverse_calls.hpp). `done` gets the response without
// its size, or no bytes if there is none.
void serve_reverse_call(shard_state& control_shard, bytes_view request, unique_function<void(bytes_view frame)> done);

}  // namespace jackdaw::broker
