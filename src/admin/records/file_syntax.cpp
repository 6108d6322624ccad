#include "file_syntax.hpp"

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::admin {

std::int64_t count_line_breaks(std::string_view text) noexcept {
  std::int64_t count = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\r' || (text[i] == '\n' && (i == 0 || text[i - 1] != '\r'))) ++count;
  }
  return count;
}

std::size_t utf16_size_of(std::string_view utf8) noexcept {
  std::size_t size = 0;
  for (const char c : utf8) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte & 0xc0) != 0x80) size += (byte & 0xf8) == 0xf0 ? 4 : 2;
  }
  return size;
}

std::string quoted_file_text(std::string_view text) {
  std::string out = "\"";
  const bool is_complete = append_escaped(out, text, quote_escaping::on, 80) == text.size();
  return out + (is_complete ? "\"" : "...\"");
}

failure invalid_import(std::int64_t line, std::string_view column, std::string_view value, std::string_view problem) {
  auto text = "Invalid import file: line " + std::to_string(line);
  if (!column.empty()) text += ", column " + quoted_file_text(column);
  if (!value.empty()) text += ", value " + quoted_file_text(value);
  return usage(text + ": " + std::string(problem));
}

}  // namespace jackdaw::admin
