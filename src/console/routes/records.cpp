// Routes that read, search and download records.
#include <fmt/format.h>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/protocol/schema_id.hpp"
#include "record_types.hpp"

namespace jackdaw::console {

enum class record_isolation { read_committed, read_uncommitted };

struct record_display {
  admin::requested_format key_format{};
  admin::requested_format value_format{};
  std::size_t max_bytes = 64 * 1024;
};

struct record_query : record_display, admin::record_filter {
  std::optional<admin::record_order> order;
  std::optional<std::int64_t> at;
  std::optional<std::string> time;
  std::vector<partition_id> partitions;
  record_isolation isolation{};
  std::optional<std::string> cursor;
  std::size_t limit = 20;
};

struct record_list_parameters : record_query {
  std::string topic;
};
struct record_parameters : admin::record_address, record_display {};
struct record_download_parameters : admin::record_address {
  protocol::record_part part = protocol::record_part::value;
};

inline json_type describe(tag<record_isolation>) {
  using T = record_isolation;
  return enum_type<T>({{"read_committed", T::read_committed}, {"read_uncommitted", T::read_uncommitted}});
}
inline json_type describe(tag<admin::record_order>) {
  using T = admin::record_order;
  return enum_type<T>({{"newest", T::newest_first}, {"oldest", T::oldest_first}});
}
inline json_type describe(tag<protocol::record_part>) {
  using T = protocol::record_part;
  return enum_type<T>({{"value", T::value}, {"key", T::key}});
}

namespace {

// A page has three texts of this size in total, and JSON escapes can multiply them by six.
constexpr std::size_t record_text_budget = 512 * 1024;

template <class T>
json_type with_record_display(std::string_view name, std::vector<json_field> fields) {
  fields.push_back(field<T, admin::requested_format>("key_format", &T::key_format));
  fields.push_back(field<T, admin::requested_format>("value_format", &T::value_format));
  fields.push_back(field<T, std::size_t>("max_bytes", &T::max_bytes,
                                         "Truncates each key and value. On a page, at most 512 KiB divided by limit.")
                       .range(16, record_text_budget));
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
      field<T, bool>(
          "malformed", &T::is_malformed,
          "The value is invalid in value_format. With auto: it fails to decode, or has no schema ID and is not JSON.")};
}

admin::record_formats record_formats_of(const api_call& call, const record_display& display, std::size_t records) {
  const auto budget = std::min(record_text_budget, call.memory_limit / 96);
  return {display.key_format, display.value_format, std::min(display.max_bytes, budget / records)};
}

admin::scan_page search_records(api_call& call, const topic_path& path, const record_query& query) {
  if (query.at && query.time) throw api_error(400, "Specify either offset or time, not both");
  if (query.field_value && !query.field) throw api_error(400, "field_value requires field");
  using admin::record_order;
  admin::scan_start start{
      query.order.value_or(query.at || query.time ? record_order::oldest_first : record_order::newest_first), query.at};
  start.is_read_committed = query.isolation == record_isolation::read_committed;
  if (query.time)
    start.timestamp = std::max<std::int64_t>(admin::need(admin::parse_time_ms(*query.time, admin::wall_clock_ms())), 0);
  const admin::record_filter& filter = query;
  admin::record_memory memory(call.reserve, call.memory_limit);
  return admin::scan_records(call.client,
                             {path.topic, query.cursor.value_or(""), start, query.partitions, filter,
                              record_formats_of(call, query, query.limit), query.limit},
                             memory, call.omitted);
}

admin::scan_page list_records(api_call& call, const record_list_parameters& parameters) {
  return search_records(call, {parameters.topic}, parameters);
}

admin::formatted_record get_record(api_call& call, const record_parameters& parameters) {
  admin::record_memory memory(call.reserve, call.memory_limit);
  return admin::read_record(call.client, parameters, record_formats_of(call, parameters, 1), memory);
}

download download_record(api_call& call, const record_download_parameters& wanted) {
  const auto part = protocol::name_of(wanted.part);
  download file{fmt::format("{}-{}-{}-{}.bin", wanted.topic, wanted.partition.value(), wanted.at.value(), part), {}};
  admin::record_memory memory(call.reserve, call.memory_limit);
  admin::with_record(call.client, wanted, memory,
                     [&](const protocol::record_view& record, const admin::record_origin&) {
                       // The copy is reserved as the response.
                       const auto& bytes = wanted.part == protocol::record_part::key ? record.key : record.value;
                       if (!bytes) throw api_error(404, fmt::format("The record's {} is null", part));
                       file.bytes = as_text(*bytes);
                     });
  return file;
}

}  // namespace

inline json_type describe(tag<record_query>) {
  return with_record_display<record_query>("RecordQuery", record_query_fields<record_query>());
}
inline json_type describe(tag<record_list_parameters>) {
  auto fields = record_query_fields<record_list_parameters>();
  fields.push_back(field("topic", &record_list_parameters::topic).range(1, 249).example("orders"));
  return with_record_display<record_list_parameters>({}, std::move(fields));
}
inline json_type describe(tag<record_parameters>) {
  return with_record_display<record_parameters>({}, record_address_fields<record_parameters>());
}
inline json_type describe(tag<record_download_parameters>) {
  auto fields = record_address_fields<record_download_parameters>();
  fields.push_back(field("part", &record_download_parameters::part));
  return object_type({}, std::move(fields));
}

void add_record_routes(route_table& routes) {
  routes
      .get("/topics/{topic}/records",
           {"listRecords", "Read or search records",
            "Each request does a bounded amount of work. Continue with next_cursor, on any node, while has_more is "
            "true. Filters are case-sensitive, and a record must match all of them."},
           list_records)
      .reads_records = true;
  routes
      .query("/topics/{topic}/records/search",
             {"searchRecords", "Read or search records with a request body",
              "Equivalent to listRecords. Use it for topics with hundreds of partitions, whose cursors do not fit in a "
              "URL."},
             search_records)
      .reads_records = true;
  routes
      .get("/topics/{topic}/records/{partition}/{offset}",
           {"getRecord", "Read one record", "Includes records of open and aborted transactions."}, get_record)
      .reads_records = true;
  routes
      .get("/topics/{topic}/records/{partition}/{offset}/download",
           {"downloadRecord", "Download the original bytes of a key or value"}, download_record)
      .reads_records = true;
  add_record_write_routes(routes);
}

}  // namespace jackdaw::console
