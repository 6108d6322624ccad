// Interprets the cells of one row of an imported file. Pure.
#pragma once

#include <set>

#include "file_syntax.hpp"

namespace jackdaw::admin {

using file_warnings = std::set<std::string>;

// At most one of `known` and `field` is set.
struct file_column_role {
  std::optional<file_column> known{};
  std::optional<record_field> field{};
};
// Ignores case, spaces, hyphens and underscores in the names of known columns.
file_column_role role_of_file_column(std::string_view name);

struct field_cell {
  record_field field;
  file_cell cell;
};

// These throw the failure of invalid_import.
file_row row_of_cells(std::int64_t line, const file_cells& cells, file_warnings& warnings);
void check_field_cell(const file_row& row, const field_cell& given);

}  // namespace jackdaw::admin
