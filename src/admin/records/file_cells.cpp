#include "file_cells.hpp"

#include <boost/algorithm/string/erase.hpp>
#include <charconv>

#include "binary_formats.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/text.hpp"
#include "json_scan.hpp"
#include "record_formatter.hpp"
#include "value_condition.hpp"

namespace jackdaw::admin {
namespace {

std::optional<std::int64_t> file_integer(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
  return problem == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

// Without the quotes of a JSON string, or the apostrophe that protects text in a spreadsheet. Empty for null.
std::string file_cell_content(const file_cell& cell) {
  if (cell.syntax == cell_syntax::json) return cell.text == "null" ? "" : unquoted_json(cell.text);
  return cell.text.substr(cell.text.starts_with('\'') && needs_spreadsheet_guard(cell.text) ? 1 : 0);
}

// Removes thousands separators, unless the only separator could also be the decimal separator.
std::string number_with_decimal_point(std::string_view text) {
  std::string out(text);
  for (const std::string_view space : {"\u00a0", "\u202f"}) boost::algorithm::erase_all(out, space);
  const auto first = out.find_first_of(".,");
  if (first != std::string::npos && out[first] != out[out.find_last_of(".,")]) std::erase(out, char{out[first]});
  std::ranges::replace(out, ',', '.');
  return out;
}

// A spreadsheet saves 1234.50 as 1234.5, 1234,5 or 1,234.50, 0.00001 as 1E-05, and true as TRUE.
std::string comparable_field_text(std::string_view text) {
  constexpr std::size_t number_bytes_max = 100;
  text = trim(text);
  if (equal_ignoring_case(text, "true") || equal_ignoring_case(text, "false")) return to_lower(text);
  if (text.size() > number_bytes_max) return std::string(text);
  const auto plain = number_with_decimal_point(text);
  const auto number = parse_exact_decimal(plain);
  if (!number || number->is_padded) return std::string(text);
  std::string digits(number->digits);
  std::erase(digits, '.');
  return (number->sign < 0 ? "-0." : "0.") + digits + "0e" + std::to_string(number->exponent);
}

class file_row_reader {
 public:
  file_row_reader(std::int64_t line, const file_cells& cells, file_warnings& warnings)
      : line_(line), cells_(cells), warnings_(warnings) {}

  file_row read() {
    file_row row{line_};
    if (const auto id = integer(file_column::partition, INT32_MAX))
      row.partition = partition_id{static_cast<std::int32_t>(*id)};
    if (const auto at = integer(file_column::at, INT64_MAX)) row.at = offset{*at};
    row.timestamp = timestamp();
    row.key = part(protocol::record_part::key);
    row.value = part(protocol::record_part::value);
    if (const auto style = choice(file_column::json_style, file_style_names))
      row.style = *style == 1 ? schema::json_style::readable : schema::json_style::raw;
    row.headers = headers();
    if (word(file_column::key_format).empty() && equal_ignoring_case(row.key.text, "total"))
      warnings_.insert("A row with the key \"Total\" is imported as a record. Delete it if it is a spreadsheet's sum.");
    return row;
  }

 private:
  static std::string column_name(file_column column) {
    return std::string(file_column_names[static_cast<std::size_t>(column)]);
  }

  failure invalid(file_column column, std::string_view problem) const {
    const auto& cell = cells_[column];
    return invalid_import(line_, column_name(column), cell ? file_cell_content(*cell) : "", problem);
  }

  // For the columns in which surrounding spaces mean nothing.
  std::string word(file_column column) const {
    const auto& cell = cells_[column];
    if (!cell) return {};
    return std::string(trim(file_cell_content({std::string(trim(cell->text)), cell->syntax})));
  }

  std::optional<std::int64_t> integer(file_column column, std::int64_t max) const {
    const auto text = word(column);
    if (text.empty()) return std::nullopt;
    // pandas saves 7 as 7.0 if the column has an empty cell. 7.000 could mean 7000.
    const auto value = file_integer(std::string_view(text).substr(0, text.size() - (text.ends_with(".0") ? 2 : 0)));
    if (value && *value >= 0 && *value <= max) return value;
    throw invalid(column, "expected an integer from 0 to " + std::to_string(max) +
                              ". A spreadsheet may have changed it. Restore the digits, or delete the column.");
  }

  bool is_escaped(const file_part_columns& columns) const {
    const auto& cell = cells_[columns.format];
    return cell && cell->syntax != cell_syntax::json && to_lower(word(columns.format)).ends_with(escaped_format_suffix);
  }

  std::optional<std::size_t> choice(file_column column, std::span<const std::string_view> names,
                                    std::size_t suffix_size = 0) const {
    auto text = to_lower(word(column));
    if (text.empty()) return std::nullopt;
    text.resize(text.size() - suffix_size);
    const auto found = std::ranges::find(names, std::string_view(text));
    if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
    std::string list;
    for (const auto name : names) list.append(list.empty() ? "" : ", ").append(name);
    throw invalid(column, "unknown name. Use one of " + list + '.');
  }

  std::optional<std::int64_t> timestamp() const {
    // A smaller number could be seconds or a spreadsheet's date, and a larger one microseconds.
    constexpr std::int64_t unambiguous_min = 100'000'000'000;
    constexpr std::int64_t unambiguous_end = 100'000'000'000'000;
    const auto text = word(file_column::timestamp);
    if (text.empty()) return std::nullopt;
    if (const auto ms = file_integer(text)) {
      if (*ms >= unambiguous_min && *ms < unambiguous_end) return ms;
      throw invalid(file_column::timestamp,
                    "the unit is ambiguous. Write a time such as 2024-05-01T10:20:30Z, or append ms to milliseconds.");
    }
    if (const auto ms = file_integer(std::string_view(text).substr(0, text.size() - 2)); ms && text.ends_with("ms"))
      return ms;
    constexpr std::size_t minutes_end = 16;
    const bool has_zone = !text.starts_with('-') && text.find_first_of("Z+-", minutes_end) != std::string::npos;
    if (const auto ms = parse_time_ms(text, 0); ms && has_zone) return *ms;
    throw invalid(file_column::timestamp,
                  "expected an ISO 8601 time with a zone, such as 2024-05-01T10:20:30Z, or epoch milliseconds. A "
                  "spreadsheet may have changed it. Restore the time, or delete the column.");
  }

  bool is_blank(file_column column) const {
    const auto& cell = cells_[column];
    return !cell || cell->text == (cell->syntax == cell_syntax::json ? "null" : "");
  }

  cell_format implied_format(const file_part_columns& columns) {
    if (!word(columns.schema_id).empty() || !word(columns.original).empty())
      throw invalid(columns.format, "the format is missing. Restore it from the export.");
    if (is_blank(columns.text) && columns.text == file_column::key) return cell_format::null;
    if (is_blank(columns.text)) {
      throw invalid(columns.text,
                    "the value is missing. Add it, or set value_format to \"null\" for a tombstone or to \"text\" for "
                    "an empty value.");
    }
    if (cells_[file_column::at]) {
      warnings_.insert("Rows without " + column_name(columns.format) + " are written as they appear, even if the " +
                       column_name(columns.text) + " is base64.");
    }
    const auto& cell = *cells_[columns.text];
    const bool is_container = cell.syntax == cell_syntax::json && (cell.text[0] == '{' || cell.text[0] == '[');
    return is_container ? cell_format::json : cell_format::text;
  }

  std::string csv_part_text(const file_part_columns& columns) const {
    const auto& cell = *cells_[columns.text];
    const bool has_decimal_comma = !word(columns.format).empty() && cell.text.find(',') != std::string::npos &&
                                   cell.text.find_first_not_of("-0123456789.,") == std::string::npos &&
                                   needs_spreadsheet_guard(cell.text);
    if (has_decimal_comma || is_spreadsheet_damage(cell.text)) {
      throw invalid(columns.text,
                    "a spreadsheet has probably changed this cell. Restore it, or put an apostrophe in front of it to "
                    "keep this text.");
    }
    if (cell.syntax == cell_syntax::plain && !cell.text.starts_with('\'') && trim(cell.text) != cell.text) {
      throw invalid(columns.text,
                    "the cell starts or ends with whitespace. Remove it, or put an apostrophe in front of the cell to "
                    "keep it.");
    }
    return is_escaped(columns) ? unescape_inner_formulas(file_cell_content(cell)) : file_cell_content(cell);
  }

  std::string part_text_of(const file_part_columns& columns, const file_part& part) const {
    const auto& cell = cells_[columns.text];
    // null is a valid Avro value.
    if (!cell || (cell->syntax == cell_syntax::json && cell->text == "null" && !part.has_schema())) {
      throw invalid(columns.text, "it is missing or null, but its format is not. Restore it, or set " +
                                      column_name(columns.format) + " to \"null\".");
    }
    if (cell->syntax == cell_syntax::json) return part.is_json() ? cell->text : unquoted_json(cell->text);
    auto text = csv_part_text(columns);
    if (part.is_json() && !is_json_text(text))
      throw invalid(columns.text, "expected JSON. Correct it, or set " + column_name(columns.format) + " to \"text\".");
    return text;
  }

  std::optional<std::string> unedited_original(const file_part_columns& columns, const file_part& part) {
    const auto text = word(columns.original);
    if (text.empty()) return std::nullopt;
    const auto colon = text.find(':');
    auto bytes = colon == std::string::npos ? std::nullopt : from_base64(text.substr(colon + 1));
    if (!bytes) throw invalid(columns.original, "the cell is corrupt. Restore it from the export, or clear it.");
    if (text.substr(0, colon) == part.checksum()) return bytes;
    warnings_.insert(columns.text == file_column::key
                         ? "Some keys were changed after the export, by an edit or by a spreadsheet. A changed key can "
                           "select another partition, and compaction treats it as another key."
                         : "Some values were changed after the export, and are encoded again.");
    return std::nullopt;
  }

  file_part part(protocol::record_part which) {
    const auto columns = file_columns_of(which);
    const auto format =
        choice(columns.format, cell_format_names, is_escaped(columns) ? escaped_format_suffix.size() : 0);
    file_part out{format ? static_cast<cell_format>(*format) : implied_format(columns)};
    out.is_format_implied = !format;
    if (out.format == cell_format::null) {
      if (is_blank(columns.text)) return out;
      throw invalid(columns.text, "its format is \"null\". Clear it, or change " + column_name(columns.format) + '.');
    }
    if (const auto id = integer(columns.schema_id, INT32_MAX)) out.schema_id = static_cast<std::int32_t>(*id);
    out.message = word(columns.message);
    if (which == protocol::record_part::key)
      out.window = static_cast<window_layout>(choice(file_column::key_window, file_window_names).value_or(0));
    out.text = part_text_of(columns, out);
    out.original = unedited_original(columns, out);
    return out;
  }

  failure invalid_headers() const {
    return invalid(file_column::headers,
                   R"(expected JSON such as [{"key":"a","value":"b"}], in which key_format and value_format can be )"
                   R"("text", "base64" or "hex". Correct the headers.)");
  }

  std::optional<std::string> header_bytes(std::string_view json, std::string_view format) const {
    if (json.empty() || json[0] == '{' || json[0] == '[') throw invalid_headers();
    if (json == "null") return std::nullopt;
    if (format.empty() || equal_ignoring_case(format, "\"text\"")) return unquoted_json(json);
    auto bytes = equal_ignoring_case(format, "\"base64\"") ? from_base64(unquoted_json(json)) : std::nullopt;
    if (equal_ignoring_case(format, "\"hex\"")) bytes = bytes_from_hex(unquoted_json(json));
    if (!bytes) throw invalid_headers();
    return bytes;
  }

  encoded_header header(std::string_view json) const {
    constexpr std::array<std::string_view, 4> names{"key", "key_format", "value", "value_format"};
    if (!json.starts_with('{')) throw invalid_headers();
    std::array<std::string_view, names.size()> members{};
    for_each_json_child(json, [&](const std::string& name, std::string_view value) {
      const auto index = static_cast<std::size_t>(std::ranges::find(names, std::string_view(name)) - names.begin());
      if (index == names.size() || !members[index].empty()) throw invalid_headers();
      members[index] = value;
    });
    auto key = header_bytes(members[0], members[1]);
    if (!key) throw invalid_headers();
    return {std::move(*key), header_bytes(members[2], members[3])};
  }

  std::vector<encoded_header> headers() const {
    const auto text = word(file_column::headers);
    if (text.empty()) return {};
    if ((text[0] != '[' && text[0] != '{') || !is_json_text(text)) throw invalid_headers();
    std::vector<encoded_header> out;
    for_each_json_child(minified_json(text), [&](const std::string& name, std::string_view value) {
      if (out.size() == file_headers_max)
        throw invalid(file_column::headers, "the record has more than 10000 headers. Remove some.");
      out.push_back(text[0] == '[' ? header(value) : encoded_header{name, header_bytes(value, {})});
    });
    return out;
  }

  std::int64_t line_;
  const file_cells& cells_;
  file_warnings& warnings_;
};

}  // namespace

file_column_role role_of_file_column(std::string_view name) {
  const auto letters = [](std::string_view text) {
    auto out = to_lower(text);
    std::erase_if(out, [](char c) { return c == ' ' || c == '_' || c == '-'; });
    return out;
  };
  static const auto known = [&] {
    std::map<std::string, file_column> columns;
    for (std::size_t i = 0; i < file_column_names.size(); ++i)
      columns[letters(file_column_names[i])] = static_cast<file_column>(i);
    return columns;
  }();
  name = trim(name);
  if (const auto found = known.find(letters(name)); found != known.end()) return {found->second};
  const auto dot = name.find('.');
  if (dot == std::string_view::npos) return {};
  auto field = parse_record_field(to_lower(name.substr(0, dot)) + std::string(name.substr(dot)));
  if (!field) return {};
  return {std::nullopt, std::move(*field)};
}

file_row row_of_cells(std::int64_t line, const file_cells& cells, file_warnings& warnings) {
  return file_row_reader(line, cells, warnings).read();
}

void check_field_cell(const file_row& row, const field_cell& given) {
  const auto text = file_cell_content(given.cell);
  auto actual = file_field_text(row, given.field);
  if (comparable_field_text(text) == comparable_field_text(actual) || text == escape_inner_formulas(actual)) return;
  if (actual.empty()) {
    // The column's name may have been capitalized differently.
    auto lower = row;
    for (auto* part : {&lower.key, &lower.value}) part->text = to_lower(part->text);
    for (auto& header : lower.headers) header.key = to_lower(header.key);
    actual = file_field_text(lower, {given.field.section, to_lower(given.field.path)});
    if (equal_ignoring_case(comparable_field_text(text), comparable_field_text(actual))) return;
  }
  throw invalid_import(row.line, to_string(given.field), text,
                       "the record has " + (actual.empty() ? "no such field" : quoted_file_text(actual)) +
                           ". An import writes only the columns key, value and headers. Make the same change there, "
                           "delete this column, or ignore field columns (ignore_field_columns).");
}

}  // namespace jackdaw::admin
