#include "console_access.hpp"

#include <algorithm>

#include "jackdaw/base/config_lookup.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {
namespace {

bool sets_own_client_auth(const broker_config& config, const listener_config& l) {
  return config.settings.contains(listener_prefix(l.name) + "ssl.client.auth");
}

// As in Kafka, the unprefixed setting does not apply to SASL_SSL listeners.
std::string effective_client_auth(const broker_config& config, const listener_config& l) {
  if (!has_tls(l.security) || (has_sasl(l.security) && !sets_own_client_auth(config, l))) return "none";
  return value_of_listener(config, l.name, "ssl.client.auth").text();
}

// One authenticating listener suffices, because the others may be behind a firewall.
bool needs_console_sign_in(const broker_config& config) {
  const auto is_remote = [](const listener_config& l) { return !is_loopback(l.host); };
  const bool is_console_remote = std::ranges::any_of(config.console_listeners, is_remote);
  bool has_inter_broker_mtls = false;
  bool has_equally_open_listener = false;
  for (const auto& l : config.listeners) {
    const bool has_mtls = effective_client_auth(config, l) == "required";
    if (has_sasl(l.security) || (has_mtls && l.name != config.inter_broker_listener)) return true;
    has_inter_broker_mtls |= has_mtls;
    has_equally_open_listener |= !has_mtls && (is_remote(l) || !is_console_remote);
  }
  return config.is_authorization_enforced || (has_inter_broker_mtls && !has_equally_open_listener);
}

// The inter-broker listener counts only if clients can authenticate nowhere else: its users are super users.
std::vector<listener_config> authenticating_client_listeners(const broker_config& config) {
  auto listeners = config.listeners;
  std::erase_if(listeners,
                [&](const auto& l) { return !has_sasl(l.security) && effective_client_auth(config, l) == "none"; });
  if (listeners.size() > 1)
    std::erase_if(listeners, [&](const auto& l) { return l.name == config.inter_broker_listener; });
  return listeners;
}

}  // namespace

console_access console_access_of(const broker_config& config) {
  console_access access;
  access.requires_authentication =
      needs_console_sign_in(config) || !setting<std::string>(config, "jackdaw.console.oidc.issuer.url").empty();
  const bool enforces_certificates = std::ranges::all_of(
      config.console_listeners, [&](const auto& l) { return effective_client_auth(config, l) == "required"; });
  bool has_certificate_users = false;
  bool has_two_factors = false;
  for (const auto& l : authenticating_client_listeners(config)) {
    if (!has_sasl(l.security)) {
      has_certificate_users = true;
      continue;
    }
    const bool needs_certificate = effective_client_auth(config, l) == "required";
    has_two_factors |= needs_certificate;
    if (!needs_certificate || enforces_certificates) access.sasl_listeners.push_back(l.name);
  }
  access.accepts_certificates = std::ranges::any_of(config.console_listeners, [&](const auto& l) {
    return effective_client_auth(config, l) != "none" &&
           (has_certificate_users || (sets_own_client_auth(config, l) && !has_two_factors));
  });
  return access;
}

}  // namespace jackdaw::app
