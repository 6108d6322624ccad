#include "jackdaw/security/client_token.hpp"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <optional>
#include <string_view>

#include "digests.hpp"

namespace jackdaw::security {
namespace {

constexpr std::string_view text_claim = "unsecuredLoginStringClaim_";
constexpr std::string_view number_claim = "unsecuredLoginNumberClaim_";
constexpr std::string_view list_claim = "unsecuredLoginListClaim_";

std::optional<std::int64_t> whole_number(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (status != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// The first character stands between the items: "|a|b".
boost::json::array list_of(std::string_view text) {
  boost::json::array items;
  while (!text.empty()) {
    const char between = text.front();
    text.remove_prefix(1);
    const auto end = std::min(text.find(between), text.size());
    items.emplace_back(text.substr(0, end));
    text.remove_prefix(end);
  }
  return items;
}

error bad_option(std::string_view name, std::string_view value) {
  return fail(errc::invalid_argument, std::string(name) + "=\"" + std::string(value) + "\" is not an integer");
}

}  // namespace

result<client_token> make_unsigned_token(const std::map<std::string, std::string, std::less<>>& options,
                                         timestamp_ms now) {
  constexpr std::int64_t ms_per_second = 1000;
  std::int64_t lifetime = 3600;
  std::string subject_claim = "sub";
  boost::json::object claims;
  for (const auto& [name, value] : options) {
    const std::string_view key = name;
    if (key == "unsecuredLoginPrincipalClaimName") subject_claim = value;
    if (key.starts_with(text_claim)) claims[key.substr(text_claim.size())] = value;
    if (key.starts_with(list_claim)) claims[key.substr(list_claim.size())] = list_of(value);
    if (!key.starts_with(number_claim) && key != "unsecuredLoginLifetimeSeconds") continue;
    const auto number = whole_number(value);
    if (!number) return bad_option(name, value);
    if (key.starts_with(number_claim)) {
      claims[key.substr(number_claim.size())] = *number;
    } else {
      lifetime = *number;
    }
  }
  const auto* subject = claims.if_contains(subject_claim);
  if (subject == nullptr || !subject->is_string())
    return fail(errc::invalid_argument,
                "an unsecured token requires the option " + std::string(text_claim) + subject_claim);
  client_token token{std::string(subject->as_string()), {}};
  claims["iat"] = now.value / ms_per_second;
  claims["exp"] = now.value / ms_per_second + lifetime;
  token.text = to_base64url(R"({"alg":"none"})") + '.' + to_base64url(boost::json::serialize(claims)) + '.';
  return token;
}

}  // namespace jackdaw::security
