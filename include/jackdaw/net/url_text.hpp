// Adapts URLs as people and clients write them to Boost.URL, which accepts only RFC 3986.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace jackdaw::net {

// Percent-encodes the bytes that are invalid in a path or query, such as brackets, '#' and UTF-8. Keeps every '%'.
std::string escape_invalid_bytes(std::string_view path_and_query);

// Nothing if a '%' is not followed by two hexadecimal digits.
std::optional<std::string> percent_decode(std::string_view text);

// The path and query to which a relative reference without a host leads (RFC 3986, 5.2).
std::optional<std::string> resolve_relative(std::string_view path_and_query, std::string_view reference);

// For logs: replaces everything between the scheme and the last '@' with "***".
std::string redact_user_info(std::string url);

}  // namespace jackdaw::net
