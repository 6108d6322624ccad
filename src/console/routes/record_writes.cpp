// Routes that produce and resend records.
#include "jackdaw/admin/record_writes.hpp"

#include <fmt/format.h>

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
  admin::input_format key_format{};
  admin::input_format value_format{};
  std::optional<std::int32_t> key_schema_id;
  std::optional<std::int32_t> value_schema_id;
  std::vector<new_record_header> headers;
  std::optional<partition_id> partition;
  std::optional<std::int64_t> timestamp;
};

inline json_type describe(tag<admin::input_format>) {
  using T = admin::input_format;
  return enum_type<T>({{"text", T::text}, {"hex", T::hex}, {"base64", T::base64}, {"registry", T::registry}});
}

inline json_type describe(tag<new_record_header>) {
  using T = new_record_header;
  return object_type("NewRecordHeader", {field("key", &T::key).required().example("source"), field("value", &T::value),
                                         field("value_format", &T::format, "text, hex or base64")});
}

inline json_type describe(tag<new_record_body>) {
  using T = new_record_body;
  constexpr std::int64_t bytes_max = 8 << 20;
  return object_type(
      "NewRecord",
      {field("key", &T::key).range(0, bytes_max),
       field("value", &T::value, "Null produces a tombstone").required().range(0, bytes_max).example("hello"),
       field("key_format", &T::key_format),
       field("value_format", &T::value_format, "registry encodes JSON text with a schema"),
       field("key_schema_id", &T::key_schema_id, "Default: the latest version of the subject TOPIC-key"),
       field("value_schema_id", &T::value_schema_id, "Default: the latest version of the subject TOPIC-value"),
       field("headers", &T::headers).range(0, 1000),
       field("partition", &T::partition, "Default: by the key's murmur2 hash, or random for a null key")
           .range(0, INT32_MAX),
       field("timestamp", &T::timestamp, "Milliseconds since the Unix epoch. Default: now").range(0, INT64_MAX)});
}

inline json_type describe(tag<admin::resend_target>) {
  using T = admin::resend_target;
  return object_type(
      "ResendTarget",
      {field("topic", &T::topic, "Default: the record's topic").range(1, 249),
       field("partition", &T::partition, "Default: the record's partition, or by its key in another topic")
           .range(0, INT32_MAX),
       field("remove_dead_letter_headers", &T::removes_dead_letter_headers),
       field("allow_uncommitted", &T::allows_uncommitted, "Required for a record of an aborted or open transaction"),
       field("expected_timestamp", &T::expected_timestamp, "Fails with 409 if the record has another timestamp")});
}

namespace {

admin::record_address acknowledged_record(const admin::produce_outcome& outcome) {
  if (!outcome.unknown_because) return outcome.address;
  throw api_error(504,
                  fmt::format("The record may or may not have been written ({}). Check partition {} of topic '{}' "
                              "before you send it again.",
                              *outcome.unknown_because, outcome.address.partition.value(), outcome.address.topic),
                  "OUTCOME_UNKNOWN");
}

admin::record_address post_record(api_call& call, const topic_path& path, const new_record_body& body) {
  admin::produce_input input{path.topic,
                             body.partition,
                             body.timestamp,
                             {body.key, body.key_format, body.key_schema_id},
                             {body.value, body.value_format, body.value_schema_id}};
  for (const auto& header : body.headers)
    input.headers.emplace_back(header.key, admin::record_input{header.value, header.format});
  admin::record_memory memory(call.reserve, call.memory_limit);
  return acknowledged_record(admin::produce_record(call.client, input, memory));
}

admin::record_address post_resend(api_call& call, const admin::record_address& source,
                                  const admin::resend_target& target) {
  admin::record_memory memory(call.reserve, call.memory_limit);
  return acknowledged_record(admin::resend_record(call.client, source, target, memory));
}

}  // namespace

void add_record_write_routes(route_table& routes) {
  constexpr std::string_view semantics =
      "Uses acks=all, creates no topic and never retries. After status 504 (OUTCOME_UNKNOWN), the record may have been "
      "written.";
  routes.change("POST", "/topics/{topic}/records", {"produceRecord", "Produce a record", semantics}, post_record);
  routes.change("POST", "/topics/{topic}/records/{partition}/{offset}/resend",
                {"resendRecord", "Produce a copy of a record's key, value and headers", semantics}, post_resend);
}

}  // namespace jackdaw::console
