// These values are sent in SASL messages and HTTP headers, so none may contain a separator. Errors never quote them.
#include "managed_settings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/text.hpp"

namespace jackdaw::link {
namespace {

std::string stored_text(const metadata::config_map& stored, std::string_view name) {
  const auto found = stored.find(name);
  return found != stored.end() ? found->second : std::string();
}

bool is_ascii_token(std::string_view text) noexcept {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~' && c != '"' && c != '\\'; });
}

error invalid_credential(std::string_view name, std::string_view expected) {
  return fail(errc::invalid_argument, fmt::format("Invalid value for {}: expected {}", name, expected));
}

// RFC 7628, 3.1.
bool is_sasl_extension(std::string_view pair) noexcept {
  const auto equals = pair.find('=');
  if (equals == 0 || equals == std::string_view::npos || pair.starts_with("auth=")) return false;
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  return equals + 1 < pair.size() && std::ranges::all_of(pair.substr(0, equals), is_letter) &&
         std::ranges::all_of(pair, [](char c) { return c >= ' ' && c <= '~'; });
}

result<void> check_aws_settings(const source_security& security) {
  const auto is_region_character = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-'; };
  if (security.aws_region.empty() || !std::ranges::all_of(security.aws_region, is_region_character))
    return invalid_credential(key::aws_region, "an AWS Region, such as eu-west-1");
  if (security.mechanism != "AWS_MSK_IAM" && (security.mechanism != "OAUTHBEARER" || !security.oauth_endpoint.empty()))
    return invalid_credential(key::sasl_mechanism, "AWS_MSK_IAM, or OAUTHBEARER without a token endpoint, for AWS IAM");
  if (security.user.empty() || !is_ascii_token(security.user) || !is_ascii_token(security.aws_session_token))
    return invalid_credential("aws.access.key.id or aws.session.token", "ASCII characters without spaces or quotes");
  return {};
}

result<void> read_kerberos_settings(const metadata::config_map& stored, source_security& out) {
  out.kerberos_service = stored_text(stored, key::kerberos_service);
  out.keytab = stored_text(stored, key::keytab);
  if (out.user.empty() || std::ranges::any_of(out.user, [](char c) { return static_cast<unsigned char>(c) < ' '; }))
    return invalid_credential(key::sasl_username, "a Kerberos principal");
  if (out.kerberos_service.empty() || !is_ascii_token(out.kerberos_service))
    return invalid_credential(key::kerberos_service, "a service name, such as kafka");
  if (!out.keytab.starts_with("\x05\x02")) return invalid_credential(key::keytab, "the content of a keytab file");
  return {};
}

}  // namespace

result<void> read_managed_sasl(const metadata::config_map& stored, source_security& out) {
  if (const auto pairs = stored_text(stored, key::oauth_extensions); !pairs.empty()) {
    for (const auto pair : split(pairs, '\n')) out.oauth_extensions.emplace_back(pair);
  }
  if (!std::ranges::all_of(out.oauth_extensions, is_sasl_extension)) {
    return invalid_credential("a SASL extension",
                              "a name of letters other than \"auth\", and a value of printable ASCII characters");
  }
  out.aws_region = stored_text(stored, key::aws_region);
  out.aws_session_token = stored_text(stored, key::aws_session_token);
  if (out.aws_region.empty() && out.mechanism == "GSSAPI") return read_kerberos_settings(stored, out);
  if (out.aws_region.empty() && out.mechanism != "AWS_MSK_IAM") return {};
  return check_aws_settings(out);
}

result<bearer_settings> parse_bearer_settings(const metadata::config_map& stored) {
  for (const auto name :
       {key::registry_token, key::registry_issuer, key::registry_logical_cluster, key::registry_identity_pool}) {
    if (!is_ascii_token(stored_text(stored, name)))
      return invalid_credential(name, "ASCII characters without spaces or quotes");
  }
  bearer_settings out{.token = stored_text(stored, key::registry_token),
                      .issuer = stored_text(stored, key::registry_issuer),
                      .client_id = stored_text(stored, key::registry_client_id),
                      .client_secret = stored_text(stored, key::registry_client_secret),
                      .scope = stored_text(stored, key::registry_scope),
                      .logical_cluster = stored_text(stored, key::registry_logical_cluster),
                      .identity_pool = stored_text(stored, key::registry_identity_pool)};
  if (out.issuer.empty()) return out;
  const bool is_http = out.issuer.starts_with("http://") || out.issuer.starts_with("https://");
  if (!is_http || out.issuer.find_first_of("@?#") != std::string::npos)
    return invalid_credential(key::registry_issuer, "an HTTP(S) URL without credentials or a query");
  if (!out.client_id.empty() && !out.client_secret.empty()) return out;
  return fail(
      errc::invalid_argument,
      "Missing OAuth credentials for the schema registry: set bearer.auth.client.id and bearer.auth.client.secret");
}

}  // namespace jackdaw::link
