#include "jackdaw/security/http_credentials.hpp"

#include <algorithm>

#include "digests.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::security {
namespace {

// "Basic " in any case, with as many blanks as there are; takes it off.
bool take_scheme(std::string_view& value, std::string_view scheme) {
  const bool is_it = value.size() > scheme.size() && value[scheme.size()] == ' ' &&
                     equal_ignoring_case(value.substr(0, scheme.size()), scheme);
  if (!is_it) return false;
  value.remove_prefix(std::min(value.find_first_not_of(' ', scheme.size()), value.size()));
  return true;
}

}  // namespace

std::optional<http_credentials> parse_authorization(std::string_view value) {
  using scheme = http_credentials::scheme;
  if (take_scheme(value, "bearer")) {
    if (value.empty()) return std::nullopt;
    return http_credentials{scheme::token, {}, std::string(value)};
  }
  if (!take_scheme(value, "basic")) return std::nullopt;
  const auto text = from_base64(value);
  const auto colon = text ? text->find(':') : std::string::npos;  // a name has none
  if (colon == std::string::npos || colon == 0 || colon + 1 == text->size()) return std::nullopt;
  return http_credentials{scheme::password, text->substr(0, colon), text->substr(colon + 1)};
}

}  // namespace jackdaw::security
