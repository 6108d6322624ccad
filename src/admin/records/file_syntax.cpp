#include "file_syntax.hpp"

#include "binary_formats.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/base/utf8.hpp"

namespace jackdaw::admin {
namespace {

void append_file_character(std::string& out, std::uint32_t code) {
  constexpr std::uint32_t leads[] = {0, 0xc0, 0xe0, 0xf0};
  int following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  out += static_cast<char>(leads[following] | (code >> (6 * following)));
  while (following-- > 0) out += static_cast<char>(0x80 | ((code >> (6 * following)) & 0x3f));
}

// The position after the string that starts at `at`. A string cannot contain a line break, so that also ends it.
std::size_t file_json_string_end(std::string_view text, std::size_t at) noexcept {
  for (++at; at < text.size() && text[at] != '\n' && text[at] != '\r'; ++at) {
    if (text[at] == '"') return at + 1;
    if (text[at] == '\\') ++at;
  }
  return std::min(at, text.size());
}

// Moves `at` from the opening quote to the end of the cell. False if the text ends before the closing quote.
bool take_quoted_cell(std::string_view text, std::size_t& at, std::string& out) {
  while (true) {
    const auto quote = text.find('"', ++at);
    if (quote == std::string_view::npos) return false;
    out += text.substr(at, quote - at);
    at = quote + 1;
    if (at == text.size() || text[at] != '"') break;
    out += '"';
  }
  at = std::min(text.find_first_not_of(' ', at), text.size());
  return true;
}

}  // namespace

std::optional<std::size_t> file_line_size(std::string_view text, bool is_last) noexcept {
  const auto end = text.find_first_of("\r\n");
  if (end == std::string_view::npos || text.substr(end) == "\r")
    return is_last ? std::optional(text.size()) : std::nullopt;
  return end + (text.substr(end, 2) == "\r\n" ? 2 : 1);
}

std::optional<csv_cells> split_csv_row(std::string_view text, char separator, bool skips_spaces, bool is_last) {
  const char ends[] = {separator, '\r', '\n'};
  csv_cells row;
  const auto rejected = [&](const char* problem) { return csv_cells{std::move(row.cells), 0, problem}; };
  for (std::size_t at = 0;;) {
    if (skips_spaces && at > 0) at = std::min(text.find_first_not_of(' ', at), text.size());
    const bool is_quoted = text.substr(at, 1) == "\"";
    file_cell cell{{}, is_quoted ? cell_syntax::quoted : cell_syntax::plain};
    if (is_quoted && !take_quoted_cell(text, at, cell.text)) {
      if (!is_last) return std::nullopt;
      return rejected("a quoted cell has no closing quote. Add the quote, or check that the file is complete.");
    }
    const auto end = std::min(text.find_first_of(std::string_view(ends, sizeof ends), at), text.size());
    if (is_quoted && end != at) return rejected("text follows a closing quote. Double each quote inside the cell.");
    if (end == text.size() && !is_last) return std::nullopt;
    if (!is_quoted) cell.text = text.substr(at, end - at);
    if (row.cells.size() < file_cells_max)
      row.cells.push_back(std::move(cell));
    else if (!cell.text.empty())
      return rejected("the row has more than 256 cells. Delete the extra columns.");
    at = end + 1;
    if (end < text.size() && text[end] == separator) continue;
    const auto line_break = file_line_size(text.substr(end), is_last);
    if (!line_break) return std::nullopt;
    row.size = end + *line_break;
    return row;
  }
}

std::optional<std::size_t> json_row_size(std::string_view text, bool is_last) noexcept {
  if (!text.starts_with('{') && !text.starts_with('[')) return file_line_size(text, is_last);
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    at = c == '"' ? file_json_string_end(text, at) : at + 1;
    if (c == '{' || c == '[') ++depth;
    if ((c == '}' || c == ']') && --depth == 0) return at;
  }
  return is_last ? std::optional(text.size()) : std::nullopt;
}

std::string minified_json(std::string_view json) {
  std::string out;
  out.reserve(json.size());
  for (std::size_t at = 0; at < json.size();) {
    const auto end = json[at] == '"' ? file_json_string_end(json, at) : at + 1;
    if (default_whitespace.find(json[at]) == std::string_view::npos) out += json.substr(at, end - at);
    at = end;
  }
  return out;
}

void for_each_json_child(std::string_view json,
                         const std::function<void(const std::string&, std::string_view)>& visit) {
  std::string name;
  std::size_t start = 1;
  std::size_t depth = 0;
  for (std::size_t at = 1; at < json.size(); at = json[at] == '"' ? file_json_string_end(json, at) : at + 1) {
    const char c = json[at];
    if (depth == 0 && (c == ':' || c == ',' || at + 1 == json.size())) {
      const auto token = json.substr(start, at - start);
      start = at + 1;
      if (c == ':')
        name = unquoted_json(token);
      else if (!token.empty())
        visit(name, token);
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      --depth;
    }
  }
}

std::int64_t count_line_breaks(std::string_view text) noexcept {
  std::int64_t count = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\r' || (text[i] == '\n' && (i == 0 || text[i - 1] != '\r'))) ++count;
  }
  return count;
}

std::string utf8_from_utf16(std::string_view bytes, bool is_big_endian, bool is_last) {
  const auto unit = [&](std::size_t at) {
    const std::uint32_t first = static_cast<unsigned char>(bytes[at]);
    const std::uint32_t second = static_cast<unsigned char>(bytes[at + 1]);
    return is_big_endian ? first << 8 | second : second << 8 | first;
  };
  std::string out;
  std::size_t at = 0;
  for (; at + 2 <= bytes.size(); at += 2) {
    const auto code = unit(at);
    const bool is_high = code >> 10 == 0xd800 >> 10;
    if (is_high && at + 4 > bytes.size()) break;
    if (is_high && unit(at + 2) >> 10 == 0xdc00 >> 10) {
      at += 2;
      append_file_character(out, 0x10000 + ((code & 0x3ff) << 10) + (unit(at) & 0x3ff));
    } else if (code >> 11 == 0xd800 >> 11) {
      out += '\xff';
    } else {
      append_file_character(out, code);
    }
  }
  if (is_last && at < bytes.size()) out += '\xff';
  return out;
}

std::size_t utf16_size_of(std::string_view utf8) noexcept {
  std::size_t size = 0;
  for (const char c : utf8) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte & 0xc0) != 0x80) size += (byte & 0xf8) == 0xf0 ? 4 : 2;
  }
  return size;
}

std::optional<std::string> utf8_from_windows_1252(std::string_view bytes) {
  // The bytes 0x80 to 0x9f. All other bytes equal their code points.
  constexpr std::uint16_t codes[] = {0x20ac, 0,      0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021,
                                     0x02c6, 0x2030, 0x0160, 0x2039, 0x0152, 0,      0x017d, 0,
                                     0,      0x2018, 0x2019, 0x201c, 0x201d, 0x2022, 0x2013, 0x2014,
                                     0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0,      0x017e, 0x0178};
  std::string out;
  for (const char c : bytes) {
    const std::uint32_t byte = static_cast<unsigned char>(c);
    const std::uint32_t code = byte >= 0x80 && byte < 0xa0 ? codes[byte - 0x80] : byte;
    if (code == 0 && byte != 0) return std::nullopt;
    append_file_character(out, code);
  }
  return out;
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
