#include "csv_reader.hpp"

#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {
namespace {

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

std::optional<csv_row> split_csv_row(std::string_view text, char separator, bool skips_spaces, bool is_last) {
  const char ends[] = {separator, '\r', '\n'};
  csv_row row;
  const auto rejected = [&](const char* problem) { return csv_row{std::move(row.cells), 0, problem}; };
  for (std::size_t at = 0;;) {
    if (skips_spaces && at > 0) at = std::min(text.find_first_not_of(' ', at), text.size());
    const bool is_quoted = text.substr(at, 1) == "\"";
    csv_cell cell{{}, is_quoted};
    if (is_quoted && !take_quoted_cell(text, at, cell.text)) {
      if (!is_last) return std::nullopt;
      return rejected("a quoted cell has no closing quote. Add the quote, or check that the file is complete.");
    }
    const auto end = std::min(text.find_first_of(std::string_view(ends, sizeof ends), at), text.size());
    if (is_quoted && end != at) return rejected("text follows a closing quote. Double each quote inside the cell.");
    if (end == text.size() && !is_last) return std::nullopt;
    if (!is_quoted) cell.text = text.substr(at, end - at);
    if (row.cells.size() < csv_cells_max)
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

std::optional<char> declared_csv_separator(std::string_view line) noexcept {
  line = trim(line, "\"\r\n");
  if (line.size() < 5 || !equal_ignoring_case(line.substr(0, 4), "sep=") || (line[4] & 0x80) != 0) return std::nullopt;
  return line[4];
}

}  // namespace jackdaw::admin
