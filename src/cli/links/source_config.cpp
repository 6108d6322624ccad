#include "source_config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>

#include "jackdaw/base/text.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/net/http_client.hpp"
#include "jackdaw/security/jaas.hpp"
#include "kit/bearer_properties.hpp"
#include "kit/client_properties.hpp"

namespace jackdaw::cli {
namespace {

failure invalid_source_config(const std::string& cause) { return usage("Invalid --source-config: " + cause); }

// Opens the stores as well, so that a wrong password is reported before anything is sent.
net::tls_options checked_tls_options(const client_settings& properties, const std::string& prefix = {}) {
  auto options = tls_options_of(properties);
  if (!options) throw invalid_source_config(prefix + options.error().detail);
  if (const auto opened = net::tls_context::for_client(*options); !opened)
    throw invalid_source_config(prefix + opened.error().detail);
  return std::move(*options);
}

void add_source_tls(const client_settings& properties, link_changes& out) {
  const auto tls = checked_tls_options(properties);
  if (!tls.trust.bytes.empty()) {
    out.set(link::key::truststore, tls.trust.bytes);
    out.set(link::key::truststore_password, tls.trust.password);
  }
  if (!tls.keys.bytes.empty()) {
    out.set(link::key::keystore, tls.keys.bytes);
    out.set(link::key::keystore_password, tls.keys.password);
    out.set(link::key::key_password, tls.keys.key_password);
  }
  out.set(link::key::tls_protocols, setting_of(properties, link::key::tls_protocols));
  out.set(link::key::cipher_suites, setting_of(properties, link::key::cipher_suites));
  if (!tls.checks_host) out.settings.push_back({std::string(link::key::endpoint_identification), ""});
}

// KAFKA_OPTS is not consulted: its JAAS file may hold the credentials for the destination cluster.
client_settings source_jaas_options(const client_settings& properties) {
  const auto text = setting_of(properties, "sasl.jaas.config");
  if (text.empty()) return {};
  auto modules = security::parse_jaas_modules(text);
  if (!modules) throw invalid_source_config("sasl.jaas.config: " + modules.error().detail);
  return std::move(modules->front().options);
}

void add_source_password(const client_settings& properties, link_changes& out) {
  const auto options = source_jaas_options(properties);
  if (setting_of(options, "username").empty() || setting_of(options, "password").empty())
    throw invalid_source_config(R"(SASL requires sasl.jaas.config=... required username="..." password="...";)");
  out.set(link::key::sasl_username, setting_of(options, "username"));
  out.set(link::key::sasl_password, setting_of(options, "password"));
  if (boost::to_lower_copy(setting_of(options, "tokenauth")) == "true") out.set(link::key::sasl_tokenauth, "true");
}

// A token from a file, or an unsigned one for tests.
void add_source_token(client_settings properties, link_changes& out) {
  properties.insert_or_assign("sasl.jaas.config",
                              setting_of(properties, "sasl.jaas.config", "OAuthBearerLoginModule required;"));
  net::client_security login;
  if (const auto read = read_login(properties, login); !read) throw invalid_source_config(read.error().detail);
  out.set(link::key::sasl_password, login.identity.password);
  out.warnings.emplace_back(
      "The link stores a static OAuth token and cannot renew it. Before the token expires, run jackdaw link alter "
      "--source-config again, or configure an HTTPS token endpoint with a client ID and secret.");
}

void add_sasl_extensions(const client_settings& options, link_changes& out) {
  constexpr std::string_view prefix = "extension_";
  std::string lines;
  for (const auto& [name, value] : options) {
    if (!name.starts_with(prefix)) continue;
    const auto pair = name.substr(prefix.size()) + '=' + value;
    if (pair.find('\n') != std::string::npos) throw invalid_source_config("a SASL extension contains a line break");
    lines += (lines.empty() ? "" : "\n") + pair;
  }
  out.set(link::key::oauth_extensions, std::move(lines));
}

// MSK's host names end in kafka.REGION.amazonaws.com or kafka-serverless.REGION.amazonaws.com.
std::string region_of_msk_host(const std::string& bootstrap) {
  const auto end = bootstrap.find(".amazonaws.com");
  if (end == std::string::npos) return {};
  return std::string(split(std::string_view(bootstrap).substr(0, end), '.').back());
}

// The link stores the keys. Neither the CLI nor a broker looks for them anywhere else.
void add_source_aws(const std::string& bootstrap, const client_settings& properties, link_changes& out) {
  const auto options = source_jaas_options(properties);
  for (const char* name : {"awsRoleArn", "awsProfileName"}) {
    if (options.contains(name))
      throw invalid_source_config(std::string(name) +
                                  " is not supported; set aws.access.key.id and aws.secret.access.key instead");
  }
  out.set(link::key::sasl_username, setting_of(properties, "aws.access.key.id"));
  out.set(link::key::sasl_password, setting_of(properties, "aws.secret.access.key"));
  out.set(link::key::aws_session_token, setting_of(properties, link::key::aws_session_token));
  out.set(link::key::aws_region, setting_of(properties, link::key::aws_region, region_of_msk_host(bootstrap)));
  if (!out.has(link::key::sasl_username) || !out.has(link::key::sasl_password)) {
    throw invalid_source_config(
        "AWS IAM requires aws.access.key.id and aws.secret.access.key; a link never uses a broker's own credentials");
  }
  if (!out.has(link::key::aws_region))
    throw invalid_source_config("AWS IAM requires aws.region, because the source's address does not contain a region");
  if (!out.has(link::key::aws_session_token)) return;
  out.warnings.emplace_back(
      "The link stores temporary AWS credentials and cannot renew them. Before they expire, run jackdaw link alter "
      "--source-config again.");
}

bool uses_aws_iam(const std::string& mechanism, const client_settings& properties) {
  if (mechanism != "OAUTHBEARER" || properties.contains(link::key::oauth_endpoint)) return mechanism == "AWS_MSK_IAM";
  return properties.contains("aws.access.key.id") ||
         setting_of(properties, "sasl.login.callback.handler.class").ends_with("IAMOAuthBearerLoginCallbackHandler");
}

void add_source_oauth(const client_settings& properties, link_changes& out) {
  const auto options = source_jaas_options(properties);
  add_sasl_extensions(options, out);
  const auto endpoint = setting_of(properties, link::key::oauth_endpoint);
  if (endpoint.starts_with("file:") || (endpoint.empty() && options.contains("unsecuredLoginStringClaim_sub")))
    return add_source_token(properties, out);
  const std::string prefix = "sasl.oauthbearer.client.credentials.client.";
  const auto id = setting_of(properties, prefix + "id", setting_of(options, "clientId"));
  const auto secret = setting_of(properties, prefix + "secret", setting_of(options, "clientSecret"));
  if (endpoint.empty() || id.empty() || secret.empty()) {
    throw invalid_source_config(
        "OAUTHBEARER requires sasl.oauthbearer.token.endpoint.url: either an HTTP(S) URL, with clientId and "
        "clientSecret in sasl.jaas.config, or the file URL of a token. Login callback classes are not supported");
  }
  out.set(link::key::oauth_endpoint, endpoint);
  out.set(link::key::sasl_username, id);
  out.set(link::key::sasl_password, secret);
  out.set(link::key::oauth_scope, setting_of(properties, link::key::oauth_scope, setting_of(options, "scope")));
}

// The link stores the keytab's content. A broker never reads a file for a link.
void add_source_kerberos(const client_settings& properties, link_changes& out) {
  const auto text = setting_of(properties, "sasl.jaas.config");
  result<security::jaas_modules> modules = security::jaas_modules{};
  if (!text.empty()) modules = security::parse_jaas_modules(text);
  if (!modules) throw invalid_source_config("sasl.jaas.config: " + modules.error().detail);
  const auto login = read_kerberos_login(properties, *modules);
  if (!login) throw invalid_source_config(login.error().detail);
  if (!login->uses_keytab || login->keytab.empty())
    throw invalid_source_config(
        R"(a link cannot use a ticket cache; set useKeyTab=true keyTab="PATH" principal="NAME")");
  auto keytab = disk::whole_file(login->keytab);
  if (!keytab) throw invalid_source_config("cannot read the keytab: " + keytab.error().detail);
  out.set(link::key::sasl_username, login->principal);
  out.set(link::key::kerberos_service, login->service_name);
  out.set(link::key::keytab, std::move(*keytab));
}

void add_source_sasl(const std::string& bootstrap, const client_settings& properties, link_changes& out) {
  const auto mechanism = setting_of(properties, link::key::sasl_mechanism, "GSSAPI");
  out.set(link::key::sasl_mechanism, mechanism);
  if (uses_aws_iam(mechanism, properties)) return add_source_aws(bootstrap, properties, out);
  if (mechanism == "GSSAPI") return add_source_kerberos(properties, out);
  if (mechanism == "OAUTHBEARER") return add_source_oauth(properties, out);
  if (mechanism == "PLAIN" || mechanism == "SCRAM-SHA-256" || mechanism == "SCRAM-SHA-512")
    return add_source_password(properties, out);
  throw invalid_source_config(fmt::format(
      "unsupported sasl.mechanism {}; links support PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI and "
      "AWS_MSK_IAM",
      mechanism));
}

std::string source_protocol(const client_settings& properties) {
  auto name = boost::to_upper_copy(setting_of(properties, link::key::security_protocol, "PLAINTEXT"));
  if (name == "PLAINTEXT" || name == "SSL" || name == "SASL_PLAINTEXT" || name == "SASL_SSL") return name;
  throw invalid_source_config("security.protocol is " + name + "; expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
}

// Unknown properties are ignored, which for these would silently drop a credential or a CA.
void reject_librdkafka_properties(const client_settings& properties) {
  struct counterpart {
    std::string_view theirs, java, example;
  };
  constexpr counterpart counterparts[] = {
      {"sasl.mechanisms", "sasl.mechanism", "=MECHANISM"},
      {"sasl.username", "sasl.jaas.config", R"(=... required username="..." password="...";)"},
      {"ssl.ca.location", "ssl.truststore.location", "=FILE and ssl.truststore.type=PEM"},
      {"ssl.key.location", "ssl.keystore.location",
       "=FILE, with the key and its certificate, and ssl.keystore.type=PEM"}};
  for (const auto& [theirs, java, example] : counterparts) {
    if (properties.contains(theirs) && !properties.contains(java))
      throw invalid_source_config(fmt::format("{} is a librdkafka property; use {}{}", theirs, java, example));
  }
}

std::string registry_user_info(const client_settings& properties) {
  if (registry_value(properties, "basic.auth.credentials.source") != "SASL_INHERIT")
    return registry_value(properties, "basic.auth.user.info");
  const auto options = source_jaas_options(properties);
  if (!options.contains("username"))
    throw invalid_source_config("SASL_INHERIT requires a username in sasl.jaas.config");
  return setting_of(options, "username") + ':' + setting_of(options, "password");
}

// As for the CLI's own registry client, the brokers' truststore applies unless the registry has ssl.* settings.
void add_registry_truststore(const client_settings& properties, link_changes& out) {
  const auto own = registry_tls_settings(properties);
  if (own.empty() && !source_protocol(properties).ends_with("SSL")) return;
  const auto tls = own.empty() ? checked_tls_options(properties) : checked_tls_options(own, "schema.registry.");
  if (!own.empty() && !tls.keys.bytes.empty())
    out.warnings.emplace_back("schema.registry.ssl.keystore.* is ignored: links send no certificate to a registry.");
  if (tls.trust.bytes.empty()) return;
  out.set(link::key::registry_truststore, tls.trust.bytes);
  out.set(link::key::registry_truststore_password, tls.trust.password);
}

void add_registry_bearer(const client_settings& properties, link_changes& out) {
  if (registry_value(properties, "bearer.auth.credentials.source").empty()) return;
  if (out.has(link::key::registry_user_info)) {
    out.warnings.emplace_back("bearer.auth.* is ignored, because the registry has basic authentication.");
    return;
  }
  const auto bearer = read_bearer_properties(properties);
  for (const auto& [name, value] : bearer.stored) out.set(name, value);
  if (bearer.parsed.is_enabled()) return;
  out.warnings.emplace_back(
      "bearer.auth.* is ignored: bearer.auth.credentials.source must be STATIC_TOKEN, OAUTHBEARER or "
      "SASL_OAUTHBEARER_INHERIT.");
}

}  // namespace

void link_changes::set(std::string_view key, std::string value) {
  if (!value.empty()) settings.push_back({std::string(key), std::move(value)});
}

bool link_changes::has(std::string_view key) const {
  return std::ranges::any_of(settings, [key](const auto& setting) { return setting.key == key && setting.value; });
}

link_changes source_connection_settings(const std::string& bootstrap, const client_settings& properties) {
  link_changes out;
  reject_librdkafka_properties(properties);
  const auto name = source_protocol(properties);
  if (!name.starts_with("SASL") && properties.contains("sasl.jaas.config"))
    out.warnings.push_back("sasl.jaas.config is not used for the source's brokers, because security.protocol is " +
                           name + ".");
  out.set(link::key::bootstrap_servers, bootstrap);
  out.set(link::key::security_protocol, name);
  if (name.ends_with("SSL")) add_source_tls(properties, out);
  if (name.starts_with("SASL")) add_source_sasl(bootstrap, properties, out);
  return out;
}

link_changes source_registry_settings(const std::string& url, const client_settings& properties) {
  const auto address = net::parse_web_address(url);
  if (!address) throw usage("Invalid --schema-registry: " + address.error().detail);
  if (address->path.find_first_of("@?#,") != std::string::npos || url.find(",http") != std::string::npos)
    throw usage("Invalid --schema-registry: expected one URL without a query; percent-encode a password in it");
  // The URL is shown by `link describe`, so its user info moves to a secret setting.
  auto visible = url;
  const auto authority = url.find("://") + 3;
  if (const auto at = url.rfind('@'); at != std::string::npos) visible.erase(authority, at + 1 - authority);
  link_changes out;
  out.set(link::key::registry_url, std::move(visible));
  out.set(link::key::registry_user_info, address->login.empty() ? registry_user_info(properties) : address->login);
  if (address->is_secure) add_registry_truststore(properties, out);
  add_registry_bearer(properties, out);
  return out;
}

}  // namespace jackdaw::cli
