#include "console_host.hpp"

#include <utility>

#include "jackdaw/net/log.hpp"
#include "listener_addresses.hpp"
#include "oidc_sign_in.hpp"

namespace jackdaw::app {
namespace {

std::vector<http::listener_options> with_public_host(std::vector<http::listener_options> listeners,
                                                     const std::optional<console::public_url>& url) {
  if (!url) return listeners;
  for (auto& listener : listeners) listener.own_hosts.push_back(url->origin.substr(url->origin.find("://") + 3));
  return listeners;
}

}  // namespace

console_host::console_host(std::vector<http::listener_options> listeners, broker::node& node, broker::node_host& host,
                           const http_rules& rules, console_settings settings)
    : config_(node.info().config),
      settings_(std::move(settings)),
      users_(node, host, rules, settings_.oidc ? settings_.oidc->fingerprint() : std::string()),
      oidc_(settings_.oidc ? std::make_unique<oidc_sign_in>(*settings_.oidc, *settings_.url, node, host, users_)
                           : nullptr),
      service_(with_public_host(std::move(listeners), settings_.url), node, host, users_, oidc_.get()) {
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
  if (settings_.oidc) {
    net::server_log().info("Single sign-on is enabled for the console (issuer={} redirect_uri={})",
                           settings_.oidc->client.issuer, settings_.oidc->client.redirect_uri);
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
