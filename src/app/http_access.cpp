#include "http_access.hpp"

#include <algorithm>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/node_listeners.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {
namespace {

// As in Kafka, the unprefixed setting does not apply to SASL_SSL listeners.
std::string effective_client_auth(const broker_config& config, const listener_config& l) {
  if (!has_tls(l.security) || (has_sasl(l.security) && !has_own_setting(config, l, "ssl.client.auth"))) return "none";
  return value_of_listener(config, l.name, "ssl.client.auth").text();
}

bool authenticates_clients(const broker_config& config, const listener_config& l) {
  return has_sasl(l.security) || effective_client_auth(config, l) != "none";
}

// One authenticating listener suffices, because the others may be behind a firewall.
bool do_listeners_need_sign_in(const broker_config& config, const std::vector<listener_config>& endpoint) {
  const auto is_remote = [](const listener_config& l) { return !is_loopback(l.host); };
  const bool is_endpoint_remote = std::ranges::any_of(endpoint, is_remote);
  bool has_inter_broker_mtls = false;
  bool has_equally_open_listener = false;
  for (const auto& l : config.listeners) {
    const bool has_mtls = effective_client_auth(config, l) == "required";
    if (has_sasl(l.security) || (has_mtls && l.name != config.inter_broker_listener)) return true;
    has_inter_broker_mtls |= has_mtls;
    has_equally_open_listener |= !has_mtls && (is_remote(l) || !is_endpoint_remote);
  }
  return config.is_authorization_enforced || (has_inter_broker_mtls && !has_equally_open_listener);
}

// The inter-broker listener is a client listener only if clients can authenticate nowhere else.
// A dedicated controller has only its controller listeners.
std::vector<listener_config> authenticating_client_listeners(const broker_config& config) {
  auto listeners = config.listeners.empty() ? config.controller_listeners : config.listeners;
  std::erase_if(listeners, [&](const auto& l) { return !authenticates_clients(config, l); });
  if (listeners.size() > 1)
    std::erase_if(listeners, [&](const auto& l) { return l.name == config.inter_broker_listener; });
  return listeners;
}

bool has_own_truststore(const broker_config& config, const listener_config& l) {
  return has_own_setting(config, l, "ssl.truststore.location") ||
         has_own_setting(config, l, "ssl.truststore.certificates");
}

bool uses_separate_truststore(const broker_config& config, const listener_config& l) {
  if (has_own_truststore(config, l)) return true;
  const auto uses_unprefixed_truststore = [&config](const listener_config& c) {
    return effective_client_auth(config, c) != "none" && !has_own_truststore(config, c);
  };
  // A scraper's certificate must work on every node.
  const bool is_for_scrapers = l.name == "HTTP" && effective_client_auth(config, l) != "none" &&
                               std::ranges::none_of(config.controller_listeners, uses_unprefixed_truststore);
  // A controller listener may trust only nodes, and a dedicated controller does not know the brokers' client listeners.
  return config.listeners.empty() && (is_for_scrapers || has_own_setting(config, l, "ssl.client.auth")) &&
         (config.settings.contains("ssl.truststore.location") ||
          config.settings.contains("ssl.truststore.certificates"));
}

std::vector<std::string> extra_mechanisms_of(const broker_config& config, const listener_config& l) {
  constexpr std::string_view key = "sasl.enabled.mechanisms";
  if (has_own_setting(config, l, key)) return value_of_listener(config, l.name, key).list();
  // A scraper's SCRAM user must work on every node, including dedicated controllers and clusters without SASL.
  if (l.name == "HTTP") return std::vector<std::string>{"SCRAM-SHA-256", "SCRAM-SHA-512"};
  return {};
}

// Whether the endpoint's own settings make a certificate sufficient although no client listener does.
bool enables_certificates(const broker_config& config, const listener_config& l, bool has_two_factors) {
  const bool sets_client_auth = has_own_setting(config, l, "ssl.client.auth");
  if (l.name == "CONSOLE") return sets_client_auth && !has_two_factors;
  return sets_client_auth || uses_separate_truststore(config, l) ||
         has_own_setting(config, l, "ssl.principal.mapping.rules");
}

}  // namespace

bool has_own_setting(const broker_config& config, const listener_config& l, std::string_view key) {
  return config.settings.contains(listener_prefix(l.name) + std::string(key));
}

bool needs_console_sign_in(const broker_config& config) {
  return do_listeners_need_sign_in(config, config.console_listeners) ||
         !setting<std::string>(config, "jackdaw.console.oidc.issuer.url").empty();
}

bool needs_registry_credentials(const broker_config& config) {
  return needs_console_sign_in(config) || do_listeners_need_sign_in(config, config.registry_listeners);
}

http_access http_access_of(const broker_config& config, const std::vector<listener_config>& endpoint) {
  if (endpoint.empty()) return {};
  const auto& own = endpoint.front();  // all of them have the same name, and so the same settings
  const auto has_client_auth = [&config](std::string_view value) {
    return [&config, value](const listener_config& l) { return effective_client_auth(config, l) == value; };
  };
  const bool enforces_certificates = std::ranges::all_of(endpoint, has_client_auth("required"));
  http_access access{.extra_mechanisms = extra_mechanisms_of(config, own)};
  std::vector<std::string> mtls;
  std::vector<std::string> two_factor;
  for (const auto& l : authenticating_client_listeners(config)) {
    if (!has_sasl(l.security)) {
      mtls.push_back(l.name);
      continue;
    }
    const bool needs_certificate = effective_client_auth(config, l) == "required";
    if (needs_certificate) two_factor.push_back(l.name);
    if (!needs_certificate || enforces_certificates) access.sasl_listeners.push_back(l.name);
  }
  if (!std::ranges::all_of(endpoint, has_client_auth("none"))) {
    const bool uses_own_truststore = uses_separate_truststore(config, own) || (mtls.empty() && two_factor.empty());
    if (uses_own_truststore) {
      access.trusted_listeners.emplace_back(own_truststore);
    } else {
      access.trusted_listeners = mtls;
      access.trusted_listeners.insert(access.trusted_listeners.end(), two_factor.begin(), two_factor.end());
      if (enforces_certificates) access.two_factor_listeners = two_factor;
    }
    if (mtls.empty() ? enables_certificates(config, own, !two_factor.empty()) : uses_own_truststore)
      access.fallback_listeners = access.trusted_listeners;
    access.certificate_listeners = std::move(mtls);
  }
  return access;
}

std::string fix_for_inter_broker_certificates(const broker_config& config, const listener_config& endpoint,
                                              const http_access& access) {
  const auto has_mtls = [&config](const listener_config& l) { return effective_client_auth(config, l) != "none"; };
  const auto is_two_factor = [&config](const listener_config& l) {
    return has_sasl(l.security) && effective_client_auth(config, l) == "required";
  };
  const auto l = std::ranges::find(config.listeners, config.inter_broker_listener, &listener_config::name);
  if (l == config.listeners.end() || has_sasl(l->security) || !has_mtls(*l) || !has_mtls(endpoint)) return {};
  if (access.accepts_certificates() || std::ranges::any_of(config.listeners, is_two_factor) ||
      has_own_setting(config, *l, "ssl.principal.mapping.rules"))
    return {};
  // Any other value or truststore would admit more clients.
  const auto prefix = listener_prefix(endpoint.name);
  if (has_own_truststore(config, *l))
    return "Copy " + listener_prefix(l->name) + "ssl.truststore.* to " + prefix + "ssl.truststore.*";
  return "Set " + prefix + "ssl.client.auth=" + effective_client_auth(config, endpoint);
}

}  // namespace jackdaw::app
