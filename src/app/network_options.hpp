// The network server's options, derived from the configuration.
#pragma once

#include "jackdaw/net/server.hpp"
#include "secure_listeners.hpp"

namespace jackdaw::app {

// Sets the connection limits from the current settings.
void set_limits(net::admission_options& o, const dynamic_config& config);
std::size_t descriptors_for_connections();
net::server_options network_options(const broker_config& config, std::uint32_t shards, secure_listeners secured);

}  // namespace jackdaw::app
