// jackdaw.console.public.url and jackdaw.console.oidc.*.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/console/oidc.hpp"
#include "jackdaw/security/claims.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "jackdaw/security/oidc.hpp"

namespace jackdaw::net {
class tls_context;
}

namespace jackdaw::app {

struct oidc_settings {
  security::oidc_client client;
  std::string principal_claim;
  std::string principal_prefix;
  security::claim_path groups_claim;
  bool requires_groups = false;
  security::oidc_claim_check claim_check;
  std::int64_t session_timeout_ms = 0;
  std::shared_ptr<const net::tls_context> tls;  // null: the system's certificate authorities

  // Session signatures cover this text, so sessions end when a setting changes how users are admitted or identified.
  std::string fingerprint() const;
};

struct console_settings {
  std::optional<console::public_url> url;
  std::optional<oidc_settings> oidc;  // requires `url`
};

// Reads the CA file, but does not contact the provider. Errors name the setting.
result<console_settings> read_console_settings(const broker_config& config,
                                               const std::vector<security::login_policy>& policies);

// Whether the URL is valid, and uses HTTPS or a loopback host.
bool is_https_or_loopback(const std::string& url);

}  // namespace jackdaw::app
