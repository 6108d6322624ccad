#include "jackdaw/admin/record_encoder.hpp"

#include "binary_formats.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/endian.hpp"
#include "json_scan.hpp"
#include "record_formatter.hpp"

namespace jackdaw::admin {
namespace {

// `what` is for the message, and `field` for invalid_record_input.
std::string encode_without_schema(input_format format, std::string_view text, const std::string& what,
                                  const std::string& field) {
  const auto invalid = [&](const std::string& why) {
    return invalid_record_input("Invalid " + what + ": " + why, field);
  };
  if (format == input_format::text) return std::string(text);
  if (format == input_format::registry || format == input_format::protobuf) throw invalid("it cannot have a schema");
  if (format == input_format::hex || format == input_format::base64) {
    const bool is_hex = format == input_format::hex;
    auto bytes = is_hex ? bytes_from_hex(text) : from_base64(text);
    if (!bytes) throw invalid(is_hex ? "expected pairs of hexadecimal digits" : "expected padded base64");
    return std::move(*bytes);
  }
  auto bytes = scalar_bytes(format, text);
  if (!bytes) throw invalid(bytes.error().detail);
  return std::move(*bytes);
}

// The path of the text that `input.format` applies to.
std::string input_field_of(protocol::record_part part, const record_input& input) {
  return std::string(protocol::name_of(part)) + (input.window == window_layout::none ? "" : ".key");
}

void check_json_input(protocol::record_part part, const record_input& input, std::string_view json,
                      record_memory& memory) {
  constexpr std::size_t json_tree_factor = 40;
  constexpr std::size_t depth_max = 64;
  const std::string name(protocol::name_of(part));
  if (!memory.try_hold(record_memory::decoding, json_tree_factor * json.size()))
    throw invalid_record_input("The " + name + " is too large to encode within the memory limit", name);
  // Protobuf's parser does not limit the depth of arrays, and takes time that grows with the depth for each value.
  if (is_json_text(json, depth_max)) return;
  throw invalid_record_input(
      "Invalid " + name + ": expected JSON with at most " + std::to_string(depth_max) + " levels",
      input_field_of(part, input));
}

struct encoded_with_schema {
  std::string indexes;  // of a Protobuf message
  std::string payload;
};

encoded_with_schema encode_with_schema(const schema::parsed_schema& with, const std::string& schema_name,
                                       protocol::record_part part, const record_input& input, std::string_view json) {
  const std::string name(protocol::name_of(part));
  const bool is_protobuf = with.type() == schema::schema_type::protobuf;
  if (!is_protobuf && !input.message.empty())
    throw invalid_record_input("A message name for the " + name + " requires a Protobuf schema", name);
  // Another message's JSON often fits the first one too, so there is no default.
  require_message_name(with, input.message, part);
  const auto indexes = with.message_prefix(input.message);
  if (!indexes) throw invalid_record_input("Invalid " + name + " message: " + indexes.error().detail, name);
  std::string field;
  const auto bytes = with.encode_json(json, {input.style, input.message}, field);
  if (!bytes) {
    throw invalid_record_input("The " + name + " is not valid against " + schema_name + ": " + bytes.error().detail,
                               input_field_of(part, input) + (field.empty() ? "" : '.' + field));
  }
  const auto text = as_text(*bytes);
  return {std::string(text.substr(0, indexes->size())), std::string(text.substr(indexes->size()))};
}

}  // namespace

std::optional<std::string> encode_header_value(const record_input& input) {
  if (!input.text) return std::nullopt;
  return encode_without_schema(input.format, *input.text, "header value", "headers");
}

registered_schema record_encoder::schema_of(const protocol::schema_id& id) {
  if (const auto cached = schemas_.find(id); cached != schemas_.end()) return cached->second;
  if (!schemas_.empty() && memory_.held(record_memory::schemas) > memory_.capacity() / 4) {
    schemas_.clear();
    proto_.reset();
    memory_.shrink(record_memory::schemas, memory_.held(record_memory::schemas) -
                                               std::min(schema_bytes_, memory_.held(record_memory::schemas)));
    schema_bytes_ = 0;
  }
  const auto before = memory_.held(record_memory::schemas);
  auto found = find_schema(registry_, find_schema_id(registry_, id), schema_charge(memory_));
  schema_bytes_ += memory_.held(record_memory::schemas) - before;
  return schemas_[id] = std::move(found);
}

std::optional<registered_schema> record_encoder::schema_if_registered(const protocol::schema_id& id) {
  const auto found = attempt([&] { return schema_of(id); });
  if (found) return *found;
  if (found.error().status != failure_kind::not_found) throw found.error();
  return std::nullopt;
}

void record_encoder::inherit_schema(record_input& input, const protocol::schema_use& original) {
  if (!input.text || input.format != input_format::registry || (input.schema_id && !input.message.empty())) return;
  const auto found = schema_if_registered(original.schema);
  if (!found || input.schema_id.value_or(found->id) != found->id) return;
  input.schema_id = found->id;
  if (!input.message.empty()) return;
  input.message =
      found->schema->message_of(original.indexes.empty() ? original.payload : original.indexes).value_or("");
}

std::string record_encoder::encode_with_registry(protocol::record_part part, const record_input& input,
                                                 std::string_view json, std::vector<encoded_header>& headers) {
  // Deserializers use the last header, and expect no ID in front of the bytes if it is not null.
  const auto last =
      std::ranges::find(headers.rbegin(), headers.rend(), protocol::schema_header_of(part), &encoded_header::key);
  auto* const header = last != headers.rend() && last->value ? &*last->value : nullptr;
  const auto in_header = header != nullptr ? protocol::find_schema(part, as_bytes(*header), {}) : std::nullopt;
  const auto of_header = in_header ? schema_if_registered(in_header->schema) : std::nullopt;
  auto& latest = latest_ids_[static_cast<std::size_t>(part)];
  if (!input.schema_id && !of_header && !latest)
    latest = fetch_version(registry_, topic_ + '-' + std::string(protocol::name_of(part)), "latest").id;
  const std::int32_t id = input.schema_id ? *input.schema_id : of_header ? of_header->id : *latest;
  const bool keeps_header_id = of_header && of_header->id == id;
  const auto with = keeps_header_id ? of_header->schema : schema_of({id}).schema;
  const auto schema_name = "schema " + std::to_string(id);
  auto chosen = record_input{std::nullopt, input.format, id, input.style, input.message, input.window};
  if (keeps_header_id && chosen.message.empty()) chosen.message = with->message_of(in_header->payload).value_or("");
  auto encoded = encode_with_schema(*with, schema_name, part, chosen, json);

  std::array<std::byte, 1 + sizeof id> prefix{};  // the magic byte 0, then the schema ID
  store_be(prefix.data() + 1, id);
  if (header == nullptr) return std::string(as_text(prefix)) + encoded.indexes + encoded.payload;
  // The header may identify the schema by its GUID.
  if (keeps_header_id)
    header->resize(header->size() - in_header->payload.size());
  else
    *header = as_text(prefix);
  *header += encoded.indexes;
  return std::move(encoded.payload);
}

std::string record_encoder::encode_text(protocol::record_part part, const record_input& input, std::string_view text,
                                        std::vector<encoded_header>& headers) {
  if (input.format != input_format::registry && input.format != input_format::protobuf)
    return encode_without_schema(input.format, text, std::string(protocol::name_of(part)), input_field_of(part, input));
  check_json_input(part, input, text, memory_);
  if (input.format == input_format::registry) return encode_with_registry(part, input, text, headers);
  if (!proto_) {
    const auto before = memory_.held(record_memory::schemas);
    proto_ = parse_proto_file(proto_file_, memory_);
    schema_bytes_ += memory_.held(record_memory::schemas) - before;
  }
  return encode_with_schema(*proto_, "the .proto file", part, input, text).payload;
}

std::optional<std::string> record_encoder::encode(protocol::record_part part, const record_input& input,
                                                  std::vector<encoded_header>& headers) {
  const std::string name(protocol::name_of(part));
  const bool has_schema = input.format == input_format::registry || input.format == input_format::protobuf;
  if (input.schema_id && input.format != input_format::registry)
    throw invalid_record_input("A schema ID for the " + name + " requires the format \"registry\"", name);
  if (!input.message.empty() && !has_schema)
    throw invalid_record_input("A message name for the " + name + " requires the format \"registry\" or \"protobuf\"",
                               name);
  if (!input.text) return std::nullopt;
  if (input.window == window_layout::none) return encode_text(part, input, *input.text, headers);
  if (!memory_.try_hold(record_memory::decoding, 4 * input.text->size()))
    throw invalid_record_input("The " + name + " is too large to encode within the memory limit", name);
  std::string member;
  const auto windowed = parse_windowed_key(*input.text, input.window, member);
  if (!windowed) {
    const auto field = member.empty() ? name : name + '.' + member;
    throw invalid_record_input("Invalid " + field + ": " + windowed.error().detail, field);
  }
  const auto inner = has_schema ? std::string(windowed->key_json) : unquoted_json(windowed->key_json);
  return encode_text(part, input, inner, headers) + windowed->window_bytes;
}

}  // namespace jackdaw::admin
