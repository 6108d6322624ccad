// Findings about advertised ports and replication throttles. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/node_health.hpp"
#include "jackdaw/admin/replication_throttle.hpp"

namespace jackdaw::admin {

// A listener whose advertised port is not its own: a port mapping, or a mistake.
struct mapped_listener {
  std::string name;
  std::string advertised;  // HOST:PORT
  std::string port;        // on which it listens
};

// The keys that mapped_listeners_in() reads.
std::vector<std::string_view> listener_config_keys();
// With `has_peers`, omits the inter-broker listener unless it is the only one, because other brokers test its address.
std::vector<mapped_listener> mapped_listeners_in(const config_values& configs, bool has_peers);
// For a mapping that no client has used yet. It can be correct, so this is a hint.
node_problem advertised_port_differs(broker_id broker, const mapped_listener& listener);

// For a throttle that no reassignment uses. It can be intentional, so this is a hint.
node_problem replication_throttled(const throttle& found);

}  // namespace jackdaw::admin
