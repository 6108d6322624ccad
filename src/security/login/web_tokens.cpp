#include "jackdaw/security/web_tokens.hpp"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/json/parse.hpp>
#include <cmath>
#include <optional>

#include "claim_filter.hpp"
#include "claim_lookup.hpp"
#include "digests.hpp"
#include "jackdaw/base/text.hpp"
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

bool has_audience(const json::object& claims, const token_rules& rules) {
  const auto is_wanted = [&rules](std::string_view name) { return std::ranges::count(rules.audiences, name) != 0; };
  if (const auto* found = claims.if_contains("aud"); found != nullptr && found->is_array()) {
    return std::ranges::any_of(found->as_array(), [&is_wanted](const json::value& v) {
      return v.is_string() && is_wanted(std::string_view(v.as_string()));
    });
  }
  const auto text = text_in(claims, "aud");
  return !text.empty() &&
         (is_wanted(text) || (rules.splits_audience && std::ranges::any_of(split(text, ' '), is_wanted)));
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

// OpenID Connect Core, 5.3.2. A signed response is as trusted as a plain one: it came from the provider directly.
result<json::object> read_userinfo(const json::object& claims, const token_rules& rules) {
  const auto body = rules.fetch_userinfo();
  if (!body) return body.error();
  boost::system::error_code invalid;
  const auto plain = json::parse(*body, invalid);
  std::optional<json::object> info;
  if (plain.is_object()) {
    info = plain.as_object();
  } else if (const auto parts = split(*body, '.'); parts.size() == 3) {
    info = object_in(parts[1]);
  }
  if (!info) return fail(errc::corrupt, "the UserInfo response is neither a JSON object nor a signed JWT");
  if (text_in(claims, "sub").empty() || text_in(*info, "sub") != text_in(claims, "sub"))
    return fail(errc::corrupt, "the UserInfo response has a different sub claim than the ID token");
  return std::move(*info);
}

void add_absent_claims(const json::object& from, json::object& to) {
  for (const auto& [name, value] : from) {
    if (value.is_null()) continue;
    auto* own = to.if_contains(name);
    if (own == nullptr || own->is_null() || *own == "") {
      to.insert_or_assign(name, value);
    } else if (own->is_object() && value.is_object()) {
      add_absent_claims(value.as_object(), own->as_object());
    }
  }
}

bool lacks_groups(const json::object& claims, const token_rules& rules) {
  return rules.groups_claim.is_set() && find_claim(claims, rules.groups_claim) == nullptr;
}

token_profile profile_in(const json::object& claims) {
  return {text_in(claims, "name"), text_in(claims, "email"), text_in(claims, "preferred_username"),
          text_in(claims, "oid")};
}

// Requests UserInfo if the token lacks something. A failure matters only if the user's identity then remains unknown.
result<void> complete_from_userinfo(json::object& claims, const token_rules& rules) {
  if (!rules.fetch_userinfo || !groups_in(claims, rules.groups_claim)) return {};
  const bool is_required = !principal_in(claims, rules) || lacks_groups(claims, rules);
  const auto profile = profile_in(claims);
  const bool lacks_names = profile.name.empty() && profile.email.empty() && profile.preferred_username.empty();
  if (!is_required && !lacks_names && (!rules.claim_check || rules.claim_check->accepts(claims))) return {};
  auto info = read_userinfo(claims, rules);
  if (!info) return is_required ? result<void>(info.error()) : result<void>();
  // These would replace or invalidate the token's own groups, or vouch for another address.
  if (!lacks_groups(claims, rules)) {
    for (const auto& name : {rules.groups_claim.text, std::string("_claim_names"), std::string("hasgroups")})
      info->erase(name);
  }
  if (!profile.email.empty() && profile.email != text_in(*info, "email")) info->erase("email_verified");
  add_absent_claims(*info, claims);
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
  auto claims = object_in(token.substr(first + 1, second - first - 1));
  if (!header || !claims) return wrong("malformed JWT: the header or claims are not valid JSON");
  if (auto checked = check_signature(token.substr(0, second), token.substr(second + 1), *header, rules); !checked)
    return checked.error();
  const auto expires = time_of(*claims, "exp");
  if (!expires || expires->value + rules.skew_ms <= now.value) return wrong("the token has expired");
  const auto begins = time_of(*claims, "nbf");
  if (begins && begins->value - rules.skew_ms > now.value) return wrong("the token is not valid yet");
  if (!rules.issuer.empty() && text_in(*claims, "iss") != rules.issuer)
    return wrong("the issuer does not match sasl.oauthbearer.expected.issuer (expected=" + rules.issuer +
                 " received=" + loggable_claim(text_in(*claims, "iss")) + ")");
  if (!rules.audiences.empty() && !has_audience(*claims, rules))
    return wrong("the audience does not match sasl.oauthbearer.expected.audience");
  if (auto checked = check_id_token(*claims, rules); !checked) return checked.error();
  if (auto completed = complete_from_userinfo(*claims, rules); !completed) return completed.error();
  auto principal = principal_in(*claims, rules);
  if (!principal) return principal.error();
  auto groups = groups_in(*claims, rules.groups_claim);
  if (!groups) return groups.error();
  if (rules.requires_groups && lacks_groups(*claims, rules))
    return wrong("missing groups claim " + rules.groups_claim.text + " (jackdaw.oauth.groups.claim.required=true)");
  if (auto checked = check_strimzi_claims(*claims, rules); !checked) return checked.error();
  return verified_token{std::move(*principal), *expires, std::move(*groups), profile_in(*claims)};
}

std::unique_ptr<sasl_exchange> make_oauth_exchange(const token_rules& rules, timestamp_ms now) {
  return std::make_unique<oauth_exchange>(rules, now);
}

}  // namespace jackdaw::security
