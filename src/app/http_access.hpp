// Derives from the Kafka listeners which credentials an HTTP endpoint (metrics, the registry or the console) accepts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"

namespace jackdaw::app {

// Stands for the endpoint's own truststore in lists of listener names. No Kafka listener has this name.
inline constexpr std::string_view own_truststore = "";

struct http_access {
  std::vector<std::string> sasl_listeners = {};  // whose passwords and tokens are accepted
  // Accepted even if those listeners don't enable them.
  std::vector<std::string> extra_mechanisms = {};
  // A client that presents a certificate can send requests only while one of these listeners trusts it.
  std::vector<std::string> trusted_listeners = {};
  // The mTLS listeners whose mapping rules determine a certificate's principal.
  std::vector<std::string> certificate_listeners = {};
  // If those yield no principal, the endpoint's own rules apply to a certificate that one of these trusts.
  std::vector<std::string> fallback_listeners = {};
  // A password, token or session also needs a certificate that all of these listeners trust.
  std::vector<std::string> two_factor_listeners = {};

  bool accepts_certificates() const noexcept { return !certificate_listeners.empty() || !fallback_listeners.empty(); }
};

// `endpoint` is one of the lists of HTTP listeners in `config`.
http_access http_access_of(const broker_config& config, const std::vector<listener_config>& endpoint);

// How to give the inter-broker listener's certificates the principal at this endpoint that they had up to 0.5.0. Empty
// if they have one, or had none.
std::string fix_for_inter_broker_certificates(const broker_config& config, const listener_config& endpoint,
                                              const http_access& access);

bool needs_console_sign_in(const broker_config& config);
// The registry can delete schemas, so it requires credentials whenever a console at its address would.
bool needs_registry_credentials(const broker_config& config);

// Whether `key` is set with the listener's prefix.
bool has_own_setting(const broker_config& config, const listener_config& l, std::string_view key);

}  // namespace jackdaw::app
