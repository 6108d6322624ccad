#include "log_text.hpp"

#include <fmt/format.h>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::app {
namespace {

// The code of a character that ends lines or steers terminals; 0 for any other.
unsigned control_code(std::string_view character) noexcept {
  const auto byte = [character](std::size_t i) { return static_cast<unsigned char>(character[i]); };
  constexpr unsigned delete_code = 0x7f;
  if (character.size() == 1) return byte(0) < 0x20 || byte(0) == delete_code ? byte(0) : 0;
  if (character.size() == 2 && byte(0) == 0xc2 && byte(1) < 0xa0) return byte(1);  // U+0080 to U+009F
  if (character == "\xe2\x80\xa8") return 0x2028;
  if (character == "\xe2\x80\xa9") return 0x2029;
  return 0;
}

}  // namespace

void append_message(std::string& out, std::string_view message, log_format format) {
  const std::size_t whole_size = message.size();
  const std::size_t end = out.size() + log_message_bytes_max;
  while (!message.empty()) {
    if (out.size() >= end) {
      out += fmt::format("... ({} of {} bytes omitted)", message.size(), whole_size);
      return;
    }
    const std::size_t size = utf8_character_size(message);
    const auto character = message.substr(0, size);
    message.remove_prefix(size == 0 ? 1 : size);
    if (size == 0) {
      out += utf8_replacement;
    } else if (character[0] == '\0' || control_code(character) != 0) {
      out += fmt::format("\\u{:04x}", control_code(character));
    } else {
      if (format == log_format::json && (character == "\"" || character == "\\")) out += '\\';
      out += character;
    }
  }
}

}  // namespace jackdaw::app
