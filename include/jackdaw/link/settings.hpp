// The settings of a cluster link. None of them refers to a file, a variable or a credential of the broker.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::link {

namespace key {
// How to reach the source. A change to one replaces them all, so stored credentials never go to a new address.
inline constexpr std::string_view bootstrap_servers = "bootstrap.servers";
inline constexpr std::string_view security_protocol = "security.protocol";
inline constexpr std::string_view sasl_mechanism = "sasl.mechanism";
inline constexpr std::string_view sasl_username = "sasl.username";
inline constexpr std::string_view sasl_password = "sasl.password";
inline constexpr std::string_view sasl_tokenauth = "sasl.tokenauth";
inline constexpr std::string_view oauth_endpoint = "sasl.oauthbearer.token.endpoint.url";
inline constexpr std::string_view oauth_scope = "sasl.oauthbearer.scope";
inline constexpr std::string_view oauth_extensions = "sasl.oauthbearer.extensions";
inline constexpr std::string_view aws_region = "aws.region";
inline constexpr std::string_view aws_session_token = "aws.session.token";
inline constexpr std::string_view kerberos_service = "sasl.kerberos.service.name";
inline constexpr std::string_view keytab = "sasl.kerberos.keytab.content";
inline constexpr std::string_view truststore = "ssl.truststore.content";
inline constexpr std::string_view truststore_password = "ssl.truststore.password";
inline constexpr std::string_view keystore = "ssl.keystore.content";
inline constexpr std::string_view keystore_password = "ssl.keystore.password";
inline constexpr std::string_view key_password = "ssl.key.password";
inline constexpr std::string_view tls_protocols = "ssl.enabled.protocols";
inline constexpr std::string_view cipher_suites = "ssl.cipher.suites";
inline constexpr std::string_view endpoint_identification = "ssl.endpoint.identification.algorithm";
// How to reach its schema registry. The same rule applies.
inline constexpr std::string_view registry_url = "schema.registry.url";
inline constexpr std::string_view registry_user_info = "schema.registry.basic.auth.user.info";
inline constexpr std::string_view registry_truststore = "schema.registry.ssl.truststore.content";
inline constexpr std::string_view registry_truststore_password = "schema.registry.ssl.truststore.password";
inline constexpr std::string_view registry_token = "schema.registry.bearer.auth.token";
inline constexpr std::string_view registry_issuer = "schema.registry.bearer.auth.issuer.endpoint.url";
inline constexpr std::string_view registry_client_id = "schema.registry.bearer.auth.client.id";
inline constexpr std::string_view registry_client_secret = "schema.registry.bearer.auth.client.secret";
inline constexpr std::string_view registry_scope = "schema.registry.bearer.auth.scope";
inline constexpr std::string_view registry_logical_cluster = "schema.registry.bearer.auth.logical.cluster";
inline constexpr std::string_view registry_identity_pool = "schema.registry.bearer.auth.identity.pool.id";
// What to copy, and how fast.
inline constexpr std::string_view topics = "topics";
inline constexpr std::string_view excluded_topics = "topics.exclude";
inline constexpr std::string_view groups = "groups";
inline constexpr std::string_view sync_acls = "sync.acls";
inline constexpr std::string_view sync_quotas = "sync.quotas";
inline constexpr std::string_view sync_interval = "sync.interval.ms";
inline constexpr std::string_view replication_factor = "replication.factor";
inline constexpr std::string_view bandwidth = "bandwidth.bytes.per.second";
inline constexpr std::string_view memory = "memory.bytes";
}  // namespace key

struct source_endpoint {
  std::string host;
  std::uint16_t port = 0;
  auto operator<=>(const source_endpoint&) const = default;
};
std::string to_string(const source_endpoint& at);
bool is_valid_host(std::string_view host) noexcept;

struct source_security {
  bool uses_tls = false;
  std::string truststore;  // PEM, PKCS12 or JKS; empty: the system's certificate authorities
  std::string truststore_password;
  std::string keystore;
  std::string keystore_password;
  std::string key_password;
  std::vector<std::string> tls_protocols;  // empty: the defaults
  std::vector<std::string> cipher_suites;
  bool checks_host = true;

  std::string mechanism;  // empty: no SASL
  std::string user;       // with `oauth_endpoint`: the client ID
  std::string password;   // for OAUTHBEARER: the token, or the client secret
  bool is_delegation_token = false;
  std::string oauth_endpoint;
  std::string oauth_scope;
  std::vector<std::string> oauth_extensions;  // each is NAME=VALUE; stored one per line
  // If set, the link authenticates with AWS IAM: `user` is the access key ID, and `password` the secret access key.
  std::string aws_region;
  std::string aws_session_token;
  // For GSSAPI: `user` is the principal, and `keytab` has the bytes of a keytab file.
  std::string kerberos_service;
  std::string keytab;

  bool operator==(const source_security&) const = default;
};

// Either a static token, or the client credentials with which to request one from `issuer`.
struct bearer_settings {
  std::string token;
  std::string issuer;
  std::string client_id;
  std::string client_secret;
  std::string scope;
  std::string logical_cluster;
  std::string identity_pool;

  bool is_enabled() const noexcept { return !token.empty() || !issuer.empty(); }
  bool operator==(const bearer_settings&) const = default;
};

struct registry_settings {
  std::string url;  // empty: schemas are not copied
  std::string user_info;
  std::string truststore;
  std::string truststore_password;
  bearer_settings bearer{};
  bool operator==(const registry_settings&) const = default;
};

// A Java regular expression that must match a whole name. Thread-safe.
class name_pattern {
 public:
  static result<name_pattern> compile(std::string_view pattern);
  // A default-constructed pattern matches every name.
  bool matches(std::string_view name) const;
  // Matches the names that this pattern matches and `excluded` does not. A default-constructed one excludes nothing.
  name_pattern without(const name_pattern& excluded) const;

 private:
  struct compiled;
  std::shared_ptr<const compiled> compiled_;
  std::shared_ptr<const compiled> excluded_;
};

struct settings {
  std::vector<source_endpoint> bootstrap;
  std::shared_ptr<const source_security> security;  // never null
  registry_settings registry;
  name_pattern topics;
  name_pattern groups;
  bool syncs_acls = false;
  bool syncs_quotas = false;
  duration sync_interval = std::chrono::seconds(5);
  std::int16_t replication_factor = -1;  // -1: the source's, up to the number of brokers
  // Per broker.
  std::int64_t bytes_per_second = INT64_MAX;
  std::int64_t memory_bytes = 64 << 20;
};

// Errors name the key and the fix, and never quote a secret. Unknown keys are rejected.
result<settings> parse_settings(const metadata::config_map& stored);
// Reads only the registry's bearer token settings.
result<bearer_settings> parse_bearer_settings(const metadata::config_map& stored);
result<void> check_link_name(std::string_view name);

// Whether the value must never be shown or logged. True for unknown keys.
bool is_secret(std::string_view key) noexcept;

struct setting_change {
  std::string key;
  std::optional<std::string> value;  // nothing: removed
};
metadata::config_map changed_settings(metadata::config_map stored, const std::vector<setting_change>& changes);
bool has_same_connection(const metadata::config_map& a, const metadata::config_map& b);

// Whether a link copies this topic config. The others describe the local cluster, such as min.insync.replicas.
bool is_followed_config(std::string_view key) noexcept;
// False for the internal topics of Kafka and of the schema registry.
bool can_be_mirrored(std::string_view topic) noexcept;

}  // namespace jackdaw::link
