#include "jackdaw/admin/record_export.hpp"

#include "file_syntax.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/utf8.hpp"
#include "json_scan.hpp"
#include "page_builder.hpp"

namespace jackdaw::admin {
namespace {

// The row's parts, its cells and its text, in which escapes double the quotes and a string can grow by doubling.
constexpr std::size_t export_row_copies = 10;

cell_format cell_format_of_content(content_format format) {
  switch (format) {
    case content_format::avro: return cell_format::avro;
    case content_format::protobuf: return cell_format::protobuf;
    case content_format::json_schema: return cell_format::json_schema;
    case content_format::int32: return cell_format::int32;
    case content_format::int64: return cell_format::int64;
    case content_format::float32: return cell_format::float32;
    case content_format::float64: return cell_format::float64;
    case content_format::uuid: return cell_format::uuid;
    default: return cell_format::base64;
  }
}

cell_format inner_key_cell_format(requested_format format) {
  switch (format) {
    case requested_format::hex: return cell_format::hex;
    case requested_format::base64: return cell_format::base64;
    case requested_format::int32: return cell_format::int32;
    case requested_format::int64: return cell_format::int64;
    case requested_format::float32: return cell_format::float32;
    case requested_format::float64: return cell_format::float64;
    case requested_format::uuid: return cell_format::uuid;
    case requested_format::protobuf: return cell_format::protobuf;
    default: return cell_format::text;
  }
}

std::vector<encoded_header> exported_headers(const protocol::record_view& record) {
  std::vector<encoded_header> headers;
  for (const auto& header : record.headers) {
    headers.push_back({std::string(header.key), std::nullopt});
    if (header.value) headers.back().value = as_text(*header.value);
  }
  return headers;
}

file_part raw_file_part(const std::optional<bytes_view>& bytes) {
  if (!bytes) return {};
  const auto text = as_text(*bytes);
  if (is_printable_text(text)) return {cell_format::text, std::string(text)};
  return {cell_format::base64, to_base64(text)};
}

class export_renderer {
 public:
  export_renderer(const scan_request& search, record_file_format format, std::span<const record_field> fields,
                  record_memory& memory)
      : search_(search), format_(format), fields_(fields), memory_(memory) {}

  result<rendered_row> operator()(record_formatter& formatter, partition_id partition,
                                  const protocol::record_view& record) {
    constexpr std::size_t header_bytes = 64;
    if (record.headers.size() > file_headers_max) return fail(errc::too_large, "the record has too many headers");
    row_bytes_ = 0;
    if (!reserve(record.size_bytes + record.headers.size() * header_bytes)) return too_large();
    rendered_row out;
    file_row row{0, partition, record.offset, record.timestamp.value};
    if (record.key) row.key = part(formatter, protocol::record_part::key, *record.key, record.headers, out);
    if (record.value) row.value = part(formatter, protocol::record_part::value, *record.value, record.headers, out);
    // How a spreadsheet changes text depends on its locale. The checksum lets an import report any changed key.
    if (record.key && !row.key.original && format_ == record_file_format::csv) {
      if (!reserve(record.key->size())) return too_large();
      row.key.original = as_text(*record.key);
    }
    if (row.key.has_schema() || row.value.has_schema()) row.style = search_.formats.style;
    row.headers = exported_headers(record);
    std::vector<std::string> field_texts;
    for (const auto& field : fields_) {
      if (!reserve(field_texts.emplace_back(file_field_text(row, field)).size())) return too_large();
    }
    const bool is_csv = format_ == record_file_format::csv;
    out.text = is_csv ? csv_record_row(search_.topic, row, field_texts) : json_lines_row(search_.topic, row);
    out.text.shrink_to_fit();
    return out;
  }

 private:
  static result<rendered_row> too_large() {
    return fail(errc::too_large, "the record is too large to export within the memory limit");
  }

  bool reserve(std::size_t bytes) {
    if (!memory_.try_hold(record_memory::copies, export_row_copies * (row_bytes_ + bytes))) return false;
    row_bytes_ += bytes;
    return true;
  }

