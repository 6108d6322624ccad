// The listeners of `jackdaw dev --listener`, and the broker settings for them. No I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "plan.hpp"

namespace jackdaw::cli::dev {

// Throws a failure that names the invalid argument. Ports that the system is to choose are 0.
std::vector<listener> parse_listeners(const cluster_options& options, int node_count);

// The additional entries of `listeners` and `advertised.listeners`, each with a leading comma.
std::string bound_listeners(const cluster& c, const node& n, bool all_interfaces);
std::string advertised_listeners(const cluster& c, const node& n);
// Replaces the user's listener.security.protocol.map, which parse_listeners has read.
std::string protocol_map_setting(const cluster& c);

std::string to_property(const listener& l);
std::optional<listener> from_property(std::string_view text);

}  // namespace jackdaw::cli::dev
