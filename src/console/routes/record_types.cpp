#include "record_types.hpp"

namespace jackdaw::console {
namespace {

std::optional<std::string> record_text(const std::optional<admin::record_content>& content) {
  return content ? std::optional(content->text) : std::nullopt;
}

}  // namespace

json_type describe(tag<schema::json_style>) {
  return enum_type<schema::json_style>({{"raw", schema::json_style::raw}, {"readable", schema::json_style::readable}});
}

json_type describe(tag<admin::requested_format>) {
  using T = admin::requested_format;
  return enum_type<T>({{"auto", T::automatic},
                       {"text", T::text},
                       {"json", T::json},
                       {"registry", T::registry},
                       {"hex", T::hex},
                       {"base64", T::base64},
                       {"int32", T::int32},
                       {"int64", T::int64},
                       {"float", T::float32},
                       {"double", T::float64},
                       {"uuid", T::uuid},
                       {"protobuf", T::protobuf}});
}

json_type describe(tag<admin::input_format>) {
  using T = admin::input_format;
  return enum_type<T>({{"text", T::text},
                       {"hex", T::hex},
                       {"registry", T::registry},
                       {"base64", T::base64},
                       {"int32", T::int32},
                       {"int64", T::int64},
                       {"float", T::float32},
                       {"double", T::float64},
                       {"uuid", T::uuid},
                       {"protobuf", T::protobuf}});
}

json_type describe(tag<admin::window_layout>) {
  using T = admin::window_layout;
  return enum_type<T>(
      {{"none", T::none}, {"time", T::time}, {"time_changelog", T::time_changelog}, {"session", T::session}});
}

inline json_type describe(tag<admin::content_format>) {
  using T = admin::content_format;
  return enum_type<T>({{"text", T::text},
                       {"json", T::json},
                       {"avro", T::avro},
                       {"protobuf", T::protobuf},
                       {"json_schema", T::json_schema},
                       {"hex", T::hex},
                       {"base64", T::base64},
                       {"int32", T::int32},
                       {"int64", T::int64},
                       {"float", T::float32},
                       {"double", T::float64},
                       {"uuid", T::uuid},
                       {"windowed", T::windowed}});
}

inline json_type describe(tag<admin::record_content>) {
  using T = admin::record_content;
  return object_type(
      "RecordContent",
      {field("format", &T::format, "Values with a schema are converted to JSON text"),
       field("size_bytes", &T::size, "Size of the original bytes"), field("truncated", &T::is_truncated),
       field("schema_id", &T::schema_id), field("message", &T::message, "The full name of a Protobuf message"),
       field("fallback_reason", &T::fallback_reason, "Why the expected format was not used"),
       field("malformed", &T::is_malformed,
             "With fallback_reason: true if the bytes are invalid, and false if they could not be checked")});
}

inline json_type describe(tag<admin::formatted_header>) {
  using T = admin::formatted_header;
  return object_type("RecordHeader", {field("key", &T::key),
                                      computed(
                                          "value", +[](const T& h) { return record_text(h.value); }),
                                      field("value_info", &T::value), field("key_truncated", &T::is_key_truncated)});
}

inline json_type describe(tag<admin::dead_letter_kind>) {
  using T = admin::dead_letter_kind;
  return enum_type<T>({{"share_group", T::share_group},
                       {"schema_validation", T::schema_validation},
                       {"connect", T::connect},
                       {"streams", T::streams},
                       {"spring", T::spring},
                       {"spring_cloud_stream", T::spring_cloud_stream},
                       {"quarkus", T::quarkus}});
}

inline json_type describe(tag<admin::dead_letter_source>) {
  using T = admin::dead_letter_source;
  return object_type("DeadLetterSource",
                     {field("kind", &T::kind), field("topic", &T::topic), field("partition", &T::partition),
                      field("offset", &T::at), field("reason", &T::reason),
                      field("has_copy", &T::has_copy, "False if only the original record has the key and the value")});
}

inline json_type describe(tag<admin::record_transaction>) {
  using T = admin::record_transaction;
  return enum_type<T>({{"committed", T::committed}, {"aborted", T::aborted}, {"open", T::open}});
}

json_type describe(tag<admin::formatted_record>) {
  using T = admin::formatted_record;
  return object_type(
      "Record",
      {field("partition", &T::partition), field("offset", &T::at),
       field("timestamp", &T::timestamp, "Milliseconds since the Unix epoch"),
       computed(
           "key", +[](const T& r) { return record_text(r.key); }),
       computed(
           "value", +[](const T& r) { return record_text(r.value); }, "Always a string, so that numbers stay exact"),
       field("headers", &T::headers, "One header for each 256 bytes of max_bytes"),
       field("header_count", &T::header_count), field("key_info", &T::key), field("value_info", &T::value),
       field("columns", &T::columns,
             "The text of each requested column; null if the field is missing or null. The columns share max_bytes, "
             "and truncated text ends with an ellipsis."),
       field("transaction", &T::transaction, "Set only by getRecord. open: at or after the last stable offset."),
       field("dead_letter", &T::dead_letter, "The source that the record's headers specify")});
}

json_type describe(tag<admin::skipped_records>) {
  using T = admin::skipped_records;
  return object_type("SkippedRecords", {field("partition", &T::partition), field("first_offset", &T::first),
                                        field("last_offset", &T::last), field("reason", &T::reason)});
}

json_type describe(tag<admin::tested_condition>) {
  using T = admin::tested_condition;
  return object_type("TestedCondition",
                     {field("condition", &T::condition),
                      field("compared", &T::is_compared,
                            "A record had the field, with a value of the operand's type. If this is false in all "
                            "responses of a search, the field is probably misspelled or has another type.")});
}

json_type describe(tag<admin::scan_page>) {
  using T = admin::scan_page;
  return object_type(
      "RecordPage",
      {field("items", &T::records),
       field("has_more", &T::has_more, "Available partitions have unread offsets. The page itself can be empty."),
       field("next_cursor", &T::next_cursor, "Null once all partitions have been read"),
       field("tail_cursor", &T::tail_cursor, "First page only: a cursor that follows new records and never ends"),
       field("ordered", &T::is_ordered, "False if time ran out before all partitions were merged by timestamp"),
       field("skipped", &T::skipped, "Offsets that were deleted meanwhile or cannot be read"),
       field("unavailable_partitions", &T::unavailable, "Not read. They stay in next_cursor."),
       field("partition_count", &T::partition_count),
       field("scanned_records", &T::scanned_records, "Examined by this request"),
       field("scanned_bytes", &T::scanned_bytes, "Examined by this request, after decompression"),
       field("scanned_offsets", &T::scanned_offsets, "How far this request advanced the cursor"),
       field("remaining_offsets", &T::remaining_offsets),
       field("unstable_offsets", &T::unstable_offsets, "First page only: offsets that open transactions hide"),
       field("undecoded_values", &T::undecoded_values, "Keys and values with a schema ID that were searched as bytes"),
       field("undecoded_reason", &T::undecoded_reason), field("tested_conditions", &T::tested_conditions)});
}

json_type describe(tag<admin::record_address>) {
  return object_type("RecordAddress", record_address_fields<admin::record_address>());
}

}  // namespace jackdaw::console
