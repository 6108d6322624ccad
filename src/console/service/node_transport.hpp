// The console's transport: sends a client's requests through this node, with the permissions of one caller.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>

#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/delegated_request.hpp"
#include "jackdaw/net/client.hpp"

namespace jackdaw::broker {
class node;
class node_host;
}  // namespace jackdaw::broker

namespace jackdaw::console {

struct node_transport_options {
  broker::outside_caller caller;
  // Rejects requests that change anything, and creates no topic.
  bool is_read_only = true;
  std::chrono::steady_clock::time_point deadline;
  // Outlives the client. Any thread may set it; a waiting request fails within 50 ms.
  const std::atomic<bool>* stop = nullptr;
  // Called on the client's thread with the size of each response other than Fetch. False fails the request.
  unique_function<bool(std::size_t bytes)> charge = {};
  // Outlives the client. Counts the changes that may have reached a broker.
  std::size_t* sent_changes = nullptr;
  // For reads from another broker. Allows for a new connection with TLS and SCRAM at 300 ms per round trip.
  std::chrono::milliseconds remote_timeout{3000};
};

// For one thread that is not a shard's. The client must be destroyed before the node stops.
net::client make_node_client(broker::node& node, broker::node_host& host, node_transport_options options);

// The same with a function in place of the node. It passes the request to shard::ask; any thread may call the sink.
using delegate_function = unique_function<void(broker::delegated_request, broker::delegated_sink)>;
net::client make_node_client(broker_id self, delegate_function delegate, node_transport_options options);

}  // namespace jackdaw::console
