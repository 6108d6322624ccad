// Whether a listener is for clients, brokers or controllers (use_of in node_listeners.hpp). The limits of connections,
// the memory budgets and the requests that are answered follow from its use.
#pragma once

#include <cstdint>

namespace jackdaw {

enum class listener_use : std::uint8_t {
  clients,
  // inter.broker.listener.name beside other listeners. Clients may use this listener, too. Its connections have a
  // memory budget of their own, and at max.connections a client's connection is closed for each new one (KIP-402).
  brokers,
  controllers,  // one of controller.listener.names: no limit of connections holds
};

}  // namespace jackdaw
