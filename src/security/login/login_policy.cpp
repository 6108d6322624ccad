#include "jackdaw/security/login_policy.hpp"

#include <algorithm>

#include "jackdaw/base/text.hpp"
#include "jackdaw/security/scram.hpp"
#include "oauth_options.hpp"

namespace jackdaw::security {
namespace {

constexpr std::string_view served[] = {plain_mechanism, scram_256_mechanism, scram_512_mechanism, oauth_mechanism,
                                       gssapi_mechanism};

error about(std::string_view setting, const listener_config& l, const std::string& what) {
  return fail(errc::invalid_argument, std::string(setting) + " for listener " + l.name + ": " + what);
}

// Java puts its system properties in the place of ${NAME} in a JAAS file. The text of a reference is no secret, and
// must not become a password.
result<jaas_modules> without_references(jaas_modules modules, const std::string& entry) {
  for (const auto& m : modules) {
    for (const auto& [name, value] : m.options) {
      const bool is_password = name == "password" || name.starts_with("user_");
      if (!is_password || value.find('}', value.find("${")) == std::string::npos) continue;
      return fail(errc::invalid_argument,
                  "JAAS file entry " + entry + ": " + name +
                      " contains a config provider reference, which is not resolved in JAAS files. Move it to the "
                      "sasl.jaas.config of the listener and mechanism, and list the provider in config.providers");
    }
  }
  return modules;
}

result<void> read_mechanisms(const broker_config& config, const listener_config& l, login_policy& to) {
  constexpr std::string_view key = "sasl.enabled.mechanisms";
  const auto value = value_of_listener(config, l.name, key);
  for (const auto& name : value.list()) {
    const bool is_served = std::find(std::begin(served), std::end(served), name) != std::end(served);
    (is_served ? to.mechanisms : to.left_out).push_back(name);
  }
  if (to.mechanisms.empty())
    return about(key, l,
                 "no supported SASL mechanism is enabled: specify one or more of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, "
                 "OAUTHBEARER and GSSAPI");
  return {};
}

result<void> read_users(const broker_config& config, const listener_config& l, const jaas_entries& jaas,
                        login_policy& to) {
  if (!to.serves(plain_mechanism)) return {};
  for (const auto& name : to.mechanisms) {
    if (const auto scram = scram_mechanism_named(name); scram && has_tls(l.security))
      to.stored_for_plain.push_back(*scram);
  }
  const auto modules = login_modules(config, l, plain_mechanism, jaas);
  if (!modules) return modules.error();
  if (!modules->empty() || !to.stored_for_plain.empty()) {
    to.users = users_of(*modules);
    return {};
  }
  return fail(errc::invalid_argument,
              "PLAIN is enabled on listener " + l.name + ", but no users are configured: set " +
                  key_of_modules(l, plain_mechanism) +
                  R"(=org.apache.kafka.common.security.plain.PlainLoginModule required user_NAME="PASSWORD";)");
}

// Kafka accepts unsigned tokens whenever it has no keys. Here the operator must select them, in one of Kafka's ways.
bool selects_unsigned_tokens(const broker_config& config, const listener_config& l, const jaas_modules& modules) {
  const auto handler = value_of_listener(config, l.name, "sasl.server.callback.handler.class", oauth_mechanism);
  if (!handler.is_null() && handler.text().ends_with("UnsecuredValidatorCallbackHandler")) return true;
  const auto is_unsecured = [](const auto& option) { return option.first.starts_with("unsecured"); };
  return std::ranges::any_of(modules, [&](const auto& m) { return std::ranges::any_of(m.options, is_unsecured); });
}

// Without these checks a token that the issuer has made for another service would be a login (RFC 8725, 3.8 and 3.9).
result<void> check_token_rules(const broker_config& config, const listener_config& l, const token_rules& rules,
                               disabled_token_checks disabled) {
  const auto value = [&](std::string_view key) { return value_of_listener(config, l.name, key, oauth_mechanism); };
  if (rules.keys_url.empty()) {
    // A class that would have verified tokens can't be loaded, and unsigned ones would be taken instead.
    for (const std::string_view key : {"sasl.server.callback.handler.class", "sasl.oauthbearer.jwt.validator.class"}) {
      const auto name = value(key);
      if (name.is_null() || name.text().ends_with("UnsecuredValidatorCallbackHandler") ||
          name.text().ends_with("DefaultJwtValidator"))
        continue;
      return about(key, l,
                   "Java callback handlers are not supported, so tokens would not be verified: set "
                   "sasl.oauthbearer.jwks.endpoint.url");
    }
    return {};
  }
  const bool lacks_audience =
      !disabled.audience && rules.audiences.empty() && !value("sasl.oauthbearer.allow.unverified.audience").boolean();
  const bool lacks_issuer =
      !disabled.issuer && rules.issuer.empty() && !value("sasl.oauthbearer.allow.unverified.issuer").boolean();
  if (!lacks_audience && !lacks_issuer) return {};
  return about("sasl.oauthbearer.jwks.endpoint.url", l,
               "tokens issued for other services would be accepted. Set sasl.oauthbearer.expected.audience and "
               "sasl.oauthbearer.expected.issuer. To skip these checks, set "
               "sasl.oauthbearer.allow.unverified.audience=true and sasl.oauthbearer.allow.unverified.issuer=true");
}

result<void> read_token_rules(const broker_config& config, const listener_config& l, const jaas_entries& jaas,
                              token_rules& to) {
  const auto value = [&](std::string_view key) { return value_of_listener(config, l.name, key, oauth_mechanism); };
  const auto text = [&value](std::string_view key) {
    const auto v = value(key);
    return v.is_null() ? std::string() : v.text();
  };
  to.keys_url = text("sasl.oauthbearer.jwks.endpoint.url");
  to.refresh_ms = value("sasl.oauthbearer.jwks.endpoint.refresh.ms").integer();
  to.audiences = value("sasl.oauthbearer.expected.audience").list();
  to.issuer = text("sasl.oauthbearer.expected.issuer");
  to.subject_claim = text("sasl.oauthbearer.sub.claim.name");
  to.skew_ms = value("sasl.oauthbearer.clock.skew.seconds").integer() * 1000;
  auto groups = claim_path::parse(text("jackdaw.oauth.groups.claim"));
  if (!groups) return about("jackdaw.oauth.groups.claim", l, groups.error().detail);
  to.groups_claim = std::move(*groups);
  to.requires_groups = value("jackdaw.oauth.groups.claim.required").boolean();
  if (to.requires_groups && !to.groups_claim.is_set())
    return about("jackdaw.oauth.groups.claim.required", l, "it requires jackdaw.oauth.groups.claim");
  const auto modules = login_modules(config, l, oauth_mechanism, jaas);
  if (!modules) return modules.error();
  if (!modules->empty()) to.keys_options = modules->front().options;
  const auto disabled = apply_oauth_options(config, l, *modules, to);
  if (!disabled) return disabled.error();
  if (auto checked = check_token_rules(config, l, to, *disabled); !checked) return checked;
  if (!to.keys_url.empty() || selects_unsigned_tokens(config, l, *modules)) return {};
  return fail(errc::invalid_argument,
              "Missing OAuth signing keys: listener " + l.name +
                  " enables OAUTHBEARER, and would accept unsigned tokens for any user. Set "
                  "sasl.oauthbearer.jwks.endpoint.url, or remove OAUTHBEARER from sasl.enabled.mechanisms. For tests, "
                  R"(add unsecuredLoginStringClaim_sub="admin" to )" +
                  key_of_modules(l, oauth_mechanism));
}

result<void> read_controllers(const broker_config& config, const listener_config& l, const jaas_entries& jaas,
                              std::string_view secret, login_policy& to) {
  for (const auto& name : to.mechanisms) {
    const auto mechanism = scram_mechanism_named(name);
    if (!mechanism) continue;
    const auto modules = login_modules(config, l, name, jaas);
    if (!modules) return modules.error();
    const auto own = own_login(*modules);
    if (!own) continue;
    constexpr auto iterations = metadata::scram_iterations_min;
    const auto salt = nonce_of(secret, own->first);
    const auto salted = salted_password_of(*mechanism, own->second, salt, iterations);
    to.controllers[{own->first, *mechanism}] = credential_of(*mechanism, salted, salt, iterations);
  }
  return {};
}

result<void> read_gssapi(const broker_config& config, const listener_config& l, const jaas_entries& jaas,
                         login_policy& to) {
  if (!to.serves(gssapi_mechanism)) return {};
  const auto modules = login_modules(config, l, gssapi_mechanism, jaas);
  if (!modules) return disable_gssapi(to, modules.error().detail);
  auto gssapi = gssapi_policy_of(config, l, *modules);
  if (!gssapi) return disable_gssapi(to, gssapi.error().detail);
  to.gssapi = std::move(*gssapi);
  return {};
}

}  // namespace

result<void> disable_gssapi(login_policy& policy, std::string reason) {
  std::erase(policy.mechanisms, gssapi_mechanism);
  policy.gssapi.reset();
  policy.gssapi_problem = std::move(reason);
  if (!policy.mechanisms.empty()) return {};
  return fail(errc::invalid_argument,
              "GSSAPI is the only supported mechanism in sasl.enabled.mechanisms for listener " + policy.listener +
                  ", but it cannot be enabled: " + policy.gssapi_problem);
}

std::optional<std::pair<std::string, std::string>> own_login(const jaas_modules& modules) {
  for (const auto& m : modules) {
    const auto user = m.options.find("username");
    const auto password = m.options.find("password");
    if (user != m.options.end() && password != m.options.end()) return std::pair(user->second, password->second);
  }
  return std::nullopt;
}

std::string key_of_modules(const listener_config& l, std::string_view mechanism) {
  return listener_prefix(l.name) + to_lower(mechanism) + ".sasl.jaas.config";
}

result<jaas_modules> login_modules(const broker_config& config, const listener_config& l, std::string_view mechanism,
                                   const jaas_entries& jaas) {
  const std::string key = key_of_modules(l, mechanism);
  if (const auto given = config.settings.find(key); given != config.settings.end()) {
    auto modules = parse_jaas_modules(given->second);
    if (!modules) return fail(modules.error().code, key + ": " + modules.error().detail);
    return modules;
  }
  for (const auto& name : {to_lower(l.name) + ".KafkaServer", std::string("KafkaServer")}) {
    if (const auto entry = jaas.find(name); entry != jaas.end()) return without_references(entry->second, name);
  }
  return jaas_modules{};
}

result<std::vector<login_policy>> login_policies(const broker_config& config, const jaas_entries& jaas,
                                                 std::string_view secret) {
  std::vector<login_policy> all;
  for (const auto* group : {&config.listeners, &config.controller_listeners}) {
    for (const auto& l : *group) {
      auto& policy = all.emplace_back();
      policy.listener = l.name;
      if (has_tls(l.security)) {
        constexpr std::string_view key = "ssl.principal.mapping.rules";
        const auto rules = value_of_listener(config, l.name, key);
        auto mapping = principal_mapping::parse(rules.text());
        if (!mapping) return about(key, l, mapping.error().detail);
        policy.certificates = std::move(*mapping);
      }
      if (!has_sasl(l.security)) continue;
      if (auto read = read_mechanisms(config, l, policy); !read) return read.error();
      if (auto read = read_gssapi(config, l, jaas, policy); !read) return read.error();
      if (auto read = read_users(config, l, jaas, policy); !read) return read.error();
      if (policy.serves(oauth_mechanism)) {
        if (auto read = read_token_rules(config, l, jaas, policy.tokens); !read) return read.error();
      }
      if (group == &config.controller_listeners) {
        if (auto read = read_controllers(config, l, jaas, secret, policy); !read) return read.error();
      }
      for (const auto& mechanism : policy.mechanisms) {
        const auto longest = value_of_listener(config, l.name, "connections.max.reauth.ms", mechanism);
        policy.longest_ms[mechanism] = longest.integer();
      }
    }
  }
  return all;
}

}  // namespace jackdaw::security
