// Who comes in at a listener. Made once from the settings (use_of in node_listeners.hpp), for the limits of connections
// and memory as for the requests that are answered.
#pragma once

#include <cstdint>

namespace jackdaw {

enum class listener_use : std::uint8_t {
  clients,
  // inter.broker.listener.name beside other listeners. Clients may use it, too; its connections have memory of their
  // own, and at max.connections those of other listeners give way (KIP-402).
  brokers,
  controllers,  // one of controller.listener.names: no limit of connections holds
};

}  // namespace jackdaw
