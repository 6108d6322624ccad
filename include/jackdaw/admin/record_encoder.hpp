// Converts text that a person wrote to the bytes of a record. Works inside a node and in the CLI.
#pragma once

#include <array>
#include <map>

#include "jackdaw/admin/records.hpp"
#include "jackdaw/admin/schemas.hpp"

namespace jackdaw::admin {

// `registry` takes JSON and writes it with a schema ID. `protobuf` takes JSON and writes a message of a .proto file.
enum class input_format { text, hex, base64, registry, int32, int64, float32, float64, uuid, protobuf };

struct record_input {
  std::optional<std::string> text;  // nothing: null
  input_format format = input_format::text;
  std::optional<std::int32_t> schema_id{};    // default: the latest version of TOPIC-key or TOPIC-value
  std::optional<schema::json_style> style{};  // see schema::json_input_options
  // The Protobuf message. Required if the file has several, except for `registry` without a style, which writes the
  // first message.
  std::string message{};
  // With a window, `text` is JSON as the formatter shows it, and `format` applies to its member "key".
  window_layout window = window_layout::none;
};

// The input is at fault, rather than the registry or permissions.
struct invalid_record_input : failure {
  invalid_record_input(std::string cause, std::string path)
      : failure(failure_kind::usage, std::move(cause)), field(std::move(path)) {}
  std::string field;  // "value", "key", "headers" or a path such as "value.items.0.price"
};

struct encoded_header {
  std::string key;
  std::optional<std::string> value;
};
// Throws invalid_record_input.
std::optional<std::string> encode_header_value(const record_input& input);

// Caches schemas and the latest versions of the topic's subjects, so create one encoder for many records.
class record_encoder {
 public:
  // `proto_file` is the text of a .proto file for input_format::protobuf.
  record_encoder(registry_client registry, std::string topic, record_memory& memory, std::string proto_file = {})
      : registry_(std::move(registry)), topic_(std::move(topic)), memory_(memory), proto_file_(std::move(proto_file)) {}

  // Throws invalid_record_input, or another failure if the schema cannot be loaded. If the record's `headers` have a
  // schema ID for `part`, then that is the default schema, and the ID is written to the header instead of the result.
  std::optional<std::string> encode(protocol::record_part part, const record_input& input,
                                    std::vector<encoded_header>& headers);
  // Uses the schema and the message of a record's original bytes where `input` specifies none. A schema ID that
  // is not in the registry is ignored.
  void inherit_schema(record_input& input, const protocol::schema_use& original);
  // Nothing if the ID is not in the registry. Throws another failure of the registry.
  std::optional<registered_schema> schema_if_registered(const protocol::schema_id& id);

 private:
  std::string encode_text(protocol::record_part part, const record_input& input, std::string_view text,
                          std::vector<encoded_header>& headers);
  std::string encode_with_registry(protocol::record_part part, const record_input& input, std::string_view json,
                                   std::vector<encoded_header>& headers);
  registered_schema schema_of(const protocol::schema_id& id);

  registry_client registry_;
  std::string topic_;
  record_memory& memory_;
  std::string proto_file_;
  schema::schema_ptr proto_;
  std::map<protocol::schema_id, registered_schema> schemas_;
  std::size_t schema_bytes_ = 0;                             // reserved for `proto_` and `schemas_`
  std::array<std::optional<std::int32_t>, 2> latest_ids_{};  // by record_part
};

}  // namespace jackdaw::admin
