#include "record_query.hpp"

#include "jackdaw/admin/arguments.hpp"

namespace jackdaw::console {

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
  return {topic,      query.cursor.value_or(""),
          start,      query.partitions,
          filter,     record_formats_of(call, query, query.limit),
          query.limit};
}

}  // namespace jackdaw::console
