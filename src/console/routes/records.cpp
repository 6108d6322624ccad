// Routes that read, search and download records.
#include <fmt/format.h>

#include "jackdaw/protocol/schema_id.hpp"
#include "record_query.hpp"

namespace jackdaw::console {

struct record_list_parameters : record_query {
  std::string topic;
};
struct record_parameters : admin::record_address, record_display {};
struct record_download_parameters : admin::record_address {
  protocol::record_part part = protocol::record_part::value;
};

inline json_type describe(tag<protocol::record_part>) {
  using T = protocol::record_part;
  return enum_type<T>({{"value", T::value}, {"key", T::key}});
}

namespace {

admin::scan_page search_records(api_call& call, const topic_path& path, const record_query& query) {
  const auto request = scan_request_of(call, path.topic, query);
  admin::record_memory memory(call.reserve, call.memory_limit);
  return admin::scan_records(call.client, request, memory, call.omitted);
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

inline json_type describe(tag<record_list_parameters>) {
  auto fields = record_query_fields<record_list_parameters>();
  // A URL parameter cannot hold an object.
  std::erase_if(fields, [](const json_field& one) { return one.name == "conditions" || one.name == "match"; });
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
              "Like listRecords, but also accepts conditions. Use it for topics with hundreds of partitions, whose "
              "cursors do not fit in a URL."},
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
  add_record_format_routes(routes);
  add_record_write_routes(routes);
}

}  // namespace jackdaw::console
