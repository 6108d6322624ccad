#include "oidc_settings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/net/http_client.hpp"
#include "jackdaw/net/tls.hpp"

namespace jackdaw::app {
namespace {

constexpr std::string_view public_url_key = "jackdaw.console.public.url";
constexpr std::string_view oidc_issuer_key = "jackdaw.console.oidc.issuer.url";
constexpr std::string_view oidc_client_id_key = "jackdaw.console.oidc.client.id";
constexpr std::string_view oidc_secret_key = "jackdaw.console.oidc.client.secret";

// Browsers and the HTTP client could disagree about the host of a URL with one of the excluded characters.
result<net::web_address> parse_plain_url(const std::string& url) {
  const auto is_plain = [](char c) { return c > ' ' && c <= '~' && c != '@' && c != '#' && c != '\\'; };
  if (!std::ranges::all_of(url, is_plain)) return fail(errc::invalid_argument, "the URL has an invalid character");
  return net::parse_web_address(url);
}

error invalid_url_setting(std::string_view key, std::string_view expected) {
  return fail(errc::invalid_argument,
              fmt::format("Invalid value for {}: expected {} without credentials, query or fragment", key, expected));
}

result<console::public_url> parse_public_url(const std::string& text) {
  const auto address = parse_plain_url(text);
  if (!address || text.find('?') != std::string::npos)
    return invalid_url_setting(public_url_key, "an http:// or https:// URL");
  const bool is_ipv6 = address->host.find(':') != std::string::npos;
  std::string origin = address->is_secure ? "https://" : "http://";
  origin += to_lower(is_ipv6 ? '[' + address->host + ']' : address->host);
  if (address->port != (address->is_secure ? "443" : "80")) origin += ':' + address->port;
  return console::public_url{origin + address->path + (address->path.ends_with('/') ? "" : "/"), origin};
}

result<std::shared_ptr<const net::tls_context>> read_provider_trust(const std::string& path) {
  auto bytes = disk::whole_file(path);
  if (!bytes) return bytes.error();
  // An empty store would select the system's certificate authorities.
  if (bytes->empty()) return fail(errc::invalid_argument, path + " is empty");
  net::tls_options options;
  options.trust.bytes = std::move(*bytes);
  auto context = net::tls_context::for_client(options);
  if (!context) return context.error();
  return std::shared_ptr<const net::tls_context>(std::move(*context));
}

std::string oidc_scope_of(const broker_config& config) {
  std::string scope = "openid";
  for (const auto& name : setting<config_list>(config, "jackdaw.console.oidc.scopes")) {
    if (name != "openid") scope += ' ' + name;
  }
  return scope;
}

result<security::claim_path> read_console_groups_claim(const broker_config& config) {
  constexpr std::string_view key = "jackdaw.oauth.groups.claim";
  const auto claim_of = [&](const listener_config& l) {
    const auto value = value_of_listener(config, l.name, key);
    return value.is_null() ? std::string() : std::string(value.text());
  };
  if (const auto claim = claim_of(config.console_listeners.front()); !claim.empty()) {
    auto path = security::claim_path::parse(claim);
    if (!path) return fail(errc::invalid_argument, fmt::format("Invalid {}: {}", key, path.error().detail));
    return path;
  }
  // Users without groups would bypass the DENY ACLs that apply to them on that listener.
  for (const auto& l : config.listeners) {
    if (claim_of(l).empty()) continue;
    return fail(errc::invalid_argument,
                fmt::format("Missing setting for single sign-on: listener {} has a groups claim, so set "
                            "listener.name.console.{} too",
                            l.name, key));
  }
  return security::claim_path{};
}

result<security::oidc_claim_check> read_oidc_claim_check(const broker_config& config,
                                                         const std::vector<security::login_policy>& policies) {
  constexpr std::string_view key = "jackdaw.console.oidc.claim.check";
  std::vector<std::shared_ptr<const security::claim_filter>> of_listeners;
  for (const auto& policy : policies) {
    if (policy.tokens.claim_check && std::ranges::count(config.listeners, policy.listener, &listener_config::name) != 0)
      of_listeners.push_back(policy.tokens.claim_check);
  }
  auto check = security::make_oidc_claim_check(setting<std::string>(config, key), of_listeners);
  if (!check) return fail(errc::invalid_argument, fmt::format("Invalid {}: {}", key, check.error().detail));
  return check;
}

result<oidc_settings> read_oidc_settings(const broker_config& config, const console::public_url& url) {
  const auto text = [&config](std::string_view key) { return setting<std::string>(config, key); };
  oidc_settings out;
  out.client = {text(oidc_issuer_key), text(oidc_client_id_key), text(oidc_secret_key),
                fmt::format("{}api/v1{}", url.text, console::oidc_callback_path), oidc_scope_of(config)};
  constexpr std::string_view secure_url = "an https:// URL (http:// only for a loopback host)";
  if (!is_https_or_loopback(out.client.issuer) || out.client.issuer.find('?') != std::string::npos)
    return invalid_url_setting(oidc_issuer_key, secure_url);
  if (!is_https_or_loopback(url.text)) return invalid_url_setting(public_url_key, secure_url);
  out.principal_claim = text("jackdaw.console.oidc.principal.claim");
  out.principal_prefix = text("jackdaw.console.oidc.principal.prefix");
  out.session_timeout_ms = setting<std::int64_t>(config, "jackdaw.console.oidc.session.timeout.ms");
  auto groups_claim = read_console_groups_claim(config);
  if (!groups_claim) return groups_claim.error();
  out.groups_claim = std::move(*groups_claim);
  constexpr std::string_view required_key = "jackdaw.oauth.groups.claim.required";
  out.requires_groups = value_of_listener(config, config.console_listeners.front().name, required_key).boolean();
  if (out.requires_groups && !out.groups_claim.is_set())
    return fail(errc::invalid_argument,
                fmt::format("Invalid {}: it requires jackdaw.oauth.groups.claim", required_key));
  if (const auto file = text("jackdaw.console.oidc.ca.file"); !file.empty()) {
    auto tls = read_provider_trust(file);
    if (!tls) return fail(errc::invalid_argument, "Invalid jackdaw.console.oidc.ca.file: " + tls.error().detail);
    out.tls = std::move(*tls);
  }
  return out;
}

}  // namespace

std::string oidc_settings::fingerprint() const {
  return client.issuer + '\0' + client.id + '\0' + client.scope + '\0' + principal_claim + '\0' + principal_prefix +
         '\0' + groups_claim.text + '\0' + claim_check.text + (requires_groups ? "\nrequired" : "");
}

bool is_https_or_loopback(const std::string& url) {
  const auto address = parse_plain_url(url);
  if (!address) return false;
  const auto& host = address->host;
  // A DNS name can also start with "127.".
  const bool is_ipv4_loopback = host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos;
  return address->is_secure || host == "localhost" || host == "::1" || is_ipv4_loopback;
}

result<console_settings> read_console_settings(const broker_config& config,
                                               const std::vector<security::login_policy>& policies) {
  console_settings out;
  if (config.console_listeners.empty()) return out;
  const auto is_set = [&config](std::string_view key) { return !setting<std::string>(config, key).empty(); };
  if (is_set(public_url_key)) {
    auto url = parse_public_url(setting<std::string>(config, public_url_key));
    if (!url) return url.error();
    out.url = std::move(*url);
  }
  if (!is_set(oidc_issuer_key) && !is_set(oidc_client_id_key) && !is_set(oidc_secret_key)) return out;
  for (const auto key : {oidc_issuer_key, oidc_client_id_key, oidc_secret_key, public_url_key}) {
    if (!is_set(key)) return fail(errc::invalid_argument, fmt::format("Missing setting for single sign-on: {}", key));
  }
  auto oidc = read_oidc_settings(config, *out.url);
  if (!oidc) return oidc.error();
  auto check = read_oidc_claim_check(config, policies);
  if (!check) return check.error();
  oidc->claim_check = std::move(*check);
  out.oidc = std::move(*oidc);
  return out;
}

}  // namespace jackdaw::app
