// Interprets the listener configs that a broker reports. The broker has validated them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/configs.hpp"

namespace jackdaw::admin {

struct reported_listener {
  std::string name;  // in upper case; for an HTTP listener, its scheme
  std::string host;  // empty: all interfaces
  std::string port = {};
};

// The trimmed, non-empty items of a comma-separated list.
std::vector<std::string_view> config_items(std::string_view list);
// Parses a list of NAME://HOST:PORT.
std::vector<reported_listener> parse_reported_listeners(std::string_view list);
// Without controller listeners.
std::vector<reported_listener> advertised_listeners_in(const config_values& configs);
// On a broker that is no controller, these are the dedicated controllers' listeners, and are not in `listeners`.
std::vector<std::string> controller_listeners_in(const config_values& configs);
std::string inter_broker_listener_in(const config_values& configs);
std::string security_protocol_in(const config_values& configs, const std::string& listener);

bool is_loopback_listener_host(std::string_view host);

}  // namespace jackdaw::admin
