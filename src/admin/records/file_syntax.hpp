// The cells of a row in a CSV or JSON Lines file, and the errors that refer to them. Pure.
#pragma once

#include "common/csv_reader.hpp"
#include "file_row.hpp"

namespace jackdaw::admin {

inline constexpr std::size_t file_cells_max = csv_cells_max;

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

std::int64_t count_line_breaks(std::string_view text) noexcept;
// The number of bytes that valid UTF-8 text has in UTF-16.
std::size_t utf16_size_of(std::string_view utf8) noexcept;

// `column` and `value` can be empty. `problem` ends with the fix.
failure invalid_import(std::int64_t line, std::string_view column, std::string_view value, std::string_view problem);
// In quotes, truncated, and safe for a terminal.
std::string quoted_file_text(std::string_view text);

}  // namespace jackdaw::admin
