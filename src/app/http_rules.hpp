// What callers over HTTP need to get in, by the settings: the same login as clients of the broker.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "http_access.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/broker/shard.hpp"
#include "jackdaw/http/message.hpp"
#include "jackdaw/security/http_credentials.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "jackdaw/security/principal_mapping.hpp"

namespace jackdaw::app {

struct http_rules {
  // Clients of the broker have to log in: an authorizer is on, or all listeners ask for a login. Else the names and
  // passwords in requests are ignored.
  bool has_logins = false;
  bool allows_anonymous = false;  // requests without a login are let in all the same
  http_access access = {};
  // For each of access.certificate_listeners: that listener's mapping, unless the endpoint overrides it.
  std::map<std::string, security::principal_mapping, std::less<>> certificates = {};
  security::principal_mapping own_mapping = {};  // for access.fallback_listeners
};
// `endpoint` is one of the lists of HTTP listeners in `config`. Errors name the setting.
result<http_rules> http_rules_of(const broker_config& config, const std::vector<listener_config>& endpoint,
                                 const std::vector<security::login_policy>& policies);

// Whether the request has the certificate that passwords, tokens and sessions also need, if they need one.
bool has_second_factor(const http_rules& rules, const http::request& asked);

// A warning about listeners to which passwords are sent in plain text; empty if there are none.
std::string warning_of_readable_passwords(const broker_config& config);

// The caller, or credentials that must be checked first, or the refusal.
using http_greeting = std::variant<broker::outside_caller, security::http_credentials, http::response>;
http_greeting greet(const http_rules& rules, const http::request& asked);

// A response with status 401 that names the ways to log in.
http::response login_refusal(std::string_view why);

}  // namespace jackdaw::app
