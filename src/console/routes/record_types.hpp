// The JSON form of records, and what the routes that read and write them share.
#pragma once

#include "jackdaw/admin/record_encoder.hpp"
#include "routes.hpp"

namespace jackdaw::console {

inline constexpr std::int64_t proto_file_bytes_max = 256 << 10;

json_type describe(tag<schema::json_style>);
json_type describe(tag<admin::input_format>);
json_type describe(tag<admin::window_layout>);
json_type describe(tag<admin::requested_format>);
json_type describe(tag<admin::formatted_record>);
json_type describe(tag<admin::skipped_records>);
json_type describe(tag<admin::tested_condition>);
json_type describe(tag<admin::scan_page>);
json_type describe(tag<admin::record_address>);

// The path parameters of one record, for a type that derives from admin::record_address.
template <class T>
std::vector<json_field> record_address_fields() {
  return {field<T, std::string>("topic", &T::topic).range(1, 249).example("orders"),
          field<T, partition_id>("partition", &T::partition).range(0, INT32_MAX).example("0"),
          field<T, offset>("offset", &T::at).range(0, INT64_MAX / 2).example("0")};
}

void add_record_write_routes(route_table& routes);
void add_record_format_routes(route_table& routes);

}  // namespace jackdaw::console
