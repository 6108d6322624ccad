#include "file_row.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <boost/json/serialize.hpp>

#include "file_syntax.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/text.hpp"
#include "json_scan.hpp"
#include "record_formatter.hpp"

namespace jackdaw::admin {
namespace {

bool has_only_characters(std::string_view text, std::string_view allowed) noexcept {
  return !text.empty() && text.find_first_not_of(allowed) == std::string_view::npos;
}

// A spreadsheet drops leading zeros, shows 12 digits with an exponent, and keeps 15 significant digits.
bool is_spreadsheet_number(std::string_view text) noexcept {
  if (text.starts_with('-')) text.remove_prefix(1);
  const auto whole = text.substr(0, text.find('.'));
  if (!has_only_characters(whole, "0123456789") || whole.size() > 11 || (whole.size() > 1 && whole[0] == '0'))
    return false;
  return whole == text || (text.size() <= 16 && has_only_characters(text.substr(whole.size() + 1), "0123456789"));
}

// A spreadsheet saves 12.50 as 12.5, -0 as 0, and 0.00001 as 1E-05.
bool is_stable_spreadsheet_number(std::string_view text) noexcept {
  if (!is_spreadsheet_number(text) || text == "-0") return false;
  if (text.starts_with('-')) text.remove_prefix(1);
  return text.find('.') == std::string_view::npos ||
         (text.size() <= 11 && !text.ends_with('0') && !text.starts_with("0.0000"));
}

bool is_spreadsheet_boolean(std::string_view text) noexcept {
  return equal_ignoring_case(text, "true") || equal_ignoring_case(text, "false");
}

bool is_word_of_number_or_date(std::string_view word) noexcept {
  constexpr std::string_view words[] = {"e",         "t",       "am",       "pm",      "january", "february",
                                        "march",     "april",   "may",      "june",    "july",    "august",
                                        "september", "october", "november", "december"};
  return std::ranges::any_of(words, [&](std::string_view full) {
    return equal_ignoring_case(word, full.substr(0, std::max<std::size_t>(word.size(), 3)));
  });
}

// For example 1-2, 1e5, $5, SEPT2 and 5 PM.
bool resembles_number_or_date(std::string_view text) noexcept {
  constexpr std::string_view signs = "0123456789.,-/:+ %$()";
  for (auto at = text.find_first_not_of(signs); at != std::string_view::npos;) {
    constexpr std::size_t word_bytes_max = 10;
    auto word = text.substr(at, word_bytes_max);
    word = word.substr(0, word.find_first_of(signs));
    if (!is_word_of_number_or_date(word)) return false;
    at = text.find_first_not_of(signs, at + word.size());
  }
  return text.find_first_of("0123456789") != std::string_view::npos;
}

std::string file_json_string(std::string_view text) { return boost::json::serialize(boost::json::string_view(text)); }

std::string file_header_member(const std::string& name, const std::optional<std::string>& bytes) {
  const auto start = '"' + name + "\":";
  if (!bytes) return start + "null";
  if (is_printable_text(*bytes)) return start + file_json_string(*bytes);
  return start + '"' + to_base64(*bytes) + "\",\"" + name + "_format\":\"base64\"";
}

std::string file_headers_json(const std::vector<encoded_header>& headers) {
  std::string out = "[";
  for (const auto& header : headers) {
    if (out.size() > 1) out += ',';
    out += '{' + file_header_member("key", header.key) + ',' + file_header_member("value", header.value) + '}';
  }
  return out + ']';
}

// A spreadsheet would round epoch milliseconds.
std::string file_timestamp_text(std::int64_t ms) {
  constexpr std::int64_t year_10000_ms = 253'402'300'800'000;
  return ms >= 0 && ms < year_10000_ms ? format_time(ms) : std::to_string(ms) + "ms";
}

// Many JSON tools round numbers with more than 15 digits.
bool is_embedded_number(const file_part& part) {
  return part.format >= cell_format::int32 && part.format <= cell_format::float64 && part.text.size() <= 15 &&
         is_json_text(part.text);
}

file_cells cells_of_row(std::string_view topic, const file_row& row) {
  file_cells cells;
  const auto set = [&](file_column column, std::string_view text, bool is_json = false) {
    cells[column] = file_cell{std::string(text), is_json ? cell_syntax::json : cell_syntax::plain};
  };
  if (!topic.empty()) set(file_column::topic, topic);
  if (row.partition) set(file_column::partition, std::to_string(row.partition->value()), true);
  set(file_column::at, std::to_string(row.at->value()), true);
  set(file_column::timestamp, file_timestamp_text(*row.timestamp));
  if (!row.headers.empty()) set(file_column::headers, file_headers_json(row.headers), true);
  for (const auto which : {protocol::record_part::key, protocol::record_part::value}) {
    const auto& part = which == protocol::record_part::key ? row.key : row.value;
    const auto columns = file_columns_of(which);
    if (part.format != cell_format::null) set(columns.text, part.text, part.is_json() || is_embedded_number(part));
    set(columns.format, cell_format_names[static_cast<std::size_t>(part.format)]);
    if (part.schema_id) set(columns.schema_id, std::to_string(*part.schema_id), true);
    if (!part.message.empty()) set(columns.message, part.message);
    if (part.original) set(columns.original, part.checksum() + ':' + to_base64(*part.original));
  }
  if (row.key.window != window_layout::none)
    set(file_column::key_window, file_window_names[static_cast<std::size_t>(row.key.window)]);
  if (row.style) set(file_column::json_style, file_style_names[*row.style == schema::json_style::readable ? 1 : 0]);
  return cells;
}

// Apostrophes do not change the result, so that escaping is reversible. A spreadsheet can drop quotes and spaces.
bool starts_inner_formula(std::string_view text, std::size_t at) noexcept {
  if (at == 0) return false;
  if (const char c = text[at - 1]; c != ';' && c != '\t' && c != '\r' && c != '\n') return false;
  const auto first = text.find_first_not_of("'\" ", at);
  return first != std::string_view::npos && has_only_characters(text.substr(first, 1), "=+-@");
}

void escape_csv_cells(file_cells& cells) {
  for (const auto which : {protocol::record_part::key, protocol::record_part::value}) {
    const auto columns = file_columns_of(which);
    auto& cell = cells[columns.text];
    if (!cell) continue;
    auto escaped = escape_inner_formulas(cell->text);
    if (escaped.size() != cell->text.size()) cells[columns.format]->text += escaped_format_suffix;
    cell->text = std::move(escaped);
  }
  // JSON has its own escape for a semicolon, and has already escaped tabs and line breaks.
  if (auto& headers = cells[file_column::headers]; headers && escape_inner_formulas(headers->text) != headers->text)
    boost::algorithm::replace_all(headers->text, ";", "\\u003b");
}

void append_csv_cell(std::string& out, std::string_view text, bool may_be_reformatted = false) {
  const bool is_quoted = text.find_first_of(",;\t\"\r\n") != std::string_view::npos;
  if (is_quoted) out += '"';
  if (!may_be_reformatted && needs_spreadsheet_guard(text)) out += '\'';
  for (const char c : text) {
    if (c == '"') out += '"';
    out += c;
  }
  out += is_quoted ? "\"," : ",";
}

// Field columns follow the value, where a reader sees them without scrolling.
template <class Text>
std::string csv_row_text(Text text_of_column, std::span<const std::string> field_texts) {
  std::string out;
  for (std::size_t i = 0; i < file_column_names.size(); ++i) {
    append_csv_cell(out, text_of_column(i));
    if (static_cast<file_column>(i) != file_column::value) continue;
    // An import never writes a field column, so its numbers can stay numbers for calculations.
    for (const auto& text : field_texts)
      append_csv_cell(out, escape_inner_formulas(text), is_spreadsheet_number(text) || is_spreadsheet_boolean(text));
  }
  out.back() = '\r';
  out += '\n';
  return out;
}

}  // namespace

std::string file_part::checksum() const {
  const auto description = std::string(cell_format_names[static_cast<std::size_t>(format)]) + ' ' +
                           std::to_string(schema_id.value_or(-1)) + ' ' + message + ' ' +
                           std::string(file_window_names[static_cast<std::size_t>(window)]);
  return 'c' + std::to_string(crc32c(as_bytes(text), crc32c(as_bytes(description))));
}

bool is_spreadsheet_damage(std::string_view text) noexcept {
  constexpr std::string_view errors[] = {"#NAME?", "#VALUE!", "#REF!", "#DIV/0!", "#N/A", "#NUM!", "#NULL!", "#ERROR!"};
  if (std::ranges::count(errors, text) != 0) return true;
  const auto exponent = text.find("E+");
  return exponent != std::string_view::npos && has_only_characters(text.substr(0, exponent), "-0123456789.,") &&
         has_only_characters(text.substr(exponent + 2), "0123456789");
}

bool needs_spreadsheet_guard(std::string_view text) noexcept {
  text.remove_prefix(std::min(text.find_first_not_of('\''), text.size()));
  if (text.empty() || is_stable_spreadsheet_number(text)) return false;
  if (has_only_characters(text.substr(0, 1), "=+-@\t\r\n ") || text.back() == ' ' || text.back() == '\t') return true;
  return resembles_number_or_date(text) || is_spreadsheet_boolean(text) || is_spreadsheet_damage(text);
}

std::string escape_inner_formulas(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (starts_inner_formula(text, at)) out += '\'';
    out += text[at];
  }
  return out;
}

