#include "record_query.hpp"

#include "jackdaw/admin/arguments.hpp"

namespace jackdaw::console {

json_type describe(tag<admin::record_field>) {
  json_type type{.kind = json_kind::string,
                 .name = "value, value.PATH, key, key.PATH, header.NAME, timestamp, partition or offset"};
  type.get = [](const void* p) -> json_scalar { return admin::to_string(*static_cast<const admin::record_field*>(p)); };
  type.set = [](void* p, json_scalar&& value) {
    auto parsed = admin::parse_record_field(std::get<std::string>(value));
    if (parsed) *static_cast<admin::record_field*>(p) = std::move(*parsed);
    return parsed.has_value();
  };
  return type;
}

inline json_type describe(tag<admin::comparison>) {
  using T = admin::comparison;
  return enum_type<T>({{"equals", T::equals},
                       {"not_equals", T::not_equals},
                       {"less", T::less},
                       {"less_or_equal", T::less_or_equal},
                       {"greater", T::greater},
                       {"greater_or_equal", T::greater_or_equal},
                       {"contains", T::contains},
                       {"not_contains", T::not_contains},
                       {"starts_with", T::starts_with},
                       {"exists", T::exists},
                       {"missing", T::missing}});
}

json_type describe(tag<admin::record_condition>) {
  using T = admin::record_condition;
  return object_type(
      "RecordCondition",
      {field("field", &T::field, "value, value.PATH, key, key.PATH, header.NAME, timestamp, partition or offset")
           .required()
           .range(1, admin::record_path_bytes_max)
           .example("value.amount"),
       field("operator", &T::op,
             "Default: equals. Any array element can match. not_equals and not_contains also match a missing field. "
             "missing also matches null. timestamp, partition and offset support only equality and order."),
       field(
           "value", &T::value,
           "Always a string; omit it for exists and missing. Numbers compare exactly, and ISO 8601 times as instants. "
           "A time such as -1h is relative to the first request of the search.")
           .range(0, admin::condition_value_bytes_max),
       field("ignore_case", &T::ignores_case, "Applies to the value, not to field names")});
}

json_type describe(tag<record_query>) {
  return with_record_display<record_query>("RecordQuery", record_query_fields<record_query>());
}

admin::record_formats record_formats_of(const api_call& call, const record_display& display, std::size_t records) {
  const auto budget = std::min(record_text_budget, call.memory_limit / 96);
  return {display.key_format, display.value_format, std::min(display.max_bytes, budget / records),
          display.style,      display.key_window,   display.window_size_ms,
          display.proto_file, display.key_message,  display.value_message};
}

admin::scan_request scan_request_of(const api_call& call, const std::string& topic, const record_query& query) {
  if (query.at && query.time) throw api_error(400, "Specify either offset or time, not both");
  if (query.field_value && !query.field) throw api_error(400, "field_value requires field");
  using admin::record_order;
  admin::scan_start start{
      query.order.value_or(query.at || query.time ? record_order::oldest_first : record_order::newest_first), query.at};
  start.is_read_committed = query.isolation == record_isolation::read_committed;
  if (query.time)
    start.timestamp = std::max<std::int64_t>(admin::need(admin::parse_time_ms(*query.time, admin::wall_clock_ms())), 0);
  const admin::record_filter& filter = query;
  return {topic,       query.cursor.value_or(""),
          start,       query.partitions,
          filter,      record_formats_of(call, query, query.limit),
          query.limit, query.columns};
}

}  // namespace jackdaw::console
