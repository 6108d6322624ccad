#include "jackdaw/security/web_tokens.hpp"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/json/parse.hpp>
#include <cmath>
#include <optional>

#include "claim_filter.hpp"
#include "claim_lookup.hpp"
#include "digests.hpp"
#include "jackdaw/base/utf8.hpp"
#include "json_text.hpp"

namespace jackdaw::security {
namespace {

namespace json = boost::json;

std::optional<json::object> object_in(std::string_view part) {
  const auto text = from_base64url(part);
  boost::system::error_code wrong;
  auto value = text ? json::parse(*text, wrong) : json::value();
  if (wrong || !value.is_object()) return std::nullopt;
  return std::move(value.as_object());
}

// Seconds, maybe with a fraction.
std::optional<timestamp_ms> time_of(const json::object& from, std::string_view key) {
  const auto* found = from.if_contains(key);
  if (found == nullptr || !found->is_number()) return std::nullopt;
  const double seconds = found->is_double()  ? found->as_double()
                         : found->is_int64() ? static_cast<double>(found->as_int64())
                                             : static_cast<double>(found->as_uint64());
  constexpr double latest = 1e14;
  if (!(seconds >= 0 && seconds < latest)) return std::nullopt;
  return timestamp_ms{static_cast<std::int64_t>(std::floor(seconds * 1000))};
}

bool names_one_of(const json::object& claims, const std::vector<std::string>& wanted) {
  const auto* found = claims.if_contains("aud");
  if (found == nullptr) return false;
  const auto is_wanted = [&wanted](const json::value& v) {
    return v.is_string() && std::find(wanted.begin(), wanted.end(), std::string_view(v.as_string())) != wanted.end();
  };
  if (!found->is_array()) return is_wanted(*found);
  return std::any_of(found->as_array().begin(), found->as_array().end(), is_wanted);
}

error wrong(std::string why) { return fail(errc::invalid_argument, std::move(why)); }

result<void> check_signature(std::string_view signed_text, std::string_view signature, const json::object& header,
                             const token_rules& rules) {
  const auto algorithm = text_in(header, "alg");
  if (rules.keys_url.empty()) {
    return algorithm == "none" && signature.empty()
               ? result<void>()
               : wrong("only unsigned tokens are accepted because sasl.oauthbearer.jwks.endpoint.url is not set");
  }
  const auto keys = rules.source->keys();
  if (!keys) return wrong("the issuer's JWKS has not been loaded yet");
  const auto id = text_in(header, "kid");
  const auto bytes = from_base64url(signature);
  if (bytes && keys->is_signed(id, algorithm, signed_text, *bytes)) return {};
  if (id.empty() || !keys->has(id)) rules.source->miss();
  return wrong(keys->has(id) ? "invalid signature"
                             : "signing key " + std::string(utf8_prefix(id, 100)) + " is not in the issuer's JWKS");
}

// OpenID Connect Core, 3.1.3.7.
result<void> check_id_token(const json::object& claims, const token_rules& rules) {
  if (!rules.nonce.empty() && text_in(claims, "nonce") != rules.nonce)
    return wrong("the nonce does not match the sign-in request");
  if (rules.authorized_party.empty()) return {};
  const auto* audience = claims.if_contains("aud");
  const bool has_several = audience != nullptr && audience->is_array() && audience->as_array().size() > 1;
  if ((has_several || claims.contains("azp")) && text_in(claims, "azp") != rules.authorized_party)
    return wrong("the authorized party (azp) does not match the client ID");
  return {};
}

result<std::string> principal_in(const json::object& claims, const token_rules& rules) {
  if (rules.principal_claims.empty()) {
    auto subject = text_in(claims, rules.subject_claim);
    if (subject.empty()) return wrong("missing claim " + rules.subject_claim);
    return subject;
  }
  for (const auto& [path, prefix] : rules.principal_claims) {
    const auto* found = find_nested_claim(claims, path);
    if (found == nullptr || found->is_null()) continue;
    if (!found->is_string() || found->as_string().empty()) return wrong("claim " + path.text + " is not a name");
    return prefix + std::string(std::string_view(found->as_string()));
  }
  return wrong("missing claim " + rules.principal_claims.front().path.text);
}

result<void> check_strimzi_claims(const json::object& claims, const token_rules& rules) {
  if (rules.requires_bearer_type && rules.authorized_party.empty() &&
      text_in(claims, claims.contains("typ") ? "typ" : "token_type") != "Bearer")
    return wrong("the typ claim is not Bearer: if the provider omits it, set oauth.check.access.token.type=false");
  if (rules.claim_check && !rules.claim_check->accepts(claims))
    return wrong("the claims do not satisfy oauth.custom.claim.check");
  return {};
}

// A claim's text for the log: bounded, and on one line.
std::string loggable_claim(std::string_view text) {
  std::string out(utf8_prefix(text, 200));
  std::replace_if(
      out.begin(), out.end(), [](unsigned char c) { return c < ' '; }, '?');
  return out;
}

// auth=Bearer TOKEN, among fields that \x01 ends, behind the header of GS2.
std::optional<std::string_view> token_in(std::string_view message) {
  constexpr char end = 1;
  constexpr std::string_view field = "auth=bearer ";  // in any case (RFC 7628, 3.1)
  const auto at = message.find(end);
  if (!message.starts_with("n,") || at == std::string_view::npos) return std::nullopt;
  for (auto rest = message.substr(at + 1); !rest.empty();) {
    const auto size = std::min(rest.find(end), rest.size());
    const auto one = rest.substr(0, size);
    const auto token = one.find_first_not_of(' ', field.size());
    if (token != std::string_view::npos && boost::istarts_with(one, field)) return one.substr(token);
    rest.remove_prefix(std::min(size + 1, rest.size()));
  }
  return std::nullopt;
}

class oauth_exchange final : public sasl_exchange {
 public:
  oauth_exchange(const token_rules& rules, timestamp_ms now) : rules_(rules), now_(now) {}