std::string unescape_inner_formulas(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '\'' || !starts_inner_formula(text, at)) out += text[at];
  }
  return out;
}

std::string file_field_text(const file_row& row, const record_field& field) {
  if (field.section == record_section::header) {
    const auto last = std::ranges::find(row.headers.rbegin(), row.headers.rend(), field.path, &encoded_header::key);
    if (last == row.headers.rend() || !last->value) return {};
    return is_printable_text(*last->value) ? *last->value : to_base64(*last->value);
  }
  const auto& part = field.section == record_section::key ? row.key : row.value;
  if (!part.is_json() && (part.format != cell_format::text || !is_json_text(part.text))) return {};
  const json_path path{field.path, part.format == cell_format::avro, part.format == cell_format::protobuf};
  return json_field_text(part.text, path, 2 * part.text.size() + 16).value_or("");
}

std::string json_lines_row(std::string_view topic, const file_row& row) {
  auto cells = cells_of_row(topic, row);
  for (const auto column : {file_column::key, file_column::value, file_column::headers}) {
    if (!cells[column]) cells[column] = file_cell{column == file_column::headers ? "[]" : "null", cell_syntax::json};
  }
  std::string out = "{";
  for (std::size_t i = 0; i < file_column_names.size(); ++i) {
    const auto& cell = cells.by_column[i];
    if (!cell) continue;
    out.append("\"").append(file_column_names[i]).append("\":");
    out.append(cell->syntax == cell_syntax::json ? cell->text : file_json_string(cell->text)) += ',';
  }
  out.back() = '}';
  out += '\n';
  return out;
}

std::string csv_header_row(std::span<const record_field> fields) {
  std::vector<std::string> names;
  for (const auto& field : fields) names.push_back(to_string(field));
  return "\xef\xbb\xbf" + csv_row_text([](std::size_t i) { return file_column_names[i]; }, names);
}

std::string csv_record_row(std::string_view topic, const file_row& row, std::span<const std::string> field_texts) {
  auto cells = cells_of_row(topic, row);
  escape_csv_cells(cells);
  return csv_row_text(
      [&](std::size_t i) {
        return cells.by_column[i] ? std::string_view(cells.by_column[i]->text) : std::string_view();
      },
      field_texts);
}

}  // namespace jackdaw::admin
