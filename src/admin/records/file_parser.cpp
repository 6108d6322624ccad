#include "file_parser.hpp"

#include "jackdaw/base/text.hpp"
#include "jackdaw/base/text_file.hpp"
#include "jackdaw/base/utf8.hpp"
#include "json_scan.hpp"
#include "printed_rows.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::string_view missing_file_header =
    "found neither a JSON object nor a CSV header with a column \"value\". Add a header such as key,value, or remove "
    "the text before the first JSON object.";

constexpr std::string_view unknown_file_encoding =
    "the text has an unknown or mixed encoding. Save the file as UTF-8, or specify its encoding.";

bool is_high_file_byte(char c) noexcept { return static_cast<unsigned char>(c) >= 0x80; }

bool is_blank_csv_row(const std::vector<csv_cell>& cells) {
  return std::ranges::all_of(cells, [](const csv_cell& cell) { return trim(cell.text).empty(); });
}

file_cell file_cell_of(csv_cell&& cell) {
  return {std::move(cell.text), cell.is_quoted ? cell_syntax::quoted : cell_syntax::plain};
}

// Returns the size of the byte order mark, which overrides `encoding`.
std::size_t read_file_start(std::string_view data, file_encoding& encoding) {
  if (data.starts_with("PK\3\4") || data.starts_with("\xd0\xcf\x11\xe0"))
    throw invalid_import(1, {}, {}, "the file is a workbook or an archive. Save the sheet as CSV UTF-8.");
  const auto mark = read_byte_order_mark(data);
  if (!mark && encoding == file_encoding::automatic)
    throw invalid_import(1, {}, {}, mark.error().detail + ", or specify its encoding.");
  if (!mark || mark->size == 0) return 0;
  encoding = mark->encoding == text_encoding::utf16le   ? file_encoding::utf16le
             : mark->encoding == text_encoding::utf16be ? file_encoding::utf16be
                                                        : file_encoding::utf8;
  return mark->size;
}

text_conversion convert_file_text(std::string_view bytes, text_encoding from, std::string& out) {
  const auto converted = append_as_utf8(bytes, from, out);
  if (!converted) throw usage("Invalid import file: it " + converted.error().detail + '.');
  return *converted;
}

// Each take function consumes one row, or returns false if the row might continue after the text.
class file_block_reader {
 public:
  file_block_reader(file_block& out, std::string_view text, bool is_last, const import_options& options)
      : out_(out), dialect_(out.next), rest_(text), is_last_(is_last), options_(options) {
    for (const auto& name : dialect_.columns) roles_.push_back(role_of_file_column(name));
  }

  // Returns the size of the block's text.
  std::optional<std::size_t> read(file_block_limits limits) {
    const auto size = rest_.size();
    while (size - rest_.size() < limits.bytes && rows_and_headers_ < limits.rows_and_headers) {
      if (rest_.empty() && is_last_) break;
      const bool has_taken = dialect_.layout == file_layout::csv          ? take_csv_row()
                             : dialect_.layout == file_layout::json_lines ? take_json_row()
                                                                          : take_leading_row();
      if (!has_taken) return std::nullopt;
    }
    return size - rest_.size();
  }

 private:
  failure invalid(std::string_view value, std::string_view problem) const {
    return invalid_import(dialect_.line, {}, value, problem);
  }

  bool consume(std::size_t size) {
    dialect_.line += count_line_breaks(rest_.substr(0, size));
    rest_.remove_prefix(size);
    return true;
  }

  void warn(std::string text) {
    constexpr std::size_t warnings_max = 20;
    if (out_.warnings.size() < warnings_max) out_.warnings.insert(std::move(text));
  }

  // Nothing if the row is already UTF-8.
  std::optional<std::string> converted(std::string_view row) {
    using enum file_encoding;
    if (std::ranges::none_of(row, is_high_file_byte)) return std::nullopt;
    const bool is_valid = is_utf8(row);
    if (dialect_.encoding == automatic) dialect_.encoding = is_valid ? utf8 : windows_1252;
    if (dialect_.encoding != windows_1252 && is_valid) return std::nullopt;
    std::string text;
    if (dialect_.encoding != windows_1252 || convert_file_text(row, text_encoding::windows_1252, text).is_invalid)
      throw invalid(trim(row), unknown_file_encoding);
    if (options_.encoding == windows_1252) return text;
    // Western text rarely has three accented letters in a row, but text in other legacy encodings usually does.
    const auto is_high = [](char c, bool) { return is_high_file_byte(c); };
    if (is_valid || std::search_n(row.begin(), row.end(), 3, true, is_high) != row.end())
      throw invalid(trim(row), unknown_file_encoding);
    warn("The file is not UTF-8, and was read as Windows-1252. Check the accented letters.");
    return text;
  }

  void check_unknown_column(std::string_view name, bool is_record_file) {
    if (is_record_file) return warn("Column " + quoted_file_text(name) + " is unknown, and is not imported.");
    throw invalid_import(dialect_.line, name, {},
                         dialect_.layout == file_layout::csv
                             ? "unknown column. Delete it, or add a column \"key\" to import only the known columns."
                             : "unknown member. If each line is a record's value, import the file as bare values "
                               "(bare_values). Otherwise, remove the member.");
  }

