#include "http_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "jackdaw/broker/proof.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {
namespace {

bool asks_for_login(const broker_config& config, const listener_config& l) {
  return has_sasl(l.security) ||
         (has_tls(l.security) && value_of_listener(config, l.name, "ssl.client.auth").text() == "required");
}

bool do_clients_log_in(const broker_config& config) {
  if (config.is_authorization_enforced) return true;
  const auto& all = config.listeners.empty() ? config.controller_listeners : config.listeners;
  return !all.empty() && std::all_of(all.begin(), all.end(), [&](const auto& l) { return asks_for_login(config, l); });
}

bool requires_credentials(const broker_config& config, const listener_config& endpoint) {
  if (endpoint.name == "CONSOLE") return needs_console_sign_in(config);
  return do_clients_log_in(config) || (endpoint.name == "REGISTRY" && needs_registry_credentials(config));
}

bool is_trusted_by(const http::request& asked, const std::string& listener) {
  return std::ranges::count(asked.certificate_trusted_by, listener) != 0;
}

// Nothing if the request has no certificate that is sufficient by itself.
std::optional<http_greeting> greet_certificate(const http_rules& rules, const http::request& asked) {
  const auto& subject = asked.certificate_subject;
  if (subject.empty()) return std::nullopt;
  std::set<std::pair<std::string, std::string>> users;  // each with its legacy name
  bool is_trusted = false;
  const auto add_user = [&](const security::principal_mapping& mapping) {
    is_trusted = true;
    if (const auto user = mapping.user_of(subject)) users.emplace(*user, mapping.legacy_user_of(subject, *user));
  };
  for (const auto& [listener, mapping] : rules.certificates) {
    if (is_trusted_by(asked, listener)) add_user(mapping);
  }
  const auto trusts = [&asked](const std::string& listener) { return is_trusted_by(asked, listener); };
  if (users.empty() && std::ranges::any_of(rules.access.fallback_listeners, trusts)) add_user(rules.own_mapping);
  if (!is_trusted) return std::nullopt;
  if (users.empty())
    return login_refusal("Authentication failed: no rule in ssl.principal.mapping.rules matches " + subject);
  // The endpoint's rules select one of the listeners that trust the certificate. Any other choice would be arbitrary.
  if (const auto own = users.size() > 1 ? rules.own_mapping.user_of(subject) : std::nullopt) {
    const std::pair<std::string, std::string> user(*own, rules.own_mapping.legacy_user_of(subject, *own));
    if (users.contains(user)) users = {user};
  }
  if (users.size() > 1) {
    return login_refusal(
        fmt::format("Authentication failed: the client listeners map {} to different principals. Set "
                    "ssl.principal.mapping.rules with this endpoint's listener prefix",
                    subject));
  }
  broker::outside_caller requester;
  requester.address = asked.peer_address;
  requester.name = users.begin()->first;
  requester.legacy_name = users.begin()->second;
  requester.proof = broker::proof_of(broker::proof_type::certificate);
  return requester;
}

}  // namespace

result<http_rules> http_rules_of(const broker_config& config, const std::vector<listener_config>& endpoint,
                                 const std::vector<security::login_policy>& policies) {
  http_rules rules{do_clients_log_in(config), config.http_allows_anonymous, http_access_of(config, endpoint)};
  if (endpoint.empty()) return rules;
  const auto& l = endpoint.front();
  rules.has_logins = requires_credentials(config, l);
  // jackdaw.http.allow.anonymous is meant for metrics and the registry, and must not open the console.
  if (l.name == "CONSOLE") rules.allows_anonymous = false;
  // As anonymous clients, their owners would escape their DENY ACLs.
  if (const auto fix = fix_for_inter_broker_certificates(config, l, rules.access);
      !fix.empty() && config.is_authorization_enforced && rules.allows_anonymous) {
    return fail(errc::invalid_argument,
                fmt::format("Client certificates would be ignored: {} requests them and allows anonymous clients, but "
                            "only the inter-broker listener uses mTLS, so no ACL for a certificate would apply. {}",
                            url_of(l), fix));
  }
  constexpr std::string_view key = "ssl.principal.mapping.rules";
  auto own = security::principal_mapping::parse(value_of_listener(config, l.name, key).text());
  if (!own) return fail(own.error().code, fmt::format("Invalid {} for {}: {}", key, url_of(l), own.error().detail));
  rules.own_mapping = std::move(*own);
  for (const auto& policy : policies) {
    if (std::ranges::count(rules.access.certificate_listeners, policy.listener) == 0) continue;
    rules.certificates.emplace(policy.listener,
                               has_own_setting(config, l, key) ? rules.own_mapping : policy.certificates);
  }
  return rules;
}

bool has_second_factor(const http_rules& rules, const http::request& asked) {
  return std::ranges::all_of(rules.access.two_factor_listeners,
                             [&asked](const std::string& listener) { return is_trusted_by(asked, listener); });
}

std::string warning_of_readable_passwords(const broker_config& config) {
  std::string open;
  for (const auto* endpoint : {&config.http_listeners, &config.registry_listeners, &config.console_listeners}) {
    for (const auto& l : *endpoint) {
      if (!has_tls(l.security) && !is_loopback(l.host) && requires_credentials(config, l))
        open += (open.empty() ? "" : ", ") + url_of(l);
    }
  }
  if (open.empty()) return {};
  return fmt::format("Passwords are sent unencrypted to {}. Use https://, or restrict access to a trusted network",
                     open);
}

http::response login_refusal(std::string_view why) {
  auto refusal = http::error_response(401, why);
  refusal.headers.emplace_back("WWW-Authenticate", R"(Basic realm="jackdaw", charset="UTF-8")");
  return refusal;
}

http_greeting greet(const http_rules& rules, const http::request& asked) {
  const auto* authorization = rules.has_logins ? asked.header("authorization") : nullptr;
  if (authorization != nullptr) {
    auto credentials = security::parse_authorization(*authorization);
    if (!credentials)
      return login_refusal("Invalid Authorization header: expected Basic with a user name and password, or Bearer");
    if (!has_second_factor(rules, asked))
      return login_refusal("Authentication failed: a SASL_SSL listener does not trust the client certificate");
    return std::move(*credentials);
  }
  if (auto greeting = greet_certificate(rules, asked)) return std::move(*greeting);
  if (rules.has_logins && !rules.allows_anonymous) {
    const auto* hint = asked.certificate_subject.empty() ? "" : ". A client certificate is not sufficient here";
    return login_refusal(
        fmt::format("Authentication required: provide the name and password of a cluster user{}", hint));
  }
  broker::outside_caller requester;
  requester.address = asked.peer_address;
  return requester;
}

}  // namespace jackdaw::app
