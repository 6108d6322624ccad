// Characters of UTF-8, for texts of clients that logs and answers show.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace jackdaw {

// The replacement for a byte that belongs to no character.
inline constexpr std::string_view utf8_replacement = "\xef\xbf\xbd";

// Bytes of the character that `text` begins with, 0 when there is none (RFC 3629: the shortest form, no surrogates,
// nothing above U+10FFFF).
constexpr std::size_t utf8_character_size(std::string_view text) noexcept {
  const auto byte = [text](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  if (text.empty()) return 0;
  const unsigned char lead = byte(0);
  if (lead < 0x80) return 1;
  const std::size_t size = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
  if (lead < 0xc2 || lead > 0xf4 || text.size() < size) return 0;
  for (std::size_t i = 1; i < size; ++i) {
    if ((byte(i) & 0xc0) != 0x80) return 0;
  }
  const unsigned char second = byte(1);
  const bool is_allowed = (lead != 0xe0 || second >= 0xa0) && (lead != 0xed || second < 0xa0) &&
                          (lead != 0xf0 || second >= 0x90) && (lead != 0xf4 || second < 0x90);
  return is_allowed ? size : 0;
}

bool is_utf8(std::string_view text) noexcept;

// The longest beginning of `text` that has at most `bytes_max` bytes and doesn't end within a character.
std::string_view utf8_prefix(std::string_view text, std::size_t bytes_max) noexcept;

enum class quote_escaping : bool { off, on };

// Appends `text` so that it stays on one line and can't control a terminal: control characters and Unicode line
// separators as \u000a, invalid UTF-8 as U+FFFD. Stops once `out` has grown by `bytes_max`. Returns the number of bytes
// consumed from `text`.
std::size_t append_escaped(std::string& out, std::string_view text, quote_escaping quotes, std::size_t bytes_max);

}  // namespace jackdaw
