#include "jackdaw/base/unenforced_settings.hpp"

#include <algorithm>
#include <string>

#include "jackdaw/base/config.hpp"
#include "jackdaw/base/text.hpp"
#include "removed_keys.hpp"

namespace jackdaw {
namespace {

struct plugin_rule {
  std::string_view key;
  setting_loss loss;
  std::string_view built_in{};  // the values that Jackdaw implements, each between spaces
};

constexpr setting_loss loses_credentials{"the node cannot obtain its credentials from it", false};
constexpr setting_loss loses_tls_rules{"TLS would use OpenSSL's algorithms and certificate validation"};
constexpr plugin_rule plugin_rules[] = {
    {"alter.config.policy.class.name", {"configuration changes would be unrestricted"}},
    {"broker.interceptor.class",
     {"requests would bypass it"},
     " org.apache.kafka.server.interceptor.DefaultBrokerInterceptor "},
    {"client.quota.callback.class", {"its quotas would not be enforced", false}},
    {"create.topic.policy.class.name", {"topic creation would be unrestricted"}},
    {"enable.fips", loses_tls_rules, " false "},
    {"principal.builder.class",
     {"clients would get other principals, and match other ACLs"},
     " DefaultKafkaPrincipalBuilder io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder "},
    {"sasl.client.callback.handler.class", loses_credentials, " SaslClientCallbackHandler "},
    {"sasl.login.callback.handler.class", loses_credentials,
     " OAuthBearerLoginCallbackHandler OAuthBearerUnsecuredLoginCallbackHandler "
     "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler "},
    {"sasl.login.class", loses_credentials, " DefaultLogin KerberosLogin "},
    {"sasl.oauthbearer.jwt.validator.class",
     {"its token checks would not run"},
     " DefaultJwtValidator BrokerJwtValidator "},
    {"sasl.server.callback.handler.class",
     {"its credential checks would not run"},
     " PlainServerCallbackHandler ScramServerCallbackHandler SaslServerCallbackHandler "
     "OAuthBearerValidatorCallbackHandler OAuthBearerUnsecuredValidatorCallbackHandler "
     "io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler "},
    {"security.providers", loses_tls_rules},
    {"ssl.engine.factory.class", loses_tls_rules, " DefaultSslEngineFactory "},
    {"ssl.keymanager.algorithm",
     {"the node would not get its certificate from it", false},
     " SunX509 NewSunX509 PKIX "},
    {"ssl.provider", loses_tls_rules, " SunJSSE "},
    {"ssl.trustmanager.algorithm", loses_tls_rules, " SunX509 PKIX X509 X.509 SunPKIX "},
};

// Other distributions have keys such as ssl.crl.location and ssl.ocsp.enable.
bool enables_revocation_checks(std::string_view key, std::string_view value) {
  const auto parts = split(key, '.');
  const auto ssl = std::find(parts.begin(), parts.end(), "ssl");
  const bool is_for_listeners = ssl == parts.begin() || key.starts_with("listener.name.") || parts[0] == "confluent";
  return is_for_listeners && !equal_ignoring_case(value, "false") && !equal_ignoring_case(value, "none") &&
         std::any_of(ssl, parts.end(),
                     [](auto part) { return part == "crl" || part == "ocsp" || part == "revocation"; });
}

}  // namespace

std::optional<setting_loss> loss_if_ignored(std::string_view key, std::string_view value) {
  value = trim(value);
  if (value.empty()) return std::nullopt;
  if (enables_revocation_checks(key, value)) return setting_loss{"revoked certificates would be accepted"};
  const auto* rule = std::ranges::find_if(plugin_rules, [key](const plugin_rule& r) {
    return key == r.key || (key.starts_with("listener.name.") && key.ends_with('.' + std::string(r.key)));
  });
  if (rule == std::end(plugin_rules)) return std::nullopt;
  if (value.starts_with("org.apache.kafka.common.security.")) value.remove_prefix(value.rfind('.') + 1);
  // Java's algorithm names are case-insensitive.
  if (to_lower(rule->built_in).find(' ' + to_lower(value) + ' ') != std::string::npos) return std::nullopt;
  return rule->loss;
}

std::optional<std::string> why_unenforced_if_dynamic(std::string_view key, std::string_view value) {
  if (auto removed = removed_key_error(key)) return removed;
  const std::string name(key);
  if (const auto loss = loss_if_ignored(key, value); loss && loss->restricts_access)
    return name + " selects a plugin or feature that Jackdaw does not have: " + std::string(loss->consequence);
  const auto* row = find_key(config_scope::broker, key);
  while (row == nullptr && name.starts_with("listener.name.") && key.find('.') != std::string_view::npos) {
    key.remove_prefix(key.find('.') + 1);  // the listener and mechanism prefixes
    row = find_key(config_scope::broker, key);
  }
  if (row == nullptr || row->effect == config_effect::ignored) return std::nullopt;
  // In Kafka, these settings only select how a node authenticates to other nodes.
  if (key.starts_with("sasl.mechanism.") || key == "sasl.kerberos.service.name") return std::nullopt;
  if (!key.starts_with("sasl.") && key != "connections.max.reauth.ms" && !key.starts_with("jackdaw.oauth."))
    return std::nullopt;
  return name + " has no effect as a dynamic config: set it in server.properties and restart the node";
}

}  // namespace jackdaw
