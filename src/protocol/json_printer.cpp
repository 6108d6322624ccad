#include "jackdaw/protocol/json_printer.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/utf8.hpp"

namespace jackdaw::protocol {

void json_printer::separate() {
  if (needs_comma_) text_ += ',';
  needs_comma_ = true;
}

void json_printer::item(std::string_view text) {
  separate();
  text_ += text;
}

void json_printer::open(char bracket) {
  separate();
  text_ += bracket;
  needs_comma_ = false;
}

void json_printer::close(char bracket) {
  text_ += bracket;
  needs_comma_ = true;
}

void json_printer::key(std::string_view name) {
  value(name);
  text_ += ':';
  needs_comma_ = false;
}

void json_printer::value(double v) {
  if (std::isnan(v)) return value(std::string_view("NaN"));
  if (std::isinf(v)) return value(std::string_view(v < 0 ? "-Infinity" : "Infinity"));
  char digits[32];
  const auto end = std::to_chars(digits, digits + sizeof digits, v).ptr;
  item({digits, static_cast<std::size_t>(end - digits)});
}

void json_printer::value(std::string_view text) {
  constexpr std::string_view hex = "0123456789abcdef";
  separate();
  text_ += '"';
  while (!text.empty()) {
    const char c = text.front();
    const std::size_t size = utf8_character_size(text);
    if (size == 0) {
      text_ += utf8_replacement;
    } else if (c == '"' || c == '\\') {
      text_ += '\\';
      text_ += c;
    } else if (static_cast<unsigned char>(c) < 0x20) {
      text_ += "\\u00";
      text_ += hex[static_cast<unsigned char>(c) >> 4];
      text_ += hex[static_cast<unsigned char>(c) & 15];
    } else {
      text_ += text.substr(0, size);
    }
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  text_ += '"';
}

void json_printer::value(bytes_view bytes) { item('"' + to_base64(as_text(bytes)) + '"'); }

}  // namespace jackdaw::protocol
