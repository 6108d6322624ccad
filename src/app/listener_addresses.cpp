#include "listener_addresses.hpp"

#include <fmt/format.h>

#include "jackdaw/base/advertised_controller.hpp"
#include "jackdaw/net/host_name.hpp"

namespace jackdaw::app {

namespace {

// "localhost:9092", "[::1]:9092", ":9092"
std::string place_of(const listener_config& l) {
  const bool is_v6 = l.host.find(':') != std::string::npos;
  return fmt::format("{}{}{}:{}", is_v6 ? "[" : "", l.host, is_v6 ? "]" : "", l.port);
}

}  // namespace

std::string listener_list(const std::vector<listener_config>& listeners) {
  std::string out;
  for (const auto& l : listeners) out += fmt::format("{}{}://{}", out.empty() ? "" : ", ", l.name, place_of(l));
  return out;
}

std::string url_of(const listener_config& l) {
  return fmt::format("{}://{}", has_tls(l.security) ? "https" : "http", place_of(l));
}

bool is_loopback(std::string_view host) noexcept {
  return host == "localhost" || host == "::1" || host == "[::1]" || host.starts_with("127.");
}

std::vector<listener_config> with_bound_ports(const broker_config& config, std::vector<listener_config> listeners,
                                              const net::server& server) {
  const auto all = all_listeners(config);
  for (auto& l : listeners) {
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i].name == l.name && l.port == 0) l.port = server.bound_port(i);
    }
  }
  return listeners;
}

std::vector<listener_config> with_host_names(std::vector<listener_config> listeners) {
  for (auto& l : listeners) {
    if (l.host.empty()) l.host = net::canonical_host_name();
  }
  return listeners;
}

endpoint_config quorum_endpoint_of(const broker_config& config, const std::vector<listener_config>& controllers,
                                   const std::vector<listener_config>& advertised) {
  for (const auto& v : config.controller_quorum_voters) {
    if (v.id == config.node_id && config.is_controller) return {v.host, v.port};
  }
  if (auto address = advertised_controller(config)) return std::move(*address);
  if (!controllers.empty()) return {controllers.front().host, controllers.front().port};
  for (const auto& l : advertised) {
    if (l.name == config.inter_broker_listener) return {l.host, l.port};
  }
  return {};
}

}  // namespace jackdaw::app
