// Routes whose request can carry a .proto file.
#include "jackdaw/admin/registry_client.hpp"
#include "jackdaw/admin/topic_schemas.hpp"
#include "record_query.hpp"

namespace jackdaw::console {

struct record_schemas_query {
  std::optional<std::int32_t> key_schema_id;
  std::optional<std::int32_t> value_schema_id;
  std::string key_message;
  std::string value_message;
  std::string proto_file;
};

struct record_schemas {
  admin::part_schema key;
  admin::part_schema value;
};

inline json_type describe(tag<record_schemas_query>) {
  using T = record_schemas_query;
  constexpr std::string_view message = "Default: the Protobuf message of the newest record, or else the first";
  return object_type(
      "RecordSchemasQuery",
      {field("key_schema_id", &T::key_schema_id, "Default: the latest version of the subject TOPIC-key"),
       field("value_schema_id", &T::value_schema_id, "Default: the latest version of the subject TOPIC-value"),
       field("key_message", &T::key_message, message).range(0, 1000),
       field("value_message", &T::value_message, message).range(0, 1000),
       field("proto_file", &T::proto_file, "The text of a .proto file, which replaces the registry for both parts")
           .range(0, proto_file_bytes_max)});
}

inline json_type describe(tag<admin::schema_presence>) {
  using T = admin::schema_presence;
  return enum_type<T>({{"absent", T::absent}, {"present", T::present}, {"unknown", T::unknown}});
}

inline json_type describe(tag<admin::part_schema>) {
  using T = admin::part_schema;
  return object_type("RecordPartSchema",
                     {field("subject", &T::subject),
                      field("state", &T::presence, "unknown: the schema could not be read, so it may exist"),
                      field("error", &T::error, "Why the state is unknown, or why there is no template"),
                      field("schema_id", &T::schema_id), field("type", &T::type, "AVRO, PROTOBUF or JSON"),
                      field("messages", &T::messages, "The full names of the Protobuf messages"),
                      field("message", &T::message, "The Protobuf message of the template"),
                      field("template", &T::json_template, "JSON text to edit and produce with json_style readable")});
}

inline json_type describe(tag<record_schemas>) {
  return object_type("RecordSchemas", {field("key", &record_schemas::key), field("value", &record_schemas::value)});
}

inline json_type describe(tag<record_display>) { return with_record_display<record_display>("RecordDisplay", {}); }

namespace {

record_schemas describe_record_schemas(api_call& call, const topic_path& path, const record_schemas_query& query) {
  admin::record_memory memory(call.reserve, call.memory_limit);
  auto registry = admin::cluster_registry(call.client);
  const auto describe_part = [&](protocol::record_part part, const admin::schema_choice& choice) {
    memory.shrink(admin::record_memory::schemas, 0);
    return admin::describe_part_schema(call.client, registry, path.topic, part, choice, memory);
  };
  return {describe_part(protocol::record_part::key, {query.key_schema_id, query.key_message, query.proto_file}),
          describe_part(protocol::record_part::value, {query.value_schema_id, query.value_message, query.proto_file})};
}

admin::formatted_record read_record_with_body(api_call& call, const admin::record_address& address,
                                              const record_display& display) {
  admin::record_memory memory(call.reserve, call.memory_limit);
  return admin::read_record(call.client, address, record_formats_of(call, display, 1), memory);
}

}  // namespace

void add_record_format_routes(route_table& routes) {
  routes
      .query("/topics/{topic}/records/schemas",
             {"describeRecordSchemas", "Get the key and value schemas of a topic, with templates to produce"},
             describe_record_schemas)
      .reads_records = true;
  routes
      .query("/topics/{topic}/records/{partition}/{offset}/read",
             {"readRecord", "Read one record with a request body", "Equivalent to getRecord. Use it with proto_file."},
             read_record_with_body)
      .reads_records = true;
}

}  // namespace jackdaw::console
