#include "record_columns.hpp"

#include <boost/algorithm/hex.hpp>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::admin {
namespace {

// Like json_field_text, this stops shortly after `bytes_max`.
std::string column_of_bytes(std::string_view bytes, bool is_hex, std::size_t bytes_max) {
  if (is_hex || !is_printable_text(bytes))
    return boost::algorithm::hex_lower(std::string(bytes.substr(0, bytes_max / 2 + 1)));
  return std::string(bytes.substr(0, std::min(bytes_max, bytes.size()) + 1));
}

std::optional<std::string> column_of_part(const part_text& text, requested_format format, std::string_view path,
                                          std::size_t bytes_max) {
  const bool is_hex = format == requested_format::hex && !text.decoded;
  if (path.empty() && (is_hex || !is_json_content(text))) return column_of_bytes(text.text(), is_hex, bytes_max);
  auto column = json_field_text(text.text(), path_in(text, path), bytes_max);
  // Truncation can split a character, so only the part that is kept must be valid.
  if (column && !is_utf8(utf8_prefix(*column, bytes_max))) return column_of_bytes(*column, true, bytes_max);
  return column;
}

std::optional<std::string> column_of_header(const protocol::record_headers& headers, std::string_view key,
                                            std::size_t bytes_max) {
  std::optional<bytes_view> last;
  for (const auto& header : headers) {
    if (header.key == key) last = header.value;
  }
  return last ? std::optional(column_of_bytes(as_text(*last), false, bytes_max)) : std::nullopt;
}

}  // namespace

json_path path_in(const part_text& text, std::string_view path) noexcept {
  return {path, text.has_avro_unions, text.format == content_format::protobuf || text.message.has_value()};
}

bool is_json_content(const part_text& text) {
  if (text.decoded) return text.format != content_format::base64 && is_json_text(*text.decoded);
  const auto first = text.original.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && std::string_view("{[\"").find(text.original[first]) != std::string::npos &&
         is_json_text(text.original);
}

std::vector<std::optional<std::string>> extract_columns(record_formatter& formatter, partition_id partition,
                                                        const protocol::record_view& record,
                                                        std::span<const record_field> fields, std::size_t bytes_max) {
  std::vector<std::optional<std::string>> columns(fields.size());
  // The reservation for decoding covers one part at a time.
  for (const auto part : {protocol::record_part::key, protocol::record_part::value}) {
    const bool is_key = part == protocol::record_part::key;
    const auto& bytes = is_key ? record.key : record.value;
    std::optional<part_text> text;
    std::optional<part_text> envelope;
    for (std::size_t i = 0; bytes && i < fields.size(); ++i) {
      if (fields[i].section != (is_key ? record_section::key : record_section::value)) continue;
      if (!text) text = formatter.text_of(part, *bytes, record.headers);
      const bool is_plain_field = !text->used_decoder() && !fields[i].path.empty();
      if (is_plain_field && !envelope) envelope = formatter.readable_envelope(part, text->original);
      columns[i] =
          column_of_part(is_plain_field ? *envelope : *text, formatter.format_of(part), fields[i].path, bytes_max);
    }
  }
  constexpr std::string_view ellipsis = "\xe2\x80\xa6";
  for (std::size_t i = 0; i < fields.size(); ++i) {
    auto& column = columns[i];
    const auto section = fields[i].section;
    if (section == record_section::header) column = column_of_header(record.headers, fields[i].path, bytes_max);
    if (section == record_section::timestamp) column = std::to_string(record.timestamp.value);
    if (section == record_section::partition) column = std::to_string(partition.value());
    if (section == record_section::at) column = std::to_string(record.offset.value());
    if (!column || column->size() <= bytes_max) continue;
    column = std::string(utf8_prefix(*column, bytes_max - std::min(bytes_max, ellipsis.size()))).append(ellipsis);
  }
  return columns;
}

std::size_t column_bytes_max(const scan_request& request) noexcept {
  constexpr std::size_t share_min = 64;
  return std::max(request.formats.text_bytes_max / std::max<std::size_t>(request.columns.size(), 1), share_min);
}

}  // namespace jackdaw::admin