  failure duplicate_column(std::string_view name) const {
    return invalid_import(dialect_.line, name, {}, "the column occurs twice. Delete one of them.");
  }

  bool accept_header(std::string_view line, char separator) {
    const auto row = split_csv_row(line, separator, true, true);
    const auto has = [&](file_column column) {
      return std::ranges::count_if(row->cells,
                                   [&](const auto& cell) { return role_of_file_column(cell.text).known == column; });
    };
    if (!row->problem.empty() || has(file_column::value) == 0) return false;
    dialect_.layout = file_layout::csv;
    dialect_.separator = separator;
    dialect_.skips_spaces = line.find(std::string{separator, ' '}) != std::string_view::npos;
    for (const auto& cell : row->cells) {
      const auto& name = dialect_.columns.emplace_back(trim(cell.text));
      const auto& role = roles_.emplace_back(role_of_file_column(name));
      if (role.known && has(*role.known) > 1) throw duplicate_column(name);
      if (!role.known && !role.field && !name.empty())
        check_unknown_column(name, has(file_column::key) + has(file_column::value_format) > 0);
    }
    return true;
  }

  void read_leading_line(std::string_view line) {
    constexpr std::int32_t title_rows_max = 10;
    if (trim(line, " \t\r\n,;\"").empty()) return;
    if (const auto declared = declared_csv_separator(line)) {
      dialect_.separator = *declared;
      return;
    }
    if (line.size() > file_header_bytes_max || line.starts_with('{')) throw invalid(trim(line), missing_file_header);
    for (const char separator : dialect_.separator != 0 ? std::string(1, dialect_.separator) : std::string(",;\t")) {
      if (accept_header(line, separator)) return;
    }
    if (line.starts_with("```")) throw invalid(trim(line), "the file has a Markdown code fence. Remove both fences.");
    if (++dialect_.title_rows > title_rows_max) throw file_without_records(dialect_);
    warn("Line " + std::to_string(dialect_.line) +
         " is above the header, and is not imported: " + quoted_file_text(trim(line)));
  }

  bool take_leading_row() {
    const auto start = dialect_.title_rows == 0 ? trim(rest_) : std::string_view();
    if (options_.has_bare_values || start.starts_with('{')) {
      dialect_.layout = file_layout::json_lines;
      return true;
    }
    if (start.starts_with('['))
      throw invalid({}, "the file is a JSON array. Write one object per line, for example with jq -c '.[]'.");
    const auto size = file_line_size(rest_, is_last_);
    if (!size) return false;
    const auto line = rest_.substr(0, *size);
    read_leading_line(converted(line).value_or(std::string(line)));
    return consume(*size);
  }

  bool add_row(file_row row, std::size_t size) {
    rows_and_headers_ += 1 + row.headers.size();
    out_.rows.push_back(std::move(row));
    return consume(size);
  }

  void check_csv_width(const std::vector<csv_cell>& cells) const {
    const auto& names = dialect_.columns;
    for (std::size_t i = 0; i < std::max(cells.size(), names.size()); ++i) {
      const bool is_named = i < names.size() && !names[i].empty();
      if (is_named && i >= cells.size()) {
        throw invalid_import(dialect_.line, names[i], {},
                             "the row ends before this column. Add the missing cells, or delete the row.");
      }
      // In a file with one column, even a separator at the end of a row could belong to the value.
      if (!is_named && i < cells.size() && (names.size() == 1 || !trim(cells[i].text).empty())) {
        throw invalid_import(dialect_.line, std::to_string(i + 1), cells[i].text,
                             "the column has no name. Put cells that contain the separator in double quotes.");
      }
    }
    const auto is_name = [](const csv_cell& cell, const std::string& name) { return trim(cell.text) == name; };
    if (names.size() > 1 && std::ranges::equal(cells, names, is_name))
      throw invalid({}, "the row repeats the header. Delete it.");
  }

  bool take_csv_row() {
    auto row = split_csv_row(rest_, dialect_.separator, dialect_.skips_spaces, is_last_);
    if (!row) return false;
    if (!row->problem.empty()) {
      const auto index = row->cells.size();
      throw invalid_import(dialect_.line, index < roles_.size() ? dialect_.columns[index] : "", {}, row->problem);
    }
    const auto size = row->size;
    if (const auto text = converted(rest_.substr(0, size)))
      row = split_csv_row(*text, dialect_.separator, dialect_.skips_spaces, true);
    if (is_blank_csv_row(row->cells)) return consume(size);
    check_csv_width(row->cells);
    const auto count = std::min(roles_.size(), row->cells.size());
    file_cells cells;
    for (std::size_t i = 0; i < count; ++i) {
      if (roles_[i].known) cells[*roles_[i].known] = file_cell_of(std::move(row->cells[i]));
    }
    auto record = row_of_cells(dialect_.line, cells, out_.warnings);
    for (std::size_t i = 0; i < count && !options_.ignores_field_columns; ++i) {
      if (roles_[i].field) check_field_cell(record, {*roles_[i].field, file_cell_of(std::move(row->cells[i]))});
    }
    return add_row(std::move(record), size);
  }

