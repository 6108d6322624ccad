// The search that the routes to list, export and resend records share.
#pragma once

#include "record_types.hpp"

namespace jackdaw::console {

enum class record_isolation { read_committed, read_uncommitted };

struct record_display {
  admin::requested_format key_format{};
  admin::requested_format value_format{};
  schema::json_style style{};
  std::size_t max_bytes = 64 * 1024;
  admin::window_layout key_window{};
  std::optional<std::int64_t> window_size_ms{};
  std::string proto_file{};
  std::string key_message{};
  std::string value_message{};
};

struct record_query : record_display, admin::record_filter {
  std::optional<admin::record_order> order;
  std::optional<std::int64_t> at;
  std::optional<std::string> time;
  std::vector<partition_id> partitions;
  record_isolation isolation{};
  std::optional<std::string> cursor;
  std::size_t limit = 20;
  std::vector<admin::record_field> columns;
};

inline json_type describe(tag<record_isolation>) {
  using T = record_isolation;
  return enum_type<T>({{"read_committed", T::read_committed}, {"read_uncommitted", T::read_uncommitted}});
}
inline json_type describe(tag<admin::record_order>) {
  using T = admin::record_order;
  return enum_type<T>({{"newest", T::newest_first}, {"oldest", T::oldest_first}});
}
inline json_type describe(tag<admin::condition_match>) {
  return enum_type<admin::condition_match>(
      {{"all", admin::condition_match::all}, {"any", admin::condition_match::any}});
}
json_type describe(tag<admin::record_field>);
json_type describe(tag<admin::record_condition>);
json_type describe(tag<record_query>);

// A page has three texts of this size in total, and JSON escapes can multiply them by six.
inline constexpr std::size_t record_text_budget = 512 * 1024;

template <class T>
json_type with_record_display(std::string_view name, std::vector<json_field> fields) {
  fields.push_back(field<T, admin::requested_format>("key_format", &T::key_format));
  fields.push_back(field<T, admin::requested_format>("value_format", &T::value_format));
  fields.push_back(field<T, schema::json_style>(
      "json_style", &T::style, "readable shows and searches decimals, dates and similar types as people write them"));
  fields.push_back(field<T, std::size_t>("max_bytes", &T::max_bytes,
                                         "Truncates each key and value. On a page, at most 512 KiB divided by limit.")
                       .range(16, record_text_budget));
  const auto text = field<T, std::string>;
  fields.push_back(field<T, admin::window_layout>(
      "key_window", &T::key_window, "For windowed keys of Kafka Streams. key_format then applies to the inner key."));
  fields.push_back(
      field<T, std::optional<std::int64_t>>("window_size_ms", &T::window_size_ms, "Gives time windows their end")
          .range(1, INT64_MAX / 2));
  fields.push_back(
      text("proto_file", &T::proto_file, "The text of a .proto file for the format protobuf. Use a POST route.")
          .range(0, proto_file_bytes_max));
  fields.push_back(text("key_message", &T::key_message, "Required if proto_file has several messages").range(0, 1000));
  fields.push_back(
      text("value_message", &T::value_message, "Required if proto_file has several messages").range(0, 1000));
  return object_type(name, std::move(fields));
}

template <class T>
std::vector<json_field> record_query_fields() {
  const auto text = field<T, std::optional<std::string>>;
  return {
      field<T, std::optional<admin::record_order>>("order", &T::order,
                                                   "Default: oldest with offset or time, otherwise newest"),
      field<T, std::optional<std::int64_t>>("offset", &T::at, "Start at this offset in each partition")
          .range(0, INT64_MAX),
      text("time", &T::time, "Start at this time: epoch milliseconds, ISO 8601, or a duration such as -1h"),
      field<T, std::vector<partition_id>>("partition", &T::partitions, "Default: all partitions"),
      field<T, record_isolation>("isolation_level", &T::isolation),
      text("cursor", &T::cursor, "Overrides order, offset, time, partition and isolation_level. Repeat the filters.")
          .range(1, 8 << 20),
      field<T, std::size_t>("limit", &T::limit).range(1, 1000),
      text("text", &T::text, "The key, the value or a header contains this text"),
      text("key", &T::key, "The key equals this text"),
      text("header", &T::header, "A header has this key"),
      text("header_value", &T::header_value, "The header has this value"),
      text("field", &T::field, "The value has this field, such as customer.id, items.sku or items.0.sku"),
      text("field_value", &T::field_value, "The field equals this string, number, true, false or null"),
      text("from_time", &T::from_time,
           "The timestamp is at or after this time: epoch milliseconds, ISO 8601, or a duration such as -1h. Also set "
           "time to avoid reading older records."),
      text("to_time", &T::to_time, "The timestamp is before this time. Both bounds also apply with match any."),
      field<T, bool>("malformed", &T::is_malformed,
                     "The value is invalid in value_format. With auto: it fails to decode, or has no schema ID and "
                     "either is not JSON or belongs to a topic with an Avro or Protobuf subject."),
      field<T, std::vector<admin::record_condition>>("conditions", &T::conditions,
                                                     "Apply in addition to the other filters")
          .range(0, admin::record_conditions_max),
      field<T, admin::condition_match>("match", &T::match, "Whether a record must meet all conditions, or one of them"),
      field<T, std::vector<admin::record_field>>(
          "columns", &T::columns,
          "Fields to return in each record's columns, such as value.customer.id or header.trace-id")
          .range(0, admin::record_columns_max)};
}

// `records`: how many records share the text budget.
admin::record_formats record_formats_of(const api_call& call, const record_display& display, std::size_t records);
// Throws api_error 400.
admin::scan_request scan_request_of(const api_call& call, const std::string& topic, const record_query& query);

}  // namespace jackdaw::console
