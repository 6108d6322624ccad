#include "jackdaw/link/settings.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <charconv>

#include "jackdaw/base/java_regex.hpp"
#include "jackdaw/base/text.hpp"
#include "managed_settings.hpp"

namespace jackdaw::link {
namespace {

using metadata::config_map;

enum class key_group : std::uint8_t { connection, registry, other };

struct key_row {
  std::string_view name;
  key_group group;
  bool is_secret = false;
};

constexpr key_row key_rows[] = {
    {key::bootstrap_servers, key_group::connection},
    {key::security_protocol, key_group::connection},
    {key::sasl_mechanism, key_group::connection},
    {key::sasl_username, key_group::connection, true},
    {key::sasl_password, key_group::connection, true},
    {key::sasl_tokenauth, key_group::connection},
    {key::oauth_endpoint, key_group::connection},
    {key::oauth_scope, key_group::connection},
    {key::oauth_extensions, key_group::connection, true},
    {key::aws_region, key_group::connection},
    {key::aws_session_token, key_group::connection, true},
    {key::kerberos_service, key_group::connection},
    {key::keytab, key_group::connection, true},
    {key::truststore, key_group::connection, true},
    {key::truststore_password, key_group::connection, true},
    {key::keystore, key_group::connection, true},
    {key::keystore_password, key_group::connection, true},
    {key::key_password, key_group::connection, true},
    {key::tls_protocols, key_group::connection},
    {key::cipher_suites, key_group::connection},
    {key::endpoint_identification, key_group::connection},
    {key::registry_url, key_group::registry},
    {key::registry_user_info, key_group::registry, true},
    {key::registry_truststore, key_group::registry, true},
    {key::registry_truststore_password, key_group::registry, true},
    {key::registry_token, key_group::registry, true},
    {key::registry_issuer, key_group::registry},
    {key::registry_client_id, key_group::registry, true},
    {key::registry_client_secret, key_group::registry, true},
    {key::registry_scope, key_group::registry},
    {key::registry_logical_cluster, key_group::registry},
    {key::registry_identity_pool, key_group::registry},
    {key::topics, key_group::other},
    {key::excluded_topics, key_group::other},
    {key::groups, key_group::other},
    {key::sync_acls, key_group::other},
    {key::sync_quotas, key_group::other},
    {key::sync_interval, key_group::other},
    {key::replication_factor, key_group::other},
    {key::bandwidth, key_group::other},
    {key::memory, key_group::other},
};

constexpr std::size_t store_bytes_max = 1 << 20;
constexpr std::size_t text_bytes_max = 16 << 10;

const key_row* find_key_row(std::string_view name) noexcept {
  const auto* row = std::ranges::find(key_rows, name, &key_row::name);
  return row != std::end(key_rows) ? row : nullptr;
}

key_group group_of(std::string_view name) noexcept {
  const auto* row = find_key_row(name);
  return row != nullptr ? row->group : key_group::other;
}

std::vector<std::string> split_list(std::string_view list) { return list_items(list, " \t"); }

std::optional<std::int64_t> to_integer(std::string_view text) {
  std::int64_t value = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
  if (parsed.ec != std::errc{} || parsed.ptr != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<source_endpoint> to_endpoint(std::string_view text) {
  if (const auto scheme = text.find("://"); scheme != std::string_view::npos) text.remove_prefix(scheme + 3);
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  auto host = text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  const auto port = to_integer(text.substr(colon + 1));
  if (!is_valid_host(host) || !port || *port < 1 || *port > UINT16_MAX) return std::nullopt;
  return source_endpoint{std::string(host), static_cast<std::uint16_t>(*port)};
}

// Reads settings and keeps the first problem.
class settings_reader {
 public:
  explicit settings_reader(const config_map& stored) : stored_(stored) {}

  std::string text(std::string_view name, std::string_view otherwise = {}) const {
    const auto found = stored_.find(name);
    return found != stored_.end() ? found->second : std::string(otherwise);
  }
  bool flag(std::string_view name) { return choice(name, {"false", "true"}) == "true"; }
  // The first of `choices` is the default.
  std::string choice(std::string_view name, std::initializer_list<std::string_view> choices) {
    auto value = text(name, *choices.begin());
    if (std::ranges::count(choices, value) == 0)
      reject(name, fmt::format("one of \"{}\"", fmt::join(choices, "\", \"")));
    return value;
  }
  std::int64_t number(std::string_view name, std::int64_t min, std::int64_t max, std::int64_t otherwise) {
    if (!stored_.contains(name)) return otherwise;
    const auto value = to_integer(text(name));
    if (value && *value >= min && *value <= max) return *value;
    reject(name, fmt::format("an integer from {} to {}", min, max));
    return otherwise;
  }
  name_pattern pattern(std::string_view name) {
    if (!stored_.contains(name)) return {};
    auto compiled = name_pattern::compile(text(name));
    if (!compiled) reject(name, "a regular expression, such as orders.* (" + compiled.error().detail + ")");
    return compiled ? *compiled : name_pattern{};
  }
  // The value is not quoted, because it may contain a password.
  std::string url(std::string_view name) {
    auto value = text(name);
    const bool is_http = value.starts_with("http://") || value.starts_with("https://");
    if (!value.empty() && (!is_http || value.find_first_of("@?# \t\r\n") != std::string::npos))
      require(false, fmt::format("Invalid value for {}: expected an HTTP(S) URL without credentials or a query", name));
    return value;
  }
  void reject(std::string_view name, const std::string& expected) {
    require(false, fmt::format("Invalid value \"{:.200}\" for {}: expected {}", text(name), name, expected));
  }
  void require(bool holds, std::string problem) {
    if (!holds && problem_.empty()) problem_ = std::move(problem);
  }
  const config_map& stored() const noexcept { return stored_; }
  const std::string& problem() const noexcept { return problem_; }

 private:
  const config_map& stored_;
  std::string problem_;
};

void read_sasl(settings_reader& in, source_security& out) {
  out.mechanism = in.choice(key::sasl_mechanism,
                            {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "AWS_MSK_IAM", "GSSAPI"});
  out.user = in.text(key::sasl_username);
  out.password = in.text(key::sasl_password);
  out.is_delegation_token = in.flag(key::sasl_tokenauth);
  out.oauth_endpoint = in.url(key::oauth_endpoint);
  out.oauth_scope = in.text(key::oauth_scope);
  in.require(
      out.mechanism == "GSSAPI" || (!out.password.empty() && (!out.user.empty() || out.mechanism == "OAUTHBEARER")),
      "Missing SASL credentials for the source: set sasl.jaas.config in the file for --source-config");
  if (const auto read = read_managed_sasl(in.stored(), out); !read) in.require(false, read.error().detail);
}

source_security read_security(settings_reader& in) {
  source_security out;
  const auto protocol = in.choice(key::security_protocol, {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"});
  if (protocol.starts_with("SASL")) read_sasl(in, out);
  out.uses_tls = protocol.ends_with("SSL");
  out.truststore = in.text(key::truststore);
  out.truststore_password = in.text(key::truststore_password);
  out.keystore = in.text(key::keystore);
  out.keystore_password = in.text(key::keystore_password);
  out.key_password = in.text(key::key_password);
  out.tls_protocols = split_list(in.text(key::tls_protocols));
  out.cipher_suites = split_list(in.text(key::cipher_suites));
  out.checks_host = !in.choice(key::endpoint_identification, {"https", "HTTPS", ""}).empty();
  return out;
}

std::vector<source_endpoint> read_bootstrap(settings_reader& in) {
  std::vector<source_endpoint> endpoints;
  const auto items = split_list(in.text(key::bootstrap_servers));
  for (const auto& item : items) {
    if (auto at = to_endpoint(item)) endpoints.push_back(std::move(*at));
  }
  if (items.empty() || endpoints.size() != items.size()) in.reject(key::bootstrap_servers, "HOST:PORT[,HOST:PORT...]");
  return endpoints;
}

result<void> check_keys(const config_map& stored) {
  for (const auto& [name, value] : stored) {
    if (find_key_row(name) == nullptr)
      return fail(errc::invalid_argument, fmt::format("Unknown link setting \"{:.200}\"", name));
    const auto limit = name.ends_with(".content") ? store_bytes_max : text_bytes_max;
    if (value.size() > limit)
      return fail(errc::invalid_argument, fmt::format("Value of {} is too large: the limit is {} bytes", name, limit));
  }
  return {};
}

config_map connection_part(config_map all) {
  std::erase_if(all, [](const auto& setting) { return group_of(setting.first) != key_group::connection; });
  return all;
}

}  // namespace

struct name_pattern::compiled {
  explicit compiled(const std::string& pattern) : expression(pattern, RE2::Quiet) {}
  RE2 expression;
};

result<name_pattern> name_pattern::compile(std::string_view pattern) {
  const auto translated = translate_java_regex(pattern);
  if (!translated) return translated.error();
  name_pattern out;
  out.compiled_ = std::make_shared<const compiled>(*translated);
  if (!out.compiled_->expression.ok()) return fail(errc::invalid_argument, out.compiled_->expression.error());
  return out;
}

bool name_pattern::matches(std::string_view name) const {
  if (excluded_ && RE2::FullMatch({name.data(), name.size()}, excluded_->expression)) return false;
  return !compiled_ || RE2::FullMatch({name.data(), name.size()}, compiled_->expression);
}

name_pattern name_pattern::without(const name_pattern& excluded) const {
  auto out = *this;
  out.excluded_ = excluded.compiled_;
  return out;
}

std::string to_string(const source_endpoint& at) {
  return fmt::format(fmt::runtime(at.host.find(':') == std::string::npos ? "{}:{}" : "[{}]:{}"), at.host, at.port);
}

result<settings> parse_settings(const config_map& stored) {
  if (auto checked = check_keys(stored); !checked) return checked.error();
  settings_reader in(stored);
  settings out;
  out.bootstrap = read_bootstrap(in);
  out.security = std::make_shared<const source_security>(read_security(in));
  out.registry = {in.url(key::registry_url), in.text(key::registry_user_info), in.text(key::registry_truststore),
                  in.text(key::registry_truststore_password)};
  auto bearer = parse_bearer_settings(stored);
  if (!bearer) return bearer.error();
  out.registry.bearer = std::move(*bearer);
  out.topics = in.pattern(key::topics).without(in.pattern(key::excluded_topics));
  out.groups = in.pattern(key::groups);
  out.syncs_acls = in.flag(key::sync_acls);
  out.syncs_quotas = in.flag(key::sync_quotas);
  out.sync_interval = std::chrono::milliseconds(in.number(key::sync_interval, 100, 60'000, 5000));
  out.replication_factor = static_cast<std::int16_t>(in.number(key::replication_factor, 1, INT16_MAX, -1));
  out.bytes_per_second = in.number(key::bandwidth, 16 << 10, std::int64_t{1} << 40, out.bytes_per_second);
  out.memory_bytes = in.number(key::memory, 4 << 20, std::int64_t{1} << 36, out.memory_bytes);
  if (!in.problem().empty()) return fail(errc::invalid_argument, in.problem());
  return out;
}

namespace {

bool has_only(std::string_view text, std::string_view punctuation) noexcept {
  return std::ranges::all_of(text, [punctuation](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           punctuation.find(c) != std::string_view::npos;
  });
}

}  // namespace

bool is_valid_host(std::string_view host) noexcept {
  return !host.empty() && host.size() <= 253 && has_only(host, "._-:%");
}

result<void> check_link_name(std::string_view name) {
  if (!name.empty() && name.size() <= 100 && has_only(name, "._-") && name.front() != '-' && name.front() != '.')
    return {};
  return fail(errc::invalid_argument, fmt::format("Invalid link name \"{:.200}\": expected 1 to 100 letters, digits, "
                                                  "'.', '_' or '-', not starting with '.' or '-'",
                                                  name));
}

bool is_secret(std::string_view key) noexcept {
  const auto* row = find_key_row(key);
  return row == nullptr || row->is_secret;
}

config_map changed_settings(config_map stored, const std::vector<setting_change>& changes) {
  for (const auto group : {key_group::connection, key_group::registry}) {
    if (std::ranges::any_of(changes, [group](const auto& change) { return group_of(change.key) == group; }))
      std::erase_if(stored, [group](const auto& setting) { return group_of(setting.first) == group; });
  }
  for (const auto& [name, value] : changes) {
    if (value) {
      stored.insert_or_assign(name, *value);
    } else {
      stored.erase(name);
    }
  }
  return stored;
}

bool has_same_connection(const config_map& a, const config_map& b) { return connection_part(a) == connection_part(b); }

bool is_followed_config(std::string_view key) noexcept {
  constexpr std::string_view followed[] = {"cleanup.policy",
                                           "compression.type",
                                           "delete.retention.ms",
                                           "max.compaction.lag.ms",
                                           "max.message.bytes",
                                           "message.timestamp.after.max.ms",
                                           "message.timestamp.before.max.ms",
                                           "message.timestamp.type",
                                           "min.cleanable.dirty.ratio",
                                           "min.compaction.lag.ms",
                                           "retention.bytes",
                                           "retention.ms",
                                           "segment.bytes",
                                           "segment.jitter.ms",
                                           "segment.ms"};
  return std::ranges::count(followed, key) != 0;
}

bool can_be_mirrored(std::string_view topic) noexcept {
  constexpr std::string_view internal[] = {"__consumer_offsets",
                                           "__transaction_state",
                                           "__share_group_state",
                                           "__remote_log_metadata",
                                           "__cluster_metadata",
                                           "__amazon_msk_canary",
                                           "_schemas"};
  return std::ranges::count(internal, topic) == 0;
}

}  // namespace jackdaw::link
