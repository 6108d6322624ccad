// Splits CSV (RFC 4180) into rows and cells, for record imports and offset files. Pure.
// docs/development/libraries.md explains why this is not a library.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace jackdaw::admin {

inline constexpr std::size_t csv_cells_max = 256;

struct csv_cell {
  std::string text;
  bool is_quoted = false;
};

struct csv_row {
  std::vector<csv_cell> cells{};  // without empty cells beyond csv_cells_max
  std::size_t size = 0;
  std::string problem{};  // set if the cell after `cells` is invalid
};

// These take text that starts at a row, and `is_last` if the file ends with that text. They return nothing if the row
// might continue after the text. Sizes include the line break.
std::optional<std::size_t> file_line_size(std::string_view text, bool is_last) noexcept;
std::optional<csv_row> split_csv_row(std::string_view text, char separator, bool skips_spaces, bool is_last);

// The separator that Excel's "sep=;" line declares. Nothing for any other line.
std::optional<char> declared_csv_separator(std::string_view line) noexcept;

}  // namespace jackdaw::admin
