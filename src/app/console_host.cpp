#include "console_host.hpp"

#include <utility>

#include "jackdaw/net/log.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {

console_host::console_host(std::vector<http::listener_options> listeners, broker::node& node, broker::node_host& host,
                           const http_admission& admission)
    : config_(node.info().config),
      users_(node, host, admission.rules()),
      service_(std::move(listeners), node, host, users_) {
  const auto ports = service_.start();
  for (std::size_t i = 0; i < ports.size(); ++i) {
    if (ports[i]) {
      open_listeners_.emplace_back(config_.console_listeners[i]).port = *ports[i];
    } else {
      net::server_log().warn("Failed to start a console listener: {}", ports[i].error().detail);
    }
  }
}

void console_host::log_urls() const {
  if (users_.is_required() && users_.methods().empty()) {
    net::server_log().warn(
        "No sign-in method for the console: it accepts only the credentials of client listeners. Enable SASL on one, "
        "or, if clients need certificates, use https:// and set listener.name.console.ssl.client.auth=required");
  }
  for (auto listener : open_listeners_) {
    if (!users_.is_required() && !is_loopback(listener.host)) {
      net::server_log().warn(
          "No authentication on the console (listener={}): anyone who can connect can {} all data. Authenticate "
          "clients, or restrict the port to a trusted network",
          url_of(listener), config_.is_console_read_only ? "read" : "read and change");
    }
    if (listener.host.empty() || listener.host == "0.0.0.0" || listener.host == "::") listener.host = "localhost";
    net::server_log().info("Console: {}/{}", url_of(listener), config_.is_console_read_only ? " (read-only)" : "");
  }
}

}  // namespace jackdaw::app