  file_part undecoded_part(protocol::record_part which, std::string_view bytes) const {
    const auto wanted = which == protocol::record_part::key ? search_.formats.key : search_.formats.value;
    if (wanted == requested_format::hex || wanted == requested_format::base64 || !is_printable_text(bytes))
      return {cell_format::base64, to_base64(bytes)};
    // A key stays a string, so that no JSON tool can change its bytes by reformatting it.
    const bool is_json = which == protocol::record_part::value && wanted != requested_format::text &&
                         (bytes.starts_with('{') || bytes.starts_with('[')) && is_json_text(bytes);
    if (!is_json || format_ == record_file_format::csv)
      return {is_json ? cell_format::json : cell_format::text, std::string(bytes)};
    file_part out{cell_format::json, minified_json(bytes)};
    if (out.text != bytes) out.original = bytes;
    return out;
  }

  file_part part(record_formatter& formatter, protocol::record_part which, bytes_view bytes,
                 const protocol::record_headers& headers, rendered_row& row) {
    auto text = formatter.text_of(which, bytes, headers);
    // Otherwise, one large value would leave less memory for all later rows of the step.
    memory_.shrink(record_memory::decoding, 0);
    file_part out{cell_format_of_content(text.format), {}, text.schema_id, text.message.value_or("")};
    if (text.format == content_format::windowed) {
      out.window = search_.formats.key_window;
      out.format = text.schema_id ? cell_format::registry : inner_key_cell_format(search_.formats.key);
    }
    if (text.decoded && !reserve(text.decoded->size()))
      text.why_not = "is too large to decode within the memory limit";
    else if (text.decoded && out.is_json() && !is_json_text(*text.decoded))
      text.why_not = "has no valid JSON form";
    if (!text.why_not.empty())
      row.warning = "The " + std::string(name_of(which)) + ' ' + std::string(utf8_prefix(text.why_not, 500));
    if (!text.decoded || !text.why_not.empty()) return undecoded_part(which, as_text(bytes));
    out.text = out.is_json() ? minified_json(*text.decoded) : std::move(*text.decoded);
    const bool is_exact = !out.is_json() && out.format <= cell_format::int64;
    if (!is_exact) out.original = as_text(bytes);
    return out;
  }

  const scan_request& search_;
  record_file_format format_;
  std::span<const record_field> fields_;
  record_memory& memory_;
  std::size_t row_bytes_ = 0;
};

}  // namespace

export_chunk export_records(net::client& client, scan_request search, record_file_format format, record_memory& memory,
                            omissions& omitted) {
  auto fields = std::exchange(search.columns, {});
  // Every file already has the columns without a path.
  std::erase_if(fields, [&](const auto& field) { return format != record_file_format::csv || field.path.empty(); });
  search.limit = std::clamp<std::size_t>(memory.capacity() / 4096, 1, 8192);
  rendered_page rendered{export_renderer(search, format, fields, memory),
                         std::min<std::size_t>(memory.capacity() / 32, 1 << 20)};
  export_chunk out;
  static_cast<scan_page&>(out) = scan_rendered_records(client, search, rendered, memory, omitted);
  if (format == record_file_format::csv && search.cursor.empty()) out.text = csv_header_row(fields);
  std::size_t bytes = out.text.size();
  for (const auto& row : rendered.rows) bytes += row.text.size();
  out.text.reserve(bytes);
  for (auto& row : rendered.rows) {
    out.text += row.text;
    if (row.warning.empty()) continue;
    ++out.encoded_as_bytes;
    out.encoded_as_bytes_reason = std::move(row.warning);
  }
  out.exported_records = std::ssize(rendered.rows);
  return out;
}

std::string export_raw_record(std::string_view topic, std::optional<partition_id> partition,
                              const protocol::record_view& record) {
  file_row row{
      0, partition, record.offset, record.timestamp.value, raw_file_part(record.key), raw_file_part(record.value)};
  row.headers = exported_headers(record);
  return json_lines_row(topic, row);
}

}  // namespace jackdaw::admin
