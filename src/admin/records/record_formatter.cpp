#include "record_formatter.hpp"

#include <boost/algorithm/hex.hpp>
#include <boost/json/serialize.hpp>

#include "binary_formats.hpp"
#include "jackdaw/admin/topic_schemas.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/utf8.hpp"
#include "jackdaw/schema/connect_json.hpp"
#include "json_scan.hpp"

namespace jackdaw::admin {
namespace {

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

std::optional<content_format> scalar_format_of(requested_format wanted) {
  switch (wanted) {
    case requested_format::int32: return content_format::int32;
    case requested_format::int64: return content_format::int64;
    case requested_format::float32: return content_format::float32;
    case requested_format::float64: return content_format::float64;
    case requested_format::uuid: return content_format::uuid;
    default: return std::nullopt;
  }
}

// Nothing if the subject does not exist.
std::optional<std::string> latest_schema_type(registry_client& registry, const std::string& subject, bool is_built_in) {
  // A broker repeats a lookup that finds nothing at the active controller, and reading records must not wait for one.
  if (is_built_in && !has_subject(registry, subject)) return std::nullopt;
  const auto latest = attempt([&] { return fetch_version(registry, subject, "latest"); });
  if (latest) return latest->type;
  if (latest.error().status != failure_kind::not_found) throw latest.error();
  return std::nullopt;
}

constexpr const char* too_large_to_decode = "is too large to decode within the memory limit";

// The headers share `bytes_max` equally, so that a stack trace does not hide the headers after it.
std::vector<formatted_header> format_record_headers(const protocol::record_headers& headers, std::size_t bytes_max) {
  constexpr std::size_t share_min = 256;
  const std::size_t count = std::min(headers.size(), std::max<std::size_t>(bytes_max / share_min, 1));
  std::vector<formatted_header> out;
  for (auto header = headers.begin(); out.size() < count; ++header) {
    const std::size_t share = std::max(bytes_max / count, share_min);
    auto& added = out.emplace_back();
    added.key = utf8_prefix(header->key, share / 2);
    added.is_key_truncated = added.key.size() < header->key.size();
    if (!header->value) continue;
    const auto bytes = as_text(*header->value);
    const auto format = is_printable_text(bytes) ? content_format::text : content_format::hex;
    added.value = truncated_content(bytes, format, share - added.key.size());
  }
  return out;
}

}  // namespace

std::string_view content_format_name(content_format format) noexcept {
  constexpr std::string_view names[] = {"text",  "json",  "avro",  "protobuf", "json_schema", "hex",     "base64",
                                        "int32", "int64", "float", "double",   "uuid",        "windowed"};
  return names[static_cast<std::size_t>(format)];
}

result<std::string> convert_within_budget(const schema::parsed_schema& with, bytes_view value, schema::json_style style,
                                          record_memory& memory) {
  result<std::string> json = fail(errc::too_large, "the memory limit is too low");
  for (const std::size_t bytes : {512U << 10, 4U << 20, 24U << 20}) {
    if (!memory.try_hold(record_memory::decoding, bytes)) break;
    json =
        style == schema::json_style::readable ? with.to_readable_json(value, bytes) : with.to_json_within(value, bytes);
    if (json || json.error().code != errc::too_large) break;
  }
  if (json && with.type() == schema::schema_type::json && !is_json_text(*json))
    return fail(errc::corrupt, "it is not JSON");
  return json;
}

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

schema::schema_ptr parse_proto_file(std::string_view text, record_memory& memory) {
  if (text.empty()) throw usage("The format \"protobuf\" requires a .proto file");
  auto parsed = schema::parse(schema::schema_type::protobuf, text, {}, schema::schema_age::old, schema_charge(memory));
  if (!parsed) throw usage("Invalid .proto file: " + parsed.error().detail);
  return std::move(*parsed);
}

void require_message_name(const schema::parsed_schema& file, std::string_view message, protocol::record_part part) {
  constexpr std::size_t list_bytes_max = 300;
  if (!message.empty()) return;
  const auto names = file.message_names();
  // A nested message's name has more parts than the first message's.
  const auto depth = std::ranges::count(file.name(), '.');
  std::string list;
  std::size_t count = 0;
  for (const auto& name : names) {
    if (std::ranges::count(name, '.') != depth) continue;
    ++count;
    if (list.size() <= list_bytes_max) list += (list.empty() ? "" : ", ") + name;
  }
  if (count <= 1) return;
  const std::string name(protocol::name_of(part));
  throw invalid_record_input("The Protobuf schema has several messages. Specify the " + name +
                                 "'s message: " + std::string(utf8_prefix(list, list_bytes_max)) +
                                 (list.size() > list_bytes_max ? "..." : ""),
                             name);
}

record_formatter::record_formatter(net::client& client, std::string topic, const record_formats& formats,
                                   record_memory& memory)
    : client_(client),
      topic_(std::move(topic)),
      formats_(formats),
      memory_(memory),
      registry_(formats.registry != nullptr ? *formats.registry : cluster_registry(client)),
      decoder_(
          registry_,
          [&memory, style = formats.style](const schema::parsed_schema& with, bytes_view value) {
            return convert_within_budget(with, value, style, memory);
          },
          schema_charge(memory)) {
  load_proto_message(protocol::record_part::key, formats.key_message);
  load_proto_message(protocol::record_part::value, formats.value_message);
  kept_schema_bytes_ = memory.held(record_memory::schemas);
}

void record_formatter::load_proto_message(protocol::record_part part, const std::string& message) {
  if (format_of(part) != requested_format::protobuf) return;
  if (!proto_) proto_ = parse_proto_file(formats_.proto_file, memory_);
  require_message_name(*proto_, message, part);
  proto_prefixes_[static_cast<std::size_t>(part)] = need(proto_->message_prefix(message));
}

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
  if (needs_lookup && wanted == requested_format::automatic && failed >= failed_lookups_max)
    return decoded_value{.why = "was not decoded, because too many other schema IDs could not be resolved"};
  if (needs_lookup && memory_.held(record_memory::schemas) > kept_schema_bytes_ + memory_.capacity() / 4) {
    decoder_.clear_cache();
    memory_.shrink(record_memory::schemas, kept_schema_bytes_);
  }
  auto decoded = decoder_.decode(part, bytes, headers);
  if (needs_lookup && !decoded.json) ++failed;
  return decoded;
}

