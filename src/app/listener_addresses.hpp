// The addresses on which a server listens, and those that it tells clients and other nodes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/net/server.hpp"

namespace jackdaw::app {

// For people: "PLAINTEXT://localhost:9092, SECURE://:9093".
std::string listener_list(const std::vector<listener_config>& listeners);
// The URL of a listener for HTTP: "https://localhost:9644".
std::string url_of(const listener_config& l);
// Whether only this machine can reach the host, judged by its name.
bool is_loopback(std::string_view host) noexcept;
// Replaces port 0 by the port that the system picked.
std::vector<listener_config> with_bound_ports(const broker_config& config, std::vector<listener_config> listeners,
                                              const net::server& server);
// Listeners on all interfaces get this machine's name as their host.
std::vector<listener_config> with_host_names(std::vector<listener_config> listeners);
// The address at which other nodes reach this one for the quorum: that of the voter in the settings, else its listener
// for controllers, or that for brokers if it is no controller. Hosts and ports in both lists are filled in already.
endpoint_config quorum_endpoint_of(const broker_config& config, const std::vector<listener_config>& controllers,
                                   const std::vector<listener_config>& advertised);

}  // namespace jackdaw::app
