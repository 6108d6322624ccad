#include "jackdaw/base/utf8.hpp"

#include <fmt/core.h>
#include <cstdint>
#include <cstring>

namespace jackdaw {

bool is_utf8(std::string_view text) noexcept {
  while (!text.empty()) {
    std::uint64_t eight = ~std::uint64_t{0};  // most texts are ASCII
    if (text.size() >= sizeof eight) std::memcpy(&eight, text.data(), sizeof eight);
    const std::size_t size = (eight & 0x8080808080808080U) == 0 ? sizeof eight : utf8_character_size(text);
    if (size == 0) return false;
    text.remove_prefix(size);
  }
  return true;
}

std::string_view utf8_prefix(std::string_view text, std::size_t bytes_max) noexcept {
  if (text.size() <= bytes_max) return text;
  // A character has at most three continuation bytes. More are invalid, and must not empty the prefix.
  const std::size_t least = bytes_max > 3 ? bytes_max - 3 : 0;
  while (bytes_max > least && (static_cast<unsigned char>(text[bytes_max]) & 0xc0) == 0x80) --bytes_max;
  return text.substr(0, bytes_max);
}

namespace {

// The code of a character that ends lines or steers terminals; 0 for any other.
unsigned control_code(std::string_view character) noexcept {
  const auto byte = [character](std::size_t i) { return static_cast<unsigned char>(character[i]); };
  constexpr unsigned delete_code = 0x7f;
  if (character.size() == 1) return byte(0) < 0x20 || byte(0) == delete_code ? byte(0) : 0;
  if (character.size() == 2 && byte(0) == 0xc2 && byte(1) < 0xa0) return byte(1);  // U+0080 to U+009F
  if (character.size() != 3 || byte(0) != 0xe2) return 0;
  // Line separators, and the bidirectional controls, which could reverse the rest of the line on a screen.
  const unsigned code = 0x2000U | (byte(1) & 0x3fU) << 6 | (byte(2) & 0x3fU);
  return (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069) ? code : 0;
}

}  // namespace

std::size_t append_escaped(std::string& out, std::string_view text, quote_escaping quotes, std::size_t bytes_max) {
  const std::size_t end = out.size() + bytes_max;
  std::size_t consumed = 0;
  while (consumed < text.size() && out.size() < end) {
    const std::size_t size = utf8_character_size(text.substr(consumed));
    const auto character = text.substr(consumed, size);
    consumed += size == 0 ? 1 : size;
    if (size == 0) {
      out += utf8_replacement;
    } else if (character[0] == '\0' || control_code(character) != 0) {
      out += fmt::format("\\u{:04x}", control_code(character));
    } else {
      if (quotes == quote_escaping::on && (character == "\"" || character == "\\")) out += '\\';
      out += character;
    }
  }
  return consumed;
}

}  // namespace jackdaw
