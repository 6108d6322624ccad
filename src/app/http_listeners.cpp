#include "http_listeners.hpp"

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

}  // namespace jackdaw::app
