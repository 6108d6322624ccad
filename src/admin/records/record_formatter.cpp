#include "record_formatter.hpp"

#include <boost/algorithm/hex.hpp>

#include "jackdaw/base/utf8.hpp"
#include "json_scan.hpp"

namespace jackdaw::admin {
namespace {

result<std::string> convert_within_budget(const schema::parsed_schema& with, bytes_view value, record_memory& memory) {
  result<std::string> json = fail(errc::too_large, "the memory limit is too low");
  for (const std::size_t bytes : {512U << 10, 4U << 20, 24U << 20}) {
    if (!memory.try_hold(record_memory::decoding, bytes)) break;
    json = with.to_json_within(value, bytes);
    if (json || json.error().code != errc::too_large) break;
  }
  if (json && with.type() == schema::schema_type::json && !is_json_text(*json))
    return fail(errc::corrupt, "it is not JSON");
  return json;
}

record_content truncated_content(std::string_view text, content_format format, std::size_t bytes_max) {
  const bool is_hex = format == content_format::hex;
  const auto shown = is_hex ? text.substr(0, bytes_max / 2) : utf8_prefix(text, bytes_max);
  record_content out{std::string(shown), format, text.size(), shown.size() < text.size()};
  if (is_hex) out.text = boost::algorithm::hex_lower(out.text);
  return out;
}

content_format detect_content_format(std::string_view bytes, requested_format wanted) {
  if (wanted == requested_format::hex) return content_format::hex;
  if (wanted == requested_format::text) return is_utf8(bytes) ? content_format::text : content_format::hex;
  if (!is_printable_text(bytes)) return content_format::hex;
  const auto first = bytes.find_first_not_of(" \t\r\n");
  const bool is_container = first != std::string_view::npos && (bytes[first] == '{' || bytes[first] == '[');
  const bool is_json = (is_container || wanted == requested_format::json) && is_json_text(bytes);
  return is_json ? content_format::json : content_format::text;
}

content_format content_format_of(schema::schema_type type) {
  if (type == schema::schema_type::json) return content_format::json_schema;
  return type == schema::schema_type::avro ? content_format::avro : content_format::protobuf;
}

// The headers share `bytes_max` equally, so that a stack trace does not hide the headers after it.
std::vector<formatted_header> format_record_headers(const protocol::record_headers& headers, std::size_t bytes_max) {
  constexpr std::size_t share_min = 256;
  const std::size_t count = std::min(headers.size(), std::max<std::size_t>(bytes_max / share_min, 1));
  std::vector<formatted_header> out;
  for (auto header = headers.begin(); out.size() < count; ++header) {
    const std::size_t share = std::max(bytes_max / count, share_min);
    auto& added = out.emplace_back();
    added.key = utf8_prefix(header->key, share / 2);
    if (!header->value) continue;
    const auto bytes = as_text(*header->value);
    const auto format = is_printable_text(bytes) ? content_format::text : content_format::hex;
    added.value = truncated_content(bytes, format, share - added.key.size());
  }
  return out;
}

}  // namespace

bool is_printable_text(std::string_view bytes) noexcept {
  for (const char c : bytes) {
    if (static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\r' && c != '\t') return false;
  }
  return is_utf8(bytes);
}

std::optional<std::string> bytes_from_hex(std::string_view text) {
  std::string digits(text);
  std::erase_if(digits, [](unsigned char c) { return std::isspace(c) != 0; });
  if (digits.size() % 2 != 0 || digits.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos)
    return std::nullopt;
  return boost::algorithm::unhex(digits);
}

schema::memory_charge schema_charge(record_memory& memory) {
  return [&memory](std::size_t bytes) -> result<void> {
    if (memory.try_hold(record_memory::schemas, memory.held(record_memory::schemas) + bytes)) return {};
    return fail(errc::too_large, "the schema is too large for the memory limit");
  };
}

record_formatter::record_formatter(net::client& client, const record_formats& formats, record_memory& memory)
    : client_(client),
      formats_(formats),
      memory_(memory),
      decoder_(
          cluster_registry(client),
          [&memory](const schema::parsed_schema& with, bytes_view value) {
            return convert_within_budget(with, value, memory);
          },
          schema_charge(memory)) {}

std::optional<decoded_value> record_formatter::decode(protocol::record_part part, bytes_view bytes,
                                                      const protocol::record_headers& headers) {
  // Big-endian numbers also start with a zero byte, and each of them would cost a registry request.
  constexpr std::size_t failed_lookups_max = 16;
  const auto wanted = format_of(part);
  if (wanted != requested_format::automatic && wanted != requested_format::registry) return std::nullopt;
  const auto use = protocol::find_schema(part, bytes, headers);
  if (wanted == requested_format::automatic && (!use || use->schema == protocol::schema_id{})) return std::nullopt;
  if (client_.has_expired()) return decoded_value{.why = "was not decoded, because the request timed out"};
  const bool needs_lookup = use && !decoder_.is_cached(use->schema);
  auto& failed = failed_lookups_[static_cast<std::size_t>(part)];
  if (needs_lookup && failed == failed_lookups_max)
    return decoded_value{.why = "was not decoded, because too many other schema IDs could not be resolved"};
  if (needs_lookup && memory_.held(record_memory::schemas) > memory_.capacity() / 4) {
    decoder_.clear_cache();
    memory_.shrink(record_memory::schemas, 0);
  }
  auto decoded = decoder_.decode(part, bytes, headers);
  if (needs_lookup && !decoded.json) ++failed;
  return decoded;
}

record_content record_formatter::format_part(protocol::record_part part, bytes_view bytes,
                                             const protocol::record_headers& headers) {
  constexpr std::size_t reason_bytes_max = 500;
  const auto decoded = decode(part, bytes, headers);
  if (decoded && decoded->json) {
    auto out = truncated_content(*decoded->json, content_format_of(decoded->type), formats_.text_bytes_max);
    out.size = bytes.size();
    out.schema_id = decoded->schema_id;
    return out;
  }
  const auto wanted = format_of(part);
  auto out = truncated_content(as_text(bytes), detect_content_format(as_text(bytes), wanted), formats_.text_bytes_max);
  std::string_view why = decoded ? utf8_prefix(decoded->why, reason_bytes_max) : "";
  if (wanted == requested_format::text && out.format != content_format::text) why = "is not valid UTF-8";
  // Log lines often start with a bracket, too.
  const bool resembles_json = wanted == requested_format::automatic && !decoded && out.format == content_format::text &&
                              (out.text.starts_with('{') || out.text.starts_with("[{") || out.text.starts_with("[\""));
  if ((wanted == requested_format::json || resembles_json) && out.format != content_format::json)
    why = "is not valid JSON";
  if (!why.empty()) out.fallback_reason = "The " + std::string(protocol::name_of(part)) + ' ' + std::string(why);
  return out;
}

formatted_record record_formatter::format(partition_id partition, const protocol::record_view& record) {
  formatted_record out{partition, record.offset, record.timestamp.value};
  if (record.key) out.key = format_part(protocol::record_part::key, *record.key, record.headers);
  if (record.value) out.value = format_part(protocol::record_part::value, *record.value, record.headers);
  out.headers = format_record_headers(record.headers, formats_.text_bytes_max);
  out.header_count = record.headers.size();
  out.dead_letter = find_dead_letter_source(record);
  return out;
}

}  // namespace jackdaw::admin
