// Production checks of encryption, authentication, authorization and auditing.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "check_evidence.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/min_replication_factor.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "reported_listeners.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::string_view protocol_map_key = "listener.security.protocol.map";
constexpr std::string_view console_listeners_key = "jackdaw.console.listeners";

// The broker's own listeners, and those through which it connects to the controllers.
std::set<std::string> kafka_listeners_in(const config_values& configs) {
  const auto controllers = controller_listeners_in(configs);
  std::set<std::string> names(controllers.begin(), controllers.end());
  for (auto& listener : parse_reported_listeners(config_text_of(configs, "listeners")))
    names.insert(std::move(listener.name));
  return names;
}

void check_listener_tls(check_evidence& e) {
  e.applies();
  e.for_each_broker({"listeners", protocol_map_key}, [&e](const std::string& broker, const config_values& configs) {
    for (const auto& listener : kafka_listeners_in(configs)) {
      const auto protocol = security_protocol_in(configs, listener);
      if (!protocol.ends_with("SSL")) e.violation(broker, fmt::format("listener {} uses {}", listener, protocol));
    }
  });
}

void check_mutual_tls(check_evidence& e, const std::string& broker, const config_values& configs,
                      const std::string& listener) {
  const auto own_key = listener_prefix(listener) + "ssl.client.auth";
  const bool has_own_value = configs.contains(own_key);
  // Releases that lack the minimum replication factor also do not report the per-listener value from their file.
  if (!has_own_value && !configs.contains(std::string(min_replication_factor_key)))
    return e.unknown(broker, own_key + " is not reported by this broker version");
  if (config_text_of(configs, has_own_value ? own_key : "ssl.client.auth") != "required")
    e.violation(broker, fmt::format("listener {} does not require a client certificate", listener));
}

void check_token_signatures(check_evidence& e) {
  for (const auto& broker : e.facts().brokers) {
    const auto subject = broker_subject(broker.id);
    const auto* reported = e.known(subject, broker.machine);
    if (reported == nullptr) continue;
    for (const auto& listener : reported->unsigned_token_listeners)
      e.violation(subject, fmt::format("listener {} accepts unsigned OAUTHBEARER tokens for any user", listener));
  }
}

void check_listener_authentication(check_evidence& e) {
  e.applies();
  check_token_signatures(e);
  e.for_each_broker({"listeners", protocol_map_key}, [&e](const std::string& broker, const config_values& configs) {
    for (const auto& listener : parse_reported_listeners(config_text_of(configs, "listeners"))) {
      if (security_protocol_in(configs, listener.name) == "SSL") check_mutual_tls(e, broker, configs, listener.name);
    }
    for (const auto& listener : kafka_listeners_in(configs)) {
      if (security_protocol_in(configs, listener) == "PLAINTEXT")
        e.violation(broker, fmt::format("listener {} has no authentication", listener));
    }
    if (config_text_of(configs, "jackdaw.http.allow.anonymous") == "true")
      e.violation(broker, "jackdaw.http.allow.anonymous=true");
  });
}

// Sharing specific resources with all users is a decision. So are the operations that expose and change no records.
bool bypasses_authorization(const metadata::acl& entry) {
  using metadata::acl_operation;
  if (entry.permission != metadata::acl_permission::allow) return false;
  if (entry.principal == "User:ANONYMOUS") return true;
  const bool is_wildcard = entry.pattern == metadata::pattern_type::literal && entry.name == metadata::any_name;
  const bool is_harmless = entry.operation == acl_operation::describe ||
                           entry.operation == acl_operation::describe_configs ||
                           entry.operation == acl_operation::idempotent_write;
  return (is_wildcard || entry.type == metadata::resource_type::cluster) && !is_harmless;
}

void check_public_acls(check_evidence& e) {
  const auto* acls = e.known("", e.facts().public_acls);
  if (acls == nullptr) return;
  for (const auto& entry : *acls) {
    if (!bypasses_authorization(entry)) continue;
    e.violation("", fmt::format("an ACL allows {} {} on {} {}", entry.principal, security::word_of(entry.operation),
                                security::word_of(entry.type), entry.name));
  }
}

void check_authorizer(check_evidence& e) {
  e.applies();
  check_public_acls(e);
  e.for_each_broker({"authorizer.class.name"}, [&e](const std::string& broker, const config_values& configs) {
    if (config_text_of(configs, "authorizer.class.name").empty())
      e.violation(broker, "authorizer.class.name is not set");
    if (config_text_of(configs, "allow.everyone.if.no.acl.found") == "true")
      e.violation(broker, "allow.everyone.if.no.acl.found=true");
    std::string users(config_text_of(configs, "super.users"));
    std::ranges::replace(users, ';', ',');
    if (std::ranges::count(config_items(users), "User:ANONYMOUS") != 0)
      e.violation(broker, "super.users includes User:ANONYMOUS");
  });
}

