// Small string functions for URLs, keys, headers and error messages.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include "jackdaw/base/text.hpp"
#include "jackdaw/base/uri.hpp"
#include "jackdaw/object_store/open.hpp"

namespace jackdaw::store {

using wall_time = std::chrono::sys_seconds;

std::optional<std::uint64_t> parse_unsigned(std::string_view text);
// Whether it is not empty and has only ASCII letters, digits and the characters in `others`.
bool is_made_of(std::string_view text, std::string_view others);
// Whether it is printable ASCII of a length that servers accept.
bool is_header_value(std::string_view text);

wall_time host_time();
std::optional<wall_time> parse_http_date(const std::string& text);
std::optional<wall_time> parse_iso_8601(const std::string& text);
// -1 for nothing.
timestamp_ms to_timestamp(std::optional<wall_time> time);

// A server's text as one short ASCII line without `secrets`, because some servers echo the request.
std::string redact(std::string text, std::initializer_list<std::string_view> secrets);

// The trimmed value of the first of `names` that is not empty.
std::string variable(const variables& environment, std::initializer_list<std::string_view> names);

// Rejects keys that a file system or an HTTP server would resolve to another place.
result<void> check_key(std::string_view key);

error shut_down_error();

}  // namespace jackdaw::store