  file_row row_of_json(const std::string& json) {
    if (options_.has_bare_values) {
      if (json == "null") throw invalid(json, "null could be a tombstone or JSON text. Remove the line.");
      return {.line = dialect_.line, .value = {.format = cell_format::json, .text = json, .is_format_implied = true}};
    }
    file_cells cells;
    std::vector<field_cell> fields;
    std::vector<std::string> unknown;
    for (auto& [name, value] : exported_members_of(dialect_.line, json)) {
      const auto role = role_of_file_column(name);
      file_cell cell{std::move(value), cell_syntax::json};
      if (role.known && cells[*role.known]) throw duplicate_column(name);
      if (role.known)
        cells[*role.known] = std::move(cell);
      else if (role.field)
        fields.push_back({*role.field, std::move(cell)});
      else
        unknown.push_back(name);
    }
    if (!cells[file_column::value] && !cells[file_column::value_format]) {
      throw invalid(json,
                    "expected an object with a member \"value\". Add the member. If each line is a record's value, "
                    "import the file as bare values (bare_values).");
    }
    for (const auto& name : unknown) check_unknown_column(name, cells[file_column::value_format].has_value());
    auto row = row_of_cells(dialect_.line, cells, out_.warnings);
    if (options_.ignores_field_columns) return row;
    for (const auto& field : fields) check_field_cell(row, field);
    return row;
  }

  // An object or array can span lines. Any other value must fill its line, or "1-2" would be two rows.
  std::optional<std::size_t> json_row_size() const {
    constexpr std::size_t depth_max = 260;  // a value's 256 levels, inside the row
    const bool is_container = rest_.starts_with('{') || rest_.starts_with('[');
    const auto size = is_container ? rest_.size() : file_line_size(rest_, is_last_);
    if (!size) return std::nullopt;
    const auto text = rest_.substr(0, *size);
    const auto value = first_json_value(text, is_last_ || !is_container, depth_max);
    if (!value) return std::nullopt;
    if (value->is_valid && (is_container || value->size == trim(text).size())) return value->size;
    throw invalid(trim(text.substr(0, text.find_first_of("\r\n", value->size))),
                  "the row is not valid JSON. Correct it, or delete it.");
  }

  bool take_json_row() {
    const auto start = rest_.find_first_not_of(default_whitespace);
    if (start == std::string_view::npos) return is_last_ && consume(rest_.size());
    if (start > 0) return consume(start);
    const auto size = json_row_size();
    if (!size) return false;
    const auto row = rest_.substr(0, *size);
    const bool is_binary = !options_.has_bare_values && starts_like_kcat_row(row);
    const auto text = is_binary ? std::nullopt : converted(row);
    return add_row(row_of_json(minified_json(text ? std::string_view(*text) : row)), *size);
  }

  file_block& out_;
  file_dialect& dialect_;
  std::string_view rest_;
  bool is_last_;
  const import_options& options_;
  std::vector<file_column_role> roles_;  // by the index in file_dialect::columns
  std::size_t rows_and_headers_ = 0;
};

}  // namespace

std::optional<file_block> read_file_block(const file_dialect& dialect, std::string_view data, bool is_last,
                                          const import_options& options, file_block_limits limits) {
  file_block out{dialect};
  auto& encoding = out.next.encoding;
  if (dialect.layout == file_layout::unread) {
    if (data.size() < 4 && !is_last) return std::nullopt;
    out.next.layout = file_layout::before_header;
    encoding = options.encoding;
    out.consumed_bytes = read_file_start(data, encoding);
    data.remove_prefix(out.consumed_bytes);
  }
  const bool is_big_endian = encoding == file_encoding::utf16be;
  const bool is_utf16 = is_big_endian || encoding == file_encoding::utf16le;
  std::string converted;
  const auto valid =
      is_utf16 ? convert_file_text(data, is_big_endian ? text_encoding::utf16be : text_encoding::utf16le, converted)
               : text_conversion{data.size()};
  const auto text = is_utf16 ? std::string_view(converted) : data;
  const auto size = file_block_reader(out, text, is_last && valid.consumed == data.size(), options).read(limits);
  // Invalid UTF-16 is an error only once a row needs it, so that a block does not depend on the data after it.
  if (!size && (valid.is_invalid || is_last)) throw invalid_import(out.next.line, {}, {}, unknown_file_encoding);
  if (!size) return std::nullopt;
  out.consumed_bytes += is_utf16 ? utf16_size_of(text.substr(0, *size)) : *size;
  return out;
}

failure file_without_records(const file_dialect& dialect) {
  if (dialect.layout == file_layout::before_header && dialect.title_rows > 0)
    return invalid_import(1, {}, {}, missing_file_header);
  return usage("Invalid import file: it has no records. Check that the file is complete.");
}

}  // namespace jackdaw::admin