// Numbers and binary IDs can start like a schema ID. A header, a subject or the requested format is evidence of one.
bool record_formatter::is_failed_guess(protocol::record_part part, bytes_view bytes,
                                       const protocol::record_headers& headers, const decoded_value& failed) {
  // A value with a registered ID is corrupt rather than plain: a dead letter topic has such values, and no subject.
  const bool is_unlikely = failed.is_invalid && (part == protocol::record_part::key || failed.kind == "unknown");
  // A long or a UUID also stays plain if its lookup was skipped, or if there is no registry to respond.
  const bool may_be_plain = is_unlikely || bytes.size() == 8 || bytes.size() == 16;
  if (format_of(part) != requested_format::automatic || !may_be_plain || topic_.empty()) return false;
  for (const auto& header : headers) {
    if (header.key == protocol::schema_header_of(part)) return false;
  }
  const auto& type = subject_type(part);
  return type && !*type;
}

part_text record_formatter::readable_envelope(protocol::record_part part, std::string_view bytes) {
  const bool is_json = format_of(part) == requested_format::automatic || format_of(part) == requested_format::json;
  if (!is_json || formats_.style != schema::json_style::readable || !schema::may_have_connect_logical_types(bytes))
    return {bytes};
  if (!memory_.try_hold(record_memory::decoding, schema::connect_json_memory_factor * bytes.size()))
    return {.original = bytes, .why_not = too_large_to_decode};
  return {bytes, schema::readable_connect_json(bytes), content_format::json};
}

part_text record_formatter::proto_text(protocol::record_part part, bytes_view bytes) {
  part_text out{as_text(bytes)};
  // The copy and the conversion exist together, so they need separate purposes.
  if (!memory_.try_hold(record_memory::copies, bytes.size()))
    return {.original = out.original, .why_not = too_large_to_decode};
  std::vector<std::byte> joined;
  const auto value = protocol::schema_use{{}, bytes, proto_prefixes_[static_cast<std::size_t>(part)]}.described(joined);
  auto json = convert_within_budget(*proto_, value, formats_.style, memory_);
  if (json) return {out.original, std::move(*json), content_format::protobuf, std::nullopt, proto_->message_of(value)};
  out.is_invalid = json.error().code != errc::too_large;
  out.why_not =
      (out.is_invalid ? "is not valid against the .proto file: " : "cannot be decoded: ") + json.error().detail;
  return out;
}

part_text record_formatter::text_without_window(protocol::record_part part, bytes_view bytes,
                                                const protocol::record_headers& headers) {
  const auto original = as_text(bytes);
  const auto wanted = format_of(part);
  if (wanted == requested_format::protobuf) return proto_text(part, bytes);
  if (wanted == requested_format::base64) {
    if (!memory_.try_hold(record_memory::decoding, 2 * bytes.size()))
      return {.original = original, .why_not = too_large_to_decode};
    return {original, to_base64(original), content_format::base64};
  }
  if (const auto format = scalar_format_of(wanted)) {
    auto text = scalar_text(*format, bytes);
    if (text) return {original, std::move(*text), *format};
    return {.original = original, .why_not = text.error().detail, .is_invalid = true};
  }
  auto decoded = decode(part, bytes, headers);
  if (!decoded) return {original};
  if (!decoded->json && is_failed_guess(part, bytes, headers, *decoded))
    return {.original = original, .failed_guess = std::move(decoded->why)};
  if (!decoded->json)
    return {.original = original, .why_not = std::move(decoded->why), .is_invalid = decoded->is_invalid};
  return {original,           std::move(decoded->json),    content_format_of(decoded->type),
          decoded->schema_id, std::move(decoded->message), decoded->type == schema::schema_type::avro};
}

