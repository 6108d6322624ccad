#include "http_listeners.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/outlets.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {
namespace {

// The Kafka listeners' own contexts, so that reloads and dynamic updates apply to HTTP at the same moment.
std::vector<http::truststore> truststores_of(const http_access& access, const keys_in_use& own,
                                             const std::vector<keys_in_use>& opened) {
  std::vector<http::truststore> stores;
  const auto add = [&](const std::string& name, const keys_in_use& keys) {
    const auto is_in = [&name](const auto& listeners) { return std::ranges::count(listeners, name) != 0; };
    const bool is_trusted = is_in(access.trusted_listeners);
    if (!is_trusted && !is_in(access.certificate_listeners) && !is_in(access.fallback_listeners)) return;
    stores.push_back({name, keys.context, is_trusted && (name != own_truststore || !keys.made_of.trust.bytes.empty())});
  };
  add(std::string(own_truststore), own);
  for (const auto& keys : opened) {
    if (!keys.is_for_peers) add(keys.listener.name, keys);
  }
  if (!stores.empty() && std::ranges::none_of(stores, &http::truststore::admits)) {
    net::server_log().warn(
        "No truststore for HTTPS client certificates (listener={}): all certificates are rejected. Set "
        "ssl.truststore.location, or set {}ssl.client.auth=none",
        own.listener.name, listener_prefix(own.listener.name));
  }
  return stores;
}

}  // namespace

result<std::vector<http::listener_options>> open_http_listeners(const broker_config& config,
                                                                const std::vector<listener_config>& listeners,
                                                                const http_access& access,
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
  std::vector<http::truststore> truststores;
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
      truststores = truststores_of(access, *keys, shown);
      shown.push_back(std::move(*keys));
    }
    made.tls = tls;
    made.truststores = truststores;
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

void audit_denials(std::vector<http::listener_options>& listeners, const std::shared_ptr<audit::sink>& out) {
  if (!out) return;
  for (auto& l : listeners) {
    l.on_denial = [out, name = l.name](const http::denial& denied) {
      audit::record entry{.time = net::system_now().wall,
                          .who = broker::audit_actor_of(denied.peer_address, audit::access_path::http, name),
                          .operation = "HttpRequest",
                          .result = audit::outcome::denied,
                          .error = denied.reason};
      if (!denied.untrusted_subject.empty()) {
        entry.kind = audit::record_kind::authentication;
        entry.operation = "Authenticate";
        entry.who.principal = denied.untrusted_subject;
        entry.who.mechanism = "mTLS";
      }
      out->submit(std::move(entry));
    };
  }
}

}  // namespace jackdaw::app
