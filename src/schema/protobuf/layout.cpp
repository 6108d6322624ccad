#include "protobuf/layout.hpp"

#include <fmt/format.h>

namespace jackdaw::schema::proto {

void layout::add(std::string_view text) {
  if (is_cut_ || text.size() > bytes_max_ - text_.size()) {
    is_cut_ = true;
    return;
  }
  text_ += text;
}

void layout::begin_line() {
  if (is_cut_ || 2 * level_ > bytes_max_ - text_.size()) {
    is_cut_ = true;
    return;
  }
  text_.append(2 * level_, ' ');
}

block::block(layout& text) : text_(text) {
  text_.add(" {");
  text_.indent();
}

block::~block() {
  text_.outdent();
  if (!is_empty_) text_.begin_line();
  text_.add("}\n");
}

void block::begin_part() {
  if (!is_empty_) {
    // Confluent's blank lines are indented like the block's heading, and texts are compared byte by byte.
    text_.outdent();
    text_.begin_line();
    text_.indent();
  }
  text_.add("\n");
  is_empty_ = false;
}

std::string string_literal(std::string_view value) {
  static constexpr std::string_view special = "\a\b\f\n\r\t\v\\'\"", letters = "abfnrtv\\'\"";
  std::string text = "\"";
  for (const char c : value) {
    const std::size_t found = special.find(c);
    if (found != std::string_view::npos) {
      text += '\\';
      text += letters[found];
    } else if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
      text += fmt::format("\\{:03o}", static_cast<unsigned>(c));
    } else {
      text += c;
    }
  }
  return text + '"';
}

}  // namespace jackdaw::schema::proto
