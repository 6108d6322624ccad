// Base64 (RFC 4648). The decoders ignore the unused bits of the last character. To accept only the canonical text,
// encode the result again and compare.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace jackdaw {

// The standard alphabet, with padding.
std::string to_base64(std::string_view bytes);
// Nothing if the text is invalid, contains white space or lacks its padding.
std::optional<std::string> from_base64(std::string_view text);

// The URL-safe alphabet, without padding.
std::string to_base64url(std::string_view bytes);
// Accepts both alphabets, with or without padding.
std::optional<std::string> from_base64url(std::string_view text);

}  // namespace jackdaw
