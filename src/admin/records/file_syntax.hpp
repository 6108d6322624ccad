// Splits the text of a CSV or JSON Lines file into rows and cells, and converts its encoding. Pure.
#pragma once

#include <functional>

#include "file_row.hpp"

namespace jackdaw::admin {

inline constexpr std::size_t file_cells_max = 256;

enum class cell_syntax { plain, quoted, json };

struct file_cell {
  std::string text;  // a JSON string keeps its quotes and escapes
  cell_syntax syntax = cell_syntax::plain;
};

struct file_cells {
  std::array<std::optional<file_cell>, file_column_names.size()> by_column{};

  auto& operator[](file_column column) noexcept { return by_column[static_cast<std::size_t>(column)]; }
  const auto& operator[](file_column column) const noexcept { return by_column[static_cast<std::size_t>(column)]; }
};

// The following functions take text that starts at a row, and `is_last` if the file ends with that text. They return
// nothing if the row might continue after the text. Sizes include the line break.

std::optional<std::size_t> file_line_size(std::string_view text, bool is_last) noexcept;

struct csv_cells {
  std::vector<file_cell> cells{};  // without empty cells beyond file_cells_max
  std::size_t size = 0;
  std::string problem{};  // set if the cell after `cells` is invalid
};
std::optional<csv_cells> split_csv_row(std::string_view text, char separator, bool skips_spaces, bool is_last);

// An object or array can span lines, and its size excludes the line break. Does not validate the JSON.
std::optional<std::size_t> json_row_size(std::string_view text, bool is_last) noexcept;

// These require valid JSON, and keep the spelling of numbers and strings.
std::string minified_json(std::string_view json);
// Visits the members of a minified object, or the elements of a minified array with empty names.
void for_each_json_child(std::string_view json, const std::function<void(const std::string&, std::string_view)>& visit);

std::int64_t count_line_breaks(std::string_view text) noexcept;

// An invalid code unit becomes the byte 0xff, which is invalid in UTF-8 too.
std::string utf8_from_utf16(std::string_view bytes, bool is_big_endian, bool is_last);
// The size in UTF-16 of a prefix of that result.
std::size_t utf16_size_of(std::string_view utf8) noexcept;
// Nothing if a byte is undefined in Windows-1252.
std::optional<std::string> utf8_from_windows_1252(std::string_view bytes);

// `column` and `value` can be empty. `problem` ends with the fix.
failure invalid_import(std::int64_t line, std::string_view column, std::string_view value, std::string_view problem);
// In quotes, truncated, and safe for a terminal.
std::string quoted_file_text(std::string_view text);

}  // namespace jackdaw::admin
