// Routes that produce and resend records.
#include "jackdaw/admin/record_writes.hpp"

#include <fmt/format.h>

#include "jackdaw/admin/topic_schemas.hpp"
#include "record_types.hpp"

namespace jackdaw::console {

struct new_record_header {
  std::string key;
  std::optional<std::string> value;
  admin::input_format format{};
};

struct new_record_body {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::optional<admin::input_format> key_format;
  std::optional<admin::input_format> value_format;
  std::optional<std::int32_t> key_schema_id;
  std::optional<std::int32_t> value_schema_id;
  std::vector<new_record_header> headers;
  std::optional<partition_id> partition;
  std::optional<std::int64_t> timestamp;
  std::optional<schema::json_style> style;
  std::string key_message;
  std::string value_message;
  admin::window_layout key_window{};
  std::string proto_file;
};

struct edited_header_body : new_record_header {
  std::optional<std::size_t> source_index;
};

struct replacement_body {
  std::optional<std::string> text;
  std::optional<admin::input_format> format;
  std::optional<std::int32_t> schema_id;
  std::optional<schema::json_style> style;
  std::string message;
  admin::window_layout window{};
};

struct resend_body : admin::resend_target {
  std::optional<replacement_body> key;
  std::optional<replacement_body> value;
  std::optional<std::vector<edited_header_body>> headers;
  std::string proto_file;
};

struct produced_record : admin::record_address {
  std::optional<std::string> warning;
};

inline constexpr std::int64_t record_input_bytes_max = 8 << 20;
inline constexpr std::string_view input_format_help =
    "registry encodes JSON text with a schema. Required if the topic's subject has a schema. Default: text";
inline constexpr std::string_view input_style_help =
    "How JSON represents decimals, dates and similar types. Default: raw, but a value that the readable style would "
    "read differently is rejected.";
inline constexpr std::string_view input_message_help = "The Protobuf message. Required if the schema has several.";
inline constexpr std::string_view input_window_help =
    "For windowed keys of Kafka Streams. The key is then JSON with key, start and, for a session, end.";
inline constexpr std::string_view input_proto_help = "The text of a .proto file for the format protobuf";

inline json_type describe(tag<new_record_header>) {
  using T = new_record_header;
  return object_type("NewRecordHeader", {field("key", &T::key).required().example("source"),
                                         field("value", &T::value).range(0, record_input_bytes_max),
                                         field("value_format", &T::format, "Any format without a schema")});
}

inline json_type describe(tag<new_record_body>) {
  using T = new_record_body;
  return object_type(
      "NewRecord",
      {field("key", &T::key).range(0, record_input_bytes_max),
       field("value", &T::value, "Null produces a tombstone")
           .required()
           .range(0, record_input_bytes_max)
           .example("hello"),
       field("key_format", &T::key_format, input_format_help),
       field("value_format", &T::value_format, input_format_help).example("text"),
       field("key_schema_id", &T::key_schema_id, "Default: the latest version of the subject TOPIC-key"),
       field("value_schema_id", &T::value_schema_id, "Default: the latest version of the subject TOPIC-value"),
       field("json_style", &T::style, input_style_help),
       field("key_message", &T::key_message, input_message_help).range(0, 1000),
       field("value_message", &T::value_message, input_message_help).range(0, 1000),
       field("key_window", &T::key_window, input_window_help),
       field("proto_file", &T::proto_file, input_proto_help).range(0, proto_file_bytes_max),
       field("headers", &T::headers).range(0, 1000),
       field("partition", &T::partition, "Default: by the hash that the topic's keys follow, or random for a null key")
           .range(0, INT32_MAX),
       field("timestamp", &T::timestamp, "Milliseconds since the Unix epoch. Default: now").range(0, INT64_MAX)});
}

inline json_type describe(tag<replacement_body>) {
  using T = replacement_body;
  return object_type(
      "RecordReplacement",
      {field("text", &T::text, "Null produces a null key or a tombstone").required().range(0, record_input_bytes_max),
       field("format", &T::format, input_format_help),
       field("schema_id", &T::schema_id,
             "Default: the original's schema, or else the latest version of the target topic's subject"),
       field("json_style", &T::style, input_style_help),
       field("message", &T::message, "The Protobuf message. Default: the original's").range(0, 1000),
       field("window", &T::window, input_window_help)});
}

inline json_type describe(tag<edited_header_body>) {
  using T = edited_header_body;
  return object_type("EditedRecordHeader",
                     {field("source_index", &T::source_index,
                            "Copies the original's header at this position, from 0, instead of key and value")
                          .range(0, INT32_MAX),
                      field<T, std::string>("key", &T::key),
                      field<T, std::optional<std::string>>("value", &T::value).range(0, record_input_bytes_max),
                      field<T, admin::input_format>("value_format", &T::format, "Any format without a schema")});
}

inline json_type describe(tag<resend_body>) {
  using T = resend_body;
  return object_type(
      "ResendTarget",
      {field<T, std::optional<std::string>>("topic", &T::topic, "Default: the record's topic").range(1, 249),
       field<T, std::optional<partition_id>>(
           "partition", &T::partition,
           "Default: the original partition in that topic, if it is known and the key is unchanged, or else by the key")
           .range(0, INT32_MAX),
       field<T, bool>("remove_dead_letter_headers", &T::removes_dead_letter_headers),
       field<T, bool>("allow_uncommitted", &T::allows_uncommitted,
                      "Required for a record of an aborted or open transaction"),
       field<T, std::optional<std::int64_t>>("expected_timestamp", &T::expected_timestamp,
                                             "Fails with 409 if the record has another timestamp"),
       field("key", &T::key, "Replaces the key. Default: the original bytes"),
       field("value", &T::value, "Replaces the value. Default: the original bytes"),
       field("headers", &T::headers, "Replaces all headers. Default: the original headers").range(0, 10'000),
       field("proto_file", &T::proto_file, input_proto_help).range(0, proto_file_bytes_max)});
}

inline json_type describe(tag<produced_record>) {
  using T = produced_record;
  auto fields = record_address_fields<T>();
  fields.push_back(field("warning", &T::warning, "Why the key's other records may be in another partition"));
  return object_type("ProducedRecord", std::move(fields));
}

namespace {

produced_record acknowledged_record(const std::function<admin::produce_outcome()>& produce) {
  admin::produce_outcome outcome;
  try {
    outcome = produce();
  } catch (const admin::invalid_record_input& invalid) {
    api_error rejection(invalid);
    rejection.field_path = invalid.field;
    throw rejection;
  }
  if (!outcome.unknown_because) return {outcome.address, outcome.warning};
  throw api_error(504,
                  fmt::format("The record may or may not have been written ({}). Check partition {} of topic '{}' "
                              "before you send it again.",
                              *outcome.unknown_because, outcome.address.partition.value(), outcome.address.topic),
                  "OUTCOME_UNKNOWN");
}

// Text in a topic with a schema would break its consumers, so it is not the default there.
admin::record_input record_input_for(api_call& call, const std::string& topic, protocol::record_part part,
                                     const replacement_body& given) {
  const std::string name(protocol::name_of(part));
  const auto subject = topic + '-' + name;
  auto registry = admin::cluster_registry(call.client);
  if (given.text && !given.format && admin::has_subject(registry, subject)) {
    api_error rejection(400,
                        fmt::format("The format of the {} is required, because subject '{}' has a schema. Specify "
                                    "\"registry\" to encode JSON with it, or \"text\" to write the text unchanged.",
                                    name, subject));
    rejection.field_path = name;
    throw rejection;
  }
  return {given.text,  given.format.value_or(admin::input_format::text), given.schema_id, given.style, given.message,
          given.window};
}

produced_record post_record(api_call& call, const topic_path& path, const new_record_body& body) {
  const replacement_body key{body.key,   body.key_format,  body.key_schema_id,
                             body.style, body.key_message, body.key_window};
  const replacement_body value{body.value, body.value_format, body.value_schema_id, body.style, body.value_message};
  admin::produce_input input{path.topic, body.partition, body.timestamp,
                             record_input_for(call, path.topic, protocol::record_part::key, key),
                             record_input_for(call, path.topic, protocol::record_part::value, value)};
  input.proto_file = body.proto_file;
  for (const auto& header : body.headers)
    input.headers.emplace_back(header.key, admin::record_input{header.value, header.format});
  admin::record_memory memory(call.reserve, call.memory_limit);
  return acknowledged_record([&] { return admin::produce_record(call.client, input, memory); });
}

produced_record post_resend(api_call& call, const admin::record_address& source, const resend_body& body) {
  const auto topic = body.topic.value_or(source.topic);
  admin::record_edits edits{.proto_file = body.proto_file};
  if (body.key) edits.key = record_input_for(call, topic, protocol::record_part::key, *body.key);
  if (body.value) edits.value = record_input_for(call, topic, protocol::record_part::value, *body.value);
  if (body.headers) {
    edits.headers.emplace();
    for (const auto& header : *body.headers) {
      if (header.source_index && (!header.key.empty() || header.value))
        throw api_error(400, "Specify either source_index or a header's key and value, not both");
      edits.headers->push_back({header.source_index, header.key, {header.value, header.format}});
    }
  }
  admin::record_memory memory(call.reserve, call.memory_limit);
  auto target = static_cast<const admin::resend_target&>(body);
  target.commits_progress = true;
  return acknowledged_record([&] { return admin::resend_record(call.client, source, target, memory, edits); });
}

}  // namespace

void add_record_write_routes(route_table& routes) {
  constexpr std::string_view semantics =
      "Uses acks=all, creates no topic and never retries. After status 504 (OUTCOME_UNKNOWN), the record may have been "
      "written. If the input is invalid, the error's member field has its path, such as value.items.0.price.";
  routes.change("POST", "/topics/{topic}/records", {"produceRecord", "Produce a record", semantics}, post_record);
  routes.change(
      "POST", "/topics/{topic}/records/{partition}/{offset}/resend",
      {"resendRecord", "Produce a copy of a record, optionally with another key, value or headers", semantics},
      post_resend);
}

}  // namespace jackdaw::console
