#include "jackdaw/security/oidc.hpp"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <boost/json/parse.hpp>
#include <charconv>
#include <set>

#include "claim_filter.hpp"
#include "digests.hpp"
#include "jackdaw/base/uri.hpp"
#include "json_text.hpp"

namespace jackdaw::security {
namespace {

constexpr auto oidc_hash = metadata::scram_mechanism::sha_256;

std::string form_field(std::string_view name, std::string_view value) {
  return '&' + std::string(name) + '=' + uri_encode(value);
}

// A fragment cannot change the redirect's host or path. The size limit keeps the cookie below 4 KiB.
bool is_console_view(std::string_view text) {
  return text.starts_with("#/") && text.size() <= 1024 &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

// Empty if the text is not a JSON object.
boost::json::object oidc_json_object(std::string_view json) {
  boost::system::error_code invalid;
  auto value = boost::json::parse(json, invalid);
  if (invalid || !value.is_object()) return {};
  return std::move(value.as_object());
}

bool lists_client_authentication(const boost::json::object& document, std::string_view method) {
  const auto* methods = document.if_contains("token_endpoint_auth_methods_supported");
  return methods != nullptr && methods->is_array() &&
         std::ranges::any_of(methods->as_array(), [method](const boost::json::value& entry) {
           return entry.is_string() && std::string_view(entry.as_string()) == method;
         });
}

}  // namespace

oidc_state_signer::oidc_state_signer(std::string_view cluster_key, std::string_view configured_secret)
    : key_(hmac_of(oidc_hash, hmac_of(oidc_hash, cluster_key, "OpenID Connect state"), configured_secret)) {}

std::string oidc_state_signer::derive(std::string_view purpose, std::string_view text) const {
  return to_base64url(hmac_of(oidc_hash, key_, std::string(purpose) + ':' + std::string(text)));
}

std::string oidc_state_signer::cookie_name() const { return "jackdaw_oidc_" + derive("name", {}).substr(0, 8); }

// EXPIRES.RANDOM.RETURN_TO.SIGNATURE. The attempt's secrets are derived from it, so the browser never has the verifier.
std::string oidc_state_signer::sign(std::string_view random, std::string_view return_to, timestamp_ms expires) const {
  const auto payload = std::to_string(expires.value) + '.' + to_base64url(random) + '.' +
                       to_base64url(is_console_view(return_to) ? return_to : "#/");
  return payload + '.' + derive("signature", payload);
}

std::optional<oidc_attempt> oidc_state_signer::verify(std::string_view cookie, timestamp_ms now) const {
  const auto end = cookie.rfind('.');
  if (end == std::string_view::npos) return std::nullopt;
  const auto payload = cookie.substr(0, end);
  if (!are_same_secrets(derive("signature", payload), cookie.substr(end + 1))) return std::nullopt;
  timestamp_ms expires{};
  const auto parsed = std::from_chars(payload.data(), payload.data() + payload.size(), expires.value);
  auto return_to = from_base64url(payload.substr(payload.rfind('.') + 1));
  if (parsed.ec != std::errc{} || expires <= now || !return_to) return std::nullopt;
  return oidc_attempt{derive("state", payload), derive("nonce", payload), derive("verifier", payload),
                      std::move(*return_to)};
}

result<oidc_claim_check> make_oidc_claim_check(std::string_view own,
                                               const std::vector<std::shared_ptr<const claim_filter>>& of_listeners) {
  oidc_claim_check check{std::string(own), nullptr, own.empty()};
  if (check.is_inherited) {
    std::set<std::string> texts;  // independent of this node's number and order of listeners
    for (const auto& filter : of_listeners) texts.insert(filter->text());
    for (const auto& text : texts) check.text += (check.text.empty() ? "(" : " && (") + text + ')';
  }
  if (check.text.empty()) return check;
  // A provider can put a claim only in access tokens, so its absence from an ID token must not satisfy a negation.
  using dialect = claim_filter::dialect;
  auto filter = check.is_inherited
                    ? claim_filter::parse(check.text, dialect::strimzi, claim_filter::absent_claim::is_unknown)
                    : claim_filter::parse(check.text, dialect::strict);
  if (!filter) return filter.error();
  check.filter = std::make_shared<const claim_filter>(std::move(*filter));
  return check;
}

result<oidc_endpoints> parse_oidc_discovery(std::string_view json, std::string_view issuer) {
  const auto document = oidc_json_object(json);
  oidc_endpoints endpoints{text_in(document, "authorization_endpoint"), text_in(document, "token_endpoint"),
                           text_in(document, "jwks_uri"), text_in(document, "userinfo_endpoint")};
  if (endpoints.authorization.empty() || endpoints.token.empty() || endpoints.jwks.empty())
    return fail(errc::corrupt, "the discovery document lacks authorization_endpoint, token_endpoint or jwks_uri");
  if (const auto received = text_in(document, "issuer"); received != issuer) {
    return fail(errc::corrupt, "the discovery document has the issuer \"" + printable_oidc_text(received) +
                                   "\", expected \"" + std::string(issuer) + '"');
  }
  endpoints.needs_secret_in_body = lists_client_authentication(document, "client_secret_post") &&
                                   !lists_client_authentication(document, "client_secret_basic");
  return endpoints;
}

std::string oidc_authorization_url(const oidc_client& client, const oidc_endpoints& endpoints,
                                   const oidc_attempt& attempt) {
  const bool has_query = endpoints.authorization.find('?') != std::string::npos;
  return endpoints.authorization + (has_query ? '&' : '?') + "response_type=code" + form_field("client_id", client.id) +
         form_field("redirect_uri", client.redirect_uri) + form_field("scope", client.scope) +
         form_field("state", attempt.state) + form_field("nonce", attempt.nonce) +
         form_field("code_challenge", to_base64url(hash_of(oidc_hash, attempt.code_verifier))) +
         form_field("code_challenge_method", "S256");
}

bool matches_oidc_state(const oidc_attempt& attempt, std::string_view state) noexcept {
  return are_same_secrets(attempt.state, state);
}

oidc_token_request make_oidc_token_request(const oidc_client& client, const oidc_endpoints& endpoints,
                                           const oidc_attempt& attempt, std::string_view code) {
  const auto body = "grant_type=authorization_code" + form_field("code", code) +
                    form_field("redirect_uri", client.redirect_uri) +
                    form_field("code_verifier", attempt.code_verifier);
  if (endpoints.needs_secret_in_body)
    return {body + form_field("client_id", client.id) + form_field("client_secret", client.secret), {}};
  return {body, uri_encode(client.id) + ':' + uri_encode(client.secret)};  // RFC 6749, 2.3.1
}

result<oidc_tokens> parse_oidc_token_response(int status, std::string_view json, std::string_view client_secret) {
  if (status != 200) {
    return fail(status == 400 || status == 401 ? errc::invalid_argument : errc::unreachable,
                "the token endpoint returned " + describe_oauth_error(status, json, client_secret));
  }
  const auto response = oidc_json_object(json);
  oidc_tokens tokens{text_in(response, "id_token"), text_in(response, "access_token")};
  if (tokens.id.empty()) return fail(errc::invalid_argument, "the token response has no id_token");
  if (std::ranges::any_of(tokens.access, [](char c) { return c < ' ' || c > '~'; })) tokens.access.clear();
  return tokens;
}

std::string describe_oauth_error(int status, std::string_view json, std::string_view secret) {
  const auto response = oidc_json_object(json);
  const auto member = [&](std::string_view name) {
    auto value = text_in(response, name);
    // A provider can quote the request.
    for (const auto& form : {std::string(secret), uri_encode(secret)}) boost::replace_all(value, form, "[hidden]");
    return printable_oidc_text(value);
  };
  auto text = "HTTP status " + std::to_string(status);
  if (const auto code = member("error"); !code.empty()) text += " and the error \"" + code + '"';
  if (const auto description = member("error_description"); !description.empty()) text += ": " + description;
  return text;
}

std::string printable_oidc_text(std::string_view text) {
  std::string shown(text.substr(0, 200));
  std::ranges::replace_if(
      shown, [](char c) { return c < ' ' || c > '~'; }, '?');
  return shown;
}

}  // namespace jackdaw::security
