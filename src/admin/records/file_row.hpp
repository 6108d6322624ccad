// One record of an exported or imported file, and its text. Pure.
#pragma once

#include <array>
#include <span>

#include "jackdaw/admin/record_encoder.hpp"

namespace jackdaw::admin {

inline constexpr std::size_t file_headers_max = 10'000;

// The formats from `avro` on have a schema.
enum class cell_format {
  null,
  text,
  json,
  base64,
  hex,
  int32,
  int64,
  float32,
  float64,
  uuid,
  avro,
  protobuf,
  json_schema,
  registry
};
inline constexpr std::array<std::string_view, 14> cell_format_names{
    "null",  "text",   "json", "base64", "hex",      "int32",       "int64",
    "float", "double", "uuid", "avro",   "protobuf", "json_schema", "registry"};
inline constexpr std::array<std::string_view, 4> file_window_names{"none", "time", "time_changelog", "session"};
inline constexpr std::array<std::string_view, 2> file_style_names{"raw", "readable"};

enum class file_column : std::size_t {
  topic,
  partition,
  at,
  timestamp,
  key,
  value,
  headers,
  key_format,
  key_schema_id,
  key_message,
  key_window,
  value_format,
  value_schema_id,
  value_message,
  json_style,
  key_original,
  value_original
};
inline constexpr std::array<std::string_view, 17> file_column_names{
    "topic",           "partition",     "offset",        "timestamp",    "key",           "value",
    "headers",         "key_format",    "key_schema_id", "key_message",  "key_window",    "value_format",
    "value_schema_id", "value_message", "json_style",    "key_original", "value_original"};

struct file_part_columns {
  file_column text, format, schema_id, message, original;
};
constexpr file_part_columns file_columns_of(protocol::record_part part) noexcept {
  using enum file_column;
  if (part == protocol::record_part::key) return {key, key_format, key_schema_id, key_message, key_original};
  return {value, value_format, value_schema_id, value_message, value_original};
}

// A key or a value.
struct file_part {
  cell_format format = cell_format::null;
  std::string text{};
  std::optional<std::int32_t> schema_id{};
  std::string message{};
  window_layout window = window_layout::none;  // with a window, `format` applies to the inner key
  // The stored bytes, if encoding `text` might give other bytes. The parser drops them if the row was edited.
  std::optional<std::string> original{};
  bool is_format_implied = false;  // the imported row specifies none

  bool has_schema() const noexcept { return format >= cell_format::avro; }
  bool is_json() const noexcept { return format == cell_format::json || has_schema() || window != window_layout::none; }
  // Detects an edit. It is written in front of `original`.
  std::string checksum() const;
  bool operator==(const file_part&) const = default;
};

struct file_row {
  std::int64_t line = 0;
  std::optional<partition_id> partition{};
  std::optional<offset> at{};
  std::optional<std::int64_t> timestamp{};
  file_part key{};
  file_part value{};
  std::optional<schema::json_style> style{};
  std::vector<encoded_header> headers{};
};

// The text of a field column. It is empty if the field is missing or null.
std::string file_field_text(const file_row& row, const record_field& field);

// The row must have an offset and a timestamp. All of these texts end with a line break.
std::string json_lines_row(std::string_view topic, const file_row& row);
std::string csv_header_row(std::span<const record_field> fields);
std::string csv_record_row(std::string_view topic, const file_row& row, std::span<const std::string> field_texts);

// Whether a spreadsheet would run the text as a formula, or change it. CSV cells get an apostrophe in front of such
// text. Leading apostrophes do not change the result, so the parser can tell which apostrophe to remove.
bool needs_spreadsheet_guard(std::string_view text) noexcept;
// A spreadsheet that splits rows at semicolons or tabs ignores the quotes of a cell, so a formula can also start after
// such a character or a line break. These functions add and remove an apostrophe there.
std::string escape_inner_formulas(std::string_view text);
std::string unescape_inner_formulas(std::string_view text);
// Follows the format of a key or value that was escaped. In other rows, such apostrophes are data.
inline constexpr std::string_view escaped_format_suffix = "+escaped";
// "#NAME?", or a number such as 1.2E+12. An export never has such a cell without an apostrophe.
bool is_spreadsheet_damage(std::string_view text) noexcept;

}  // namespace jackdaw::admin
