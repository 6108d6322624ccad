#include "http_listeners.hpp"

#include <unistd.h>

#include <array>
#include <memory>
#include <utility>

#include "jackdaw/base/config_lookup.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {
result<std::vector<http::listener_options>> open_http_listeners(const broker_config& config,
                                                                const std::vector<listener_config>& listeners,
                                                                std::vector<keys_in_use>& shown) {
  const auto names = setting<config_list>(config, "jackdaw.http.host.names");
  for (const auto& name : names) {
    if (name.find_first_of("/*") != std::string::npos)
      return fail(errc::invalid_argument,
                  "Invalid value \"" + name +
                      "\" for jackdaw.http.host.names: expected full host names, such as schemas.example.com");
  }
  std::vector<http::listener_options> all;
  std::shared_ptr<const net::tls_context> tls;  // one for all listeners: they share a name, and so the settings
  for (const auto& l : listeners) {
    auto& made = all.emplace_back();
    made.name = url_of(l);
    made.host = l.host;
    made.port = l.port;
    made.own_hosts = names;
    if (!has_tls(l.security)) continue;
    if (!tls) {
      auto keys = open_keys(config, l, false);
      if (!keys) return keys.error();
      tls = keys->context;
      shown.push_back(std::move(*keys));
    }
    made.tls = tls;
  }
  return all;
}

std::vector<http::listener_options> with_node_names(std::vector<http::listener_options> listeners,
                                                    const std::vector<listener_config>& advertised,
                                                    const endpoint_config& quorum_endpoint) {
  std::vector<std::string> names{quorum_endpoint.host};
  std::array<char, 256> machine{};
  if (::gethostname(machine.data(), machine.size() - 1) == 0) names.emplace_back(machine.data());
  for (const auto& l : advertised) names.push_back(l.host);
  for (const auto& l : listeners) names.push_back(l.host);
  std::erase_if(names, [](const auto& name) { return name.empty() || name.find(':') != std::string::npos; });
  for (auto& l : listeners) l.node_names = names;
  return listeners;
}

}  // namespace jackdaw::app
