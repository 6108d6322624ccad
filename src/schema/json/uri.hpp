// Addresses as RFC 3986 has them, of which references between schemas need little. Boost.URL would reject
// identifiers that stored schemas have: a relative base, spaces, UTF-8 and a lone '%'.
#pragma once

#include <string>
#include <string_view>

namespace jackdaw::schema::json_schema {

struct divided_uri {
  std::string_view address;
  std::string_view fragment;  // without its #
};
divided_uri divide(std::string_view uri) noexcept;

// Where `reference`, without fragment, leads from `base`; either may be relative.
std::string resolve(std::string_view base, std::string_view reference);

// "%25" is "%". What isn't two hexadecimal digits stays as it is.
std::string percent_decoded(std::string_view text);

}  // namespace jackdaw::schema::json_schema
