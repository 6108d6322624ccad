#include "http_rules.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "console_access.hpp"
#include "listener_addresses.hpp"

namespace jackdaw::app {
namespace {

bool asks_for_login(const broker_config& config, const listener_config& l) {
  return has_sasl(l.security) ||
         (has_tls(l.security) && value_of_listener(config, l.name, "ssl.client.auth").text() == "required");
}

std::vector<listener_config> all_http_listeners(const broker_config& config) {
  auto all = config.http_listeners;
  all.insert(all.end(), config.registry_listeners.begin(), config.registry_listeners.end());
  all.insert(all.end(), config.console_listeners.begin(), config.console_listeners.end());
  return all;
}

bool do_clients_log_in(const broker_config& config) {
  if (config.is_authorization_enforced) return true;
  const auto& all = config.listeners.empty() ? config.controller_listeners : config.listeners;
  return !all.empty() && std::all_of(all.begin(), all.end(), [&](const auto& l) { return asks_for_login(config, l); });
}

}  // namespace

result<http_rules> http_rules_of(const broker_config& config) {
  http_rules rules{do_clients_log_in(config), config.http_allows_anonymous};
  for (const auto& l : all_http_listeners(config)) {
    constexpr std::string_view key = "ssl.principal.mapping.rules";
    auto names = security::principal_mapping::parse(value_of_listener(config, l.name, key).text());
    if (!names)
      return fail(names.error().code, fmt::format("Invalid {} for {}: {}", key, url_of(l), names.error().detail));
    rules.certificates.emplace(url_of(l), std::move(*names));
  }
  return rules;
}

std::string warning_of_readable_passwords(const broker_config& config) {
  if (!do_clients_log_in(config) && !console_access_of(config).requires_authentication) return {};
  std::string open;
  for (const auto& l : do_clients_log_in(config) ? all_http_listeners(config) : config.console_listeners) {
    if (!has_tls(l.security) && !is_loopback(l.host)) open += (open.empty() ? "" : ", ") + url_of(l);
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
    return std::move(*credentials);
  }
  broker::outside_caller requester;
  requester.address = asked.peer_address;
  if (rules.accepts_certificates && !asked.certificate_subject.empty()) {
    const auto names = rules.certificates.find(asked.listener);
    const auto user = names == rules.certificates.end() ? asked.certificate_subject
                                                        : names->second.user_of(asked.certificate_subject);
    if (!user)
      return login_refusal("Authentication failed: no rule in ssl.principal.mapping.rules matches " +
                           asked.certificate_subject);
    requester.name = *user;
    if (names != rules.certificates.end())
      requester.legacy_name = names->second.legacy_user_of(asked.certificate_subject, *user);
    requester.proof = "a certificate";
    return requester;
  }
  if (rules.has_logins && !rules.allows_anonymous)
    return login_refusal("Authentication required: provide the name and password of a cluster user");
  return requester;
}

}  // namespace jackdaw::app
