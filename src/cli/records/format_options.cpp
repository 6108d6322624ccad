#include "format_options.hpp"

#include "jackdaw/admin/arguments.hpp"
#include "kit/text_input.hpp"
#include "record_registry.hpp"
#include "registered_values.hpp"

namespace jackdaw::cli {
namespace {

struct named_record_format {
  std::string_view name;
  requested_format read;
  input_format written;
};

constexpr named_record_format named_record_formats[] = {
    {"auto", requested_format::automatic, input_format::text},
    {"text", requested_format::text, input_format::text},
    {"json", requested_format::json, input_format::text},
    {"hex", requested_format::hex, input_format::hex},
    {"base64", requested_format::base64, input_format::base64},
    {"registry", requested_format::registry, input_format::registry},
    {"protobuf", requested_format::protobuf, input_format::protobuf},
    {"int32", requested_format::int32, input_format::int32},
    {"int64", requested_format::int64, input_format::int64},
    {"float", requested_format::float32, input_format::float32},
    {"double", requested_format::float64, input_format::float64},
    {"uuid", requested_format::uuid, input_format::uuid},
};

requested_format requested_format_named(std::string_view name) {
  const auto* found = std::ranges::find(named_record_formats, name, &named_record_format::name);
  return found == std::end(named_record_formats) ? requested_format::automatic : found->read;
}

void declare_part_format(command verb, std::string_view name, std::string& value, std::string_view help) {
  verb.add_option(name, value, help)
      .one_of({"auto", "text", "json", "hex", "base64", "registry", "protobuf", "int32", "int64", "float", "double",
               "uuid"});
}

error with_style_advice(error why) {
  if (why.detail.find("specify the JSON style") != std::string::npos)
    why.detail += "; add --json-style readable or --json-style raw";
  return why;
}

// The encoder refers to the memory, so they have one lifetime.
struct owned_record_encoder {
  owned_record_encoder(registry_client registry, const std::string& topic, const std::string& proto_file)
      : encoder(std::move(registry), topic, memory, proto_file) {}

  record_memory memory = cli_record_memory();
  record_encoder encoder;
};

}  // namespace

void declare_formats(command verb, format_options& o, std::string_view style_help) {
  declare_part_format(verb, "--key-format", o.key, "Format of keys");
  declare_part_format(verb, "--value-format", o.value, "Format of values");
  verb.add_option("--json-style", o.style, style_help).one_of({"raw", "readable"});
  verb.add_option("--proto", o.proto, "A .proto file for Protobuf data without a schema ID").existing_file();
  verb.add_option("--message", o.message, "Protobuf message of the values");
  verb.add_option("--key-message", o.key_message, "Protobuf message of the keys");
  verb.add_option("--key-window", o.window, "Keys are Kafka Streams windowed keys; --key-format is the inner key's")
      .one_of({"time", "time-changelog", "session"});
  verb.add_option("--window-size", o.window_size, "Size of time windows, to show their end: 5m");
}

record_formats record_formats_of(const format_options& o) {
  record_formats formats{requested_format_named(o.key), requested_format_named(o.value), 64 << 20};
  formats.style = o.style == "raw" ? schema::json_style::raw : schema::json_style::readable;
  formats.key_message = o.key_message;
  formats.value_message = o.message;
  if (o.window == "time") formats.key_window = window_layout::time;
  if (o.window == "time-changelog") formats.key_window = window_layout::time_changelog;
  if (o.window == "session") formats.key_window = window_layout::session;
  if (!o.window_size.empty()) {
    if (o.window.empty()) throw usage("--window-size requires --key-window");
    formats.window_size_ms = need(parse_duration_ms(o.window_size));
  }
  if (o.proto.empty()) {
    if (o.key == "protobuf" || o.value == "protobuf")
      throw usage("the format protobuf requires --proto FILE; for data with a schema ID, use the format registry");
    return formats;
  }
  formats.proto_file = read_text(o.proto);
  if (o.key.empty() && !o.key_message.empty()) formats.key = requested_format::protobuf;
  if (o.value.empty() && (!o.message.empty() || formats.key != requested_format::protobuf))
    formats.value = requested_format::protobuf;
  return formats;
}

record_input record_input_of(protocol::record_part part, const record_formats& formats) {
  const bool is_key = part == protocol::record_part::key;
  record_input input;
  input.format =
      std::ranges::find(named_record_formats, is_key ? formats.key : formats.value, &named_record_format::read)
          ->written;
  input.style = formats.style;
  input.message = is_key ? formats.key_message : formats.value_message;
  if (is_key) input.window = formats.key_window;
  return input;
}

record_memory cli_record_memory() {
  return {[](std::size_t) {}, std::size_t{2} << 30};
}

part_writer make_part_writer(context& ctx, const std::string& topic, protocol::record_part part,
                             const format_options& o, const writer_schema& with) {
  const std::string name(protocol::name_of(part));
  const auto formats = record_formats_of(o);
  auto input = record_input_of(part, formats);
  if (o.style.empty()) input.style.reset();
  if (!with.named.empty()) {
    if (input.format != input_format::text && input.format != input_format::registry)
      throw usage("a registry schema for the " + name + " cannot be used with --proto or another format");
    auto registry = connect_registry(ctx);
    const auto writer = registered_writer::make(registry, topic + '-' + name, with.named, with.type);
    if (!input.style && input.message.empty() && input.window == window_layout::none) {
      return [writer](std::string_view json) -> result<std::vector<std::byte>> {
        auto bytes = writer.write(json);
        if (!bytes) return with_style_advice(bytes.error());
        return bytes;
      };
    }
    input.format = input_format::registry;
    input.schema_id = writer.schema_id();
  }
  if (input.format == input_format::text && input.message.empty() && input.window == window_layout::none) return {};
  const auto owned = std::make_shared<owned_record_encoder>(connect_registry(ctx), topic, formats.proto_file);
  return [owned, part, input](std::string_view text) mutable -> result<std::vector<std::byte>> {
    input.text = std::string(text);
    std::vector<encoded_header> headers;
    const auto encoded = attempt([&] { return owned->encoder.encode(part, input, headers).value_or(""); });
    if (!encoded) return with_style_advice(fail(errc::invalid_argument, encoded.error().text));
    const auto bytes = as_bytes(*encoded);
    return std::vector<std::byte>(bytes.begin(), bytes.end());
  };
}

}  // namespace jackdaw::cli