void check_inter_broker_listener(check_evidence& e) {
  if (e.facts().brokers.size() == 1) return;
  e.applies();
  e.for_each_broker({"listeners"}, [&e](const std::string& broker, const config_values& configs) {
    if (advertised_listeners_in(configs).size() < 2)
      e.violation(broker, "clients and brokers share listener " + inter_broker_listener_in(configs));
  });
}

// Clients of both services send passwords. Metrics and health checks are often scraped without TLS.
void check_https(check_evidence& e) {
  e.for_each_broker({console_listeners_key}, [&e](const std::string& broker, const config_values& configs) {
    const bool has_tls_proxy = config_text_of(configs, "jackdaw.console.public.url").starts_with("https://");
    for (const auto key : {console_listeners_key, std::string_view("jackdaw.schema.registry.listeners")}) {
      for (const auto& listener : parse_reported_listeners(config_text_of(configs, key))) {
        e.applies();
        if (listener.name == "HTTPS" || is_loopback_listener_host(listener.host)) continue;
        if (key != console_listeners_key || !has_tls_proxy)
          e.violation(broker, fmt::format("{} accepts unencrypted connections from other machines", key));
      }
    }
  });
}

void check_session_secret(check_evidence& e) {
  static constexpr std::string_view key = "jackdaw.console.session.secret";
  e.for_each_broker({console_listeners_key, key}, [&e](const std::string& broker, const config_values& configs) {
    if (config_text_of(configs, console_listeners_key).empty()) return;
    e.applies();
    // Brokers never report a secret's value.
    if (configs.at(std::string(key)).source == config_source::default_config)
      e.violation(broker, fmt::format("{} is not set", key));
  });
}

void check_principal_claim(check_evidence& e) {
  static constexpr std::string_view key = "jackdaw.console.oidc.principal.claim";
  e.for_each_broker({key}, [&e](const std::string& broker, const config_values& configs) {
    if (config_text_of(configs, "jackdaw.console.oidc.issuer.url").empty()) return;
    e.applies();
    // OpenID Connect guarantees only that `sub` is stable. Other claims depend on the provider.
    const auto claim = config_text_of(configs, key);
    if (claim != "sub") e.needs_person(broker, fmt::format("{}={}", key, claim));
  });
}

void check_audit_log(check_evidence& e) { e.expect_broker_config("jackdaw.audit.enable", "true"); }

void check_dedicated_controllers(check_evidence& e) {
  for (const broker_id id : e.dedicated_controllers())
    e.needs_person(fmt::format("controller {}", id.value()), "brokers do not report its configuration");
}

constexpr production_check security_table[] = {
    {"tls", check_listener_tls, "Every Kafka listener uses TLS",
     "use SSL or SASL_SSL in `listener.security.protocol.map`; `jackdaw security init` generates certificates"},
    {"authentication", check_listener_authentication, "Every listener requires authentication",
     "use SASL_SSL, or SSL with `listener.name.NAME.ssl.client.auth=required`; set "
     "`sasl.oauthbearer.jwks.endpoint.url` for OAUTHBEARER; allow no anonymous HTTP requests"},
    {"authorization", check_authorizer, "Access requires an ACL",
     "create the ACLs, set `authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer`, and remove "
     "the settings and the ACLs for `User:*` or `User:ANONYMOUS` that bypass it"},
    {"inter_broker_listener", check_inter_broker_listener, "Brokers have a separate inter-broker listener",
     "add a listener, and set `inter.broker.listener.name` to it"},
    {"https", check_https, "The console and the schema registry use HTTPS or a loopback address",
     "use `https://` listeners; for a console behind a TLS proxy, set `jackdaw.console.public.url`"},
    {"console_session_secret", check_session_secret, "The console has a session secret",
     "set `jackdaw.console.session.secret` to the same long random value on all brokers"},
    {"sso_principal_claim", check_principal_claim, "Single sign-on users cannot change their principal",
     "verify that the identity provider does not let users edit this claim, or use `sub`"},
    {"audit_log", check_audit_log, "The audit log is enabled",
     "set `jackdaw.audit.enable=true` on every node, and do a rolling restart"},
    {"dedicated_controllers", check_dedicated_controllers, "Dedicated controllers are secured like the brokers",
     "review TLS, authentication, the authorizer and the audit log in each controller's configuration"},
};

}  // namespace

std::span<const production_check> security_checks() { return security_table; }

}  // namespace jackdaw::admin