part_text record_formatter::windowed_text(bytes_view bytes, const protocol::record_headers& headers) {
  constexpr std::size_t escaped_copies = 16;  // an escape has six bytes, and the text is copied into the result
  const auto original = as_text(bytes);
  const auto window = take_key_window(bytes, formats_.key_window, formats_.window_size_ms);
  if (!window) return {.original = original, .why_not = window.error().detail, .is_invalid = true};
  auto out = text_without_window(protocol::record_part::key, bytes, headers);
  if (!out.why_not.empty())
    return {.original = original, .why_not = "has an inner key that " + out.why_not, .is_invalid = out.is_invalid};
  if (!memory_.try_hold(record_memory::copies, escaped_copies * out.text().size()))
    return {.original = original, .why_not = too_large_to_decode};
  if (formats_.key == requested_format::hex) out.decoded = boost::algorithm::hex_lower(std::string(out.original));
  // Hex in place of text could not be told from a key that consists of hexadecimal digits.
  if (!out.decoded && detect_content_format(out.original, formats_.key) == content_format::hex)
    return {.original = original, .why_not = "has an inner key that is not text. Select its format."};
  const bool is_string = out.format == content_format::text || out.format == content_format::base64;
  const bool is_json = (!is_string || formats_.key == requested_format::json) && is_json_text(out.text());
  out.decoded = windowed_key_json(
      is_json ? std::string(out.text()) : boost::json::serialize(boost::json::string_view(out.text())), *window);
  out.original = original;
  out.format = content_format::windowed;
  return out;
}

part_text record_formatter::text_of(protocol::record_part part, bytes_view bytes,
                                    const protocol::record_headers& headers) {
  const bool has_window = part == protocol::record_part::key && formats_.key_window != window_layout::none;
  return has_window ? windowed_text(bytes, headers) : text_without_window(part, bytes, headers);
}

const record_formatter::subject_lookup& record_formatter::subject_type(protocol::record_part part) {
  auto& known = subject_types_[static_cast<std::size_t>(part)];
  if (known) return *known;
  const auto subject = topic_ + '-' + std::string(protocol::name_of(part));
  return known.emplace(attempt([&] { return latest_schema_type(registry_, subject, formats_.registry == nullptr); }));
}

// A JSON Schema subject can describe plain JSON, so it is no evidence against a value without a schema ID.
bool record_formatter::requires_schema_id() {
  if (formats_.value != requested_format::automatic) return false;
  const auto& type = subject_type(protocol::record_part::value);
  if (!type && !subject_error_)
    subject_error_ = "subject '" + topic_ + "-value' could not be read: " + std::string(type.error().reason());
  return type && (*type == "AVRO" || *type == "PROTOBUF");
}

bool record_formatter::is_malformed(const part_text& value) {
  if (value.used_decoder()) return value.is_invalid;
  if (formats_.value == requested_format::text) return !is_utf8(value.original);
  return !is_json_text(value.original) || requires_schema_id();
}

record_content record_formatter::format_part(protocol::record_part part, bytes_view bytes,
                                             const protocol::record_headers& headers) {
  constexpr std::size_t reason_bytes_max = 500;
  auto text = text_of(part, bytes, headers);
  if (text.decoded) {
    auto out = truncated_content(*text.decoded, text.format, formats_.text_bytes_max);
    out.size = bytes.size();
    out.schema_id = text.schema_id;
    if (text.message) out.message = std::string(utf8_prefix(*text.message, reason_bytes_max));
    return out;
  }
  if (part == protocol::record_part::value && !text.used_decoder() && requires_schema_id()) {
    text.why_not = "has no schema ID, but subject '" + topic_ + "-value' has a schema for this topic";
    text.is_invalid = true;
  }
  const auto wanted = format_of(part);
  auto out = truncated_content(as_text(bytes), detect_content_format(as_text(bytes), wanted), formats_.text_bytes_max);
  std::string_view why = utf8_prefix(text.why_not, reason_bytes_max);
  if (why.empty() && wanted == requested_format::text && out.format != content_format::text) why = "is not valid UTF-8";
  // Log lines often start with a bracket, too.
  const bool resembles_json = wanted == requested_format::automatic && why.empty() &&
                              out.format == content_format::text &&
                              (out.text.starts_with('{') || out.text.starts_with("[{") || out.text.starts_with("[\""));
  if (why.empty() && (wanted == requested_format::json || resembles_json) && out.format != content_format::json)
    why = "is not valid JSON";
  if (!why.empty()) out.fallback_reason = "The " + std::string(protocol::name_of(part)) + ' ' + std::string(why);
  out.is_malformed = text.why_not.empty() ? !why.empty() : text.is_invalid;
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