  sasl_outcome step(std::string_view message) override {
    sasl_outcome out;
    if (!reason_.empty()) {  // the client has read why
      out.reason = reason_;
      return out;
    }
    const auto token = token_in(message);
    if (!token) {
      out.reason = "the initial OAUTHBEARER message has no token";
      return out;
    }
    const auto verified = verify_token(*token, rules_, now_);
    if (!verified) {
      reason_ = "token rejected: " + verified.error().detail;
      out.what = sasl_outcome::state::more;
      out.answer = R"({"status":"invalid_token"})";
      return out;
    }
    out.what = sasl_outcome::state::done;
    out.user = verified->subject;
    out.groups = verified->groups;
    out.lasts_ms = std::max<std::int64_t>(verified->expires.value - now_.value, 1);
    return out;
  }

 private:
  const token_rules& rules_;
  timestamp_ms now_;
  std::string reason_;
};

}  // namespace

result<verified_token> verify_token(std::string_view token, const token_rules& rules, timestamp_ms now) {
  const auto first = token.find('.');
  const auto second = first == std::string_view::npos ? first : token.find('.', first + 1);
  if (second == std::string_view::npos) return wrong("malformed JWT: expected three dot-separated parts");
  const auto header = object_in(token.substr(0, first));
  const auto claims = object_in(token.substr(first + 1, second - first - 1));
  if (!header || !claims) return wrong("malformed JWT: the header or claims are not valid JSON");
  if (auto checked = check_signature(token.substr(0, second), token.substr(second + 1), *header, rules); !checked)
    return checked.error();
  auto principal = principal_in(*claims, rules);
  if (!principal) return principal.error();
  verified_token out{std::move(*principal)};
  const auto expires = time_of(*claims, "exp");
  if (!expires || expires->value + rules.skew_ms <= now.value) return wrong("the token has expired");
  const auto begins = time_of(*claims, "nbf");
  if (begins && begins->value - rules.skew_ms > now.value) return wrong("the token is not valid yet");
  if (!rules.issuer.empty() && text_in(*claims, "iss") != rules.issuer)
    return wrong("the issuer does not match sasl.oauthbearer.expected.issuer (expected=" + rules.issuer +
                 " received=" + loggable_claim(text_in(*claims, "iss")) + ")");
  if (!rules.audiences.empty() && !names_one_of(*claims, rules.audiences))
    return wrong("the audience does not match sasl.oauthbearer.expected.audience");
  if (auto checked = check_id_token(*claims, rules); !checked) return checked.error();
  if (auto checked = check_strimzi_claims(*claims, rules); !checked) return checked.error();
  auto groups = groups_in(*claims, rules.groups_claim);
  if (!groups) return groups.error();
  out.groups = std::move(*groups);
  out.expires = *expires;
  out.profile = {text_in(*claims, "name"), text_in(*claims, "email"), text_in(*claims, "preferred_username"),
                 text_in(*claims, "oid")};
  return out;
}

std::unique_ptr<sasl_exchange> make_oauth_exchange(const token_rules& rules, timestamp_ms now) {
  return std::make_unique<oauth_exchange>(rules, now);
}

}  // namespace jackdaw::security
