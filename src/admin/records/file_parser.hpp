// Reads an imported file in blocks of rows. Pure.
#pragma once

#include "file_cells.hpp"
#include "jackdaw/admin/record_import.hpp"

namespace jackdaw::admin {

inline constexpr std::size_t file_header_bytes_max = 16 << 10;

enum class file_layout { unread, before_header, csv, json_lines };

// Everything that the parser has learned from the earlier blocks.
struct file_dialect {
  file_layout layout = file_layout::unread;
  file_encoding encoding = file_encoding::automatic;  // until the first byte that is not ASCII
  char separator = 0;                                 // 0: not known yet
  bool skips_spaces = false;                          // after a separator
  std::int32_t title_rows = 0;
  std::int64_t line = 1;
  std::vector<std::string> columns{};
};

// A block ends with the row that reaches one of these limits.
struct file_block_limits {
  std::size_t bytes = 512 << 10;
  std::size_t rows_and_headers = 5000;
};

struct file_block {
  file_dialect next;
  std::vector<file_row> rows{};
  std::size_t consumed_bytes = 0;
  file_warnings warnings{};
};

// Nothing if `data` ends before the block does. A block therefore does not depend on how much data follows it.
// Throws the failure of invalid_import.
std::optional<file_block> read_file_block(const file_dialect& dialect, std::string_view data, bool is_last,
                                          const import_options& options, file_block_limits limits = {});
// The failure for a file that ended without a record.
failure file_without_records(const file_dialect& dialect);

}  // namespace jackdaw::admin
