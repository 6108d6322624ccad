// Routes that export and import records.
#include "jackdaw/admin/record_export.hpp"
#include "jackdaw/admin/record_import.hpp"
#include "jackdaw/base/base64.hpp"
#include "record_query.hpp"

namespace jackdaw::console {

struct record_export_body {
  record_query search{};
  admin::record_file_format format{};
};

struct import_validation_body : admin::import_options {
  std::string data;
  bool is_last = false;
  std::string token;
  std::size_t preview_records = 0;
};

struct import_step_body : import_validation_body {
  bool accepts_duplicates = false;
};

inline json_type describe(tag<admin::record_file_format>) {
  using T = admin::record_file_format;
  return enum_type<T>({{"jsonl", T::json_lines}, {"csv", T::csv}});
}

inline json_type describe(tag<record_export_body>) {
  using T = record_export_body;
  return object_type("ExportRequest",
                     {field("search", &T::search,
                            "Default: the whole topic. The default order is oldest, and limit and max_bytes are "
                            "ignored. CSV has a column for each field in columns."),
                      field("format", &T::format)});
}

inline json_type describe(tag<admin::export_chunk>) {
  using T = admin::export_chunk;
  using text = std::optional<std::string>;
  const auto count = field<T, std::int64_t>;
  return object_type(
      "ExportChunk",
      {field("text", &T::text, "Append it to the file as UTF-8"),
       field("exported_records", &T::exported_records, "In text"),
       field<T, bool>("has_more", &T::has_more, "Available partitions have unread offsets"),
       field<T, text>("next_cursor", &T::next_cursor, "For search.cursor. Null once all partitions have been read."),
       field<T, std::vector<admin::skipped_records>>("skipped", &T::skipped, "Offsets that the file lacks, and why"),
       field<T, std::vector<partition_id>>("unavailable_partitions", &T::unavailable,
                                           "Not read. They stay in next_cursor."),
       count("scanned_offsets", &T::scanned_offsets, "How far this request advanced the cursor"),
       count("remaining_offsets", &T::remaining_offsets, "After next_cursor"),
       count("unstable_offsets", &T::unstable_offsets, "First chunk only: offsets that open transactions hide"),
       count("undecoded_values", &T::undecoded_values, "Keys and values with a schema ID that were searched as bytes"),
       field<T, text>("undecoded_reason", &T::undecoded_reason),
       field<T, std::vector<admin::tested_condition>>("tested_conditions", &T::tested_conditions),
       field("encoded_as_bytes", &T::encoded_as_bytes, "Rows with a key or value that could not be decoded"),
       field("encoded_as_bytes_reason", &T::encoded_as_bytes_reason)});
}

inline json_type describe(tag<admin::file_encoding>) {
  using T = admin::file_encoding;
  return enum_type<T>({{"auto", T::automatic},
                       {"utf-8", T::utf8},
                       {"windows-1252", T::windows_1252},
                       {"utf-16le", T::utf16le},
                       {"utf-16be", T::utf16be}});
}

template <class T>
std::vector<json_field> record_import_fields() {
  const auto flag = field<T, bool>;
  const auto text = field<T, std::string>;
  return {text("data", &T::data, "The file's next bytes in base64: 640 KiB at first, and then wanted_bytes")
              .required()
              .range(0, INT32_MAX)  // the console's memory budget limits the request body
              .example("dmFsdWUKaGVsbG8K"),
          flag("last", &T::is_last, "data reaches the end of the file").example("true"),
          flag("keep_timestamps", &T::keeps_timestamps, "Default: the time of the import"),
          flag("keep_partitions", &T::keeps_partitions, "Default: by the key's hash, or round-robin for null keys"),
          flag("destination_schemas", &T::uses_destination_schemas,
               "Encodes JSON with the latest versions of the topic's subjects. Default: the file's schema IDs"),
          flag("allow_missing_schema_ids", &T::allows_missing_schema_ids,
               "Accepts records without a schema ID although the subject has an Avro or Protobuf schema")
              .example("true"),
          flag("allow_misplaced_tombstones", &T::allows_misplaced_tombstones,
               "Accepts tombstones without a partition although the topic's keys follow no known hash"),
          flag("ignore_field_columns", &T::ignores_field_columns,
               "Accepts a column such as value.amount that contradicts the value"),
          flag("bare_values", &T::has_bare_values, "Each line is the JSON value of a record with a null key"),
          field<T, admin::file_encoding>("encoding", &T::encoding, "For a file without a byte order mark"),
          text("proto_file", &T::proto_file, "For edited Protobuf rows without a schema ID")
              .range(0, proto_file_bytes_max)};
}

inline json_type describe(tag<import_validation_body>) {
  using T = import_validation_body;
  auto fields = record_import_fields<T>();
  fields.push_back(
      field("token", &T::token, "The previous next_token. Omit it to start.").range(0, admin::import_token_bytes_max));
  fields.push_back(field("preview_records", &T::preview_records, "How many of this step's records to return")
                       .range(0, admin::import_preview_max));
  return object_type("ImportValidationRequest", std::move(fields));
}

inline json_type describe(tag<import_step_body>) {
  using T = import_step_body;
  auto fields = record_import_fields<T>();
  fields.push_back(field<T, std::string>("token", &T::token, "The previous next_token")
                       .required()
                       .range(1, admin::import_token_bytes_max)
                       .example("NEXT_TOKEN"));
  fields.push_back(
      field("accept_duplicates", &T::accepts_duplicates, "Set it for one request, to continue after uncertain"));
  return object_type("ImportRequest", std::move(fields));
}

inline json_type describe(tag<admin::previewed_import>) {
  using T = admin::previewed_import;
  return object_type("ImportPreview", {field("line", &T::line),
                                       field("record", &T::record, "The offset and a new timestamp appear as -1")});
}

inline json_type describe(tag<admin::rejected_import>) {
  using T = admin::rejected_import;
  return object_type("ImportRejection", {field("line", &T::line), field("reason", &T::reason)});
}

inline json_type describe(tag<admin::import_progress>) {
  using T = admin::import_progress;
  return object_type(
      "ImportProgress",
      {field("next_token", &T::next_token, "After a complete validation, the first token of importRecords"),
       field("complete", &T::is_complete, "This pass has reached the end of the file"),
       field("consumed_bytes", &T::consumed_bytes, "Of data. It can be 0."),
       field("position", &T::position, "Where the next request's data starts in the file"),
       field("wanted_bytes", &T::wanted_bytes, "How many bytes the next request should have"),
       field("records", &T::records, "Validated or written since the start of this pass"),
       field("warnings", &T::warnings, "Show them before importing. Later responses can repeat them."),
       field("preview", &T::preview),
       field("rejected", &T::rejected, "By the broker, in this request. next_token continues without them."),
       field("uncertain", &T::uncertain, "Why continuing could create duplicates. Stop, or set accept_duplicates.")});
}

namespace {

admin::export_chunk post_record_export(api_call& call, const topic_path& path, const record_export_body& body) {
  auto search = body.search;
  search.order = search.order.value_or(admin::record_order::oldest_first);
  admin::record_memory memory(call.reserve, call.memory_limit);
  return admin::export_records(call.client, scan_request_of(call, path.topic, search), body.format, memory,
                               call.omitted);
}

// The reservation for the parsed body covers this copy.
std::string import_data_of(const import_validation_body& body) {
  auto data = from_base64(body.data);
  if (!data) throw api_error(400, "data must be padded base64");
  return std::move(*data);
}

admin::import_progress post_import_validation(api_call& call, const topic_path& path,
                                              const import_validation_body& body) {
  const auto data = import_data_of(body);
  admin::record_memory memory(call.reserve, call.memory_limit);
  const admin::import_options& options = body;
  return admin::validate_import(call.client,
                                {path.topic, options, body.token, data, body.is_last, body.preview_records}, memory);
}

admin::import_progress post_import_step(api_call& call, const topic_path& path, const import_step_body& body) {
  const auto data = import_data_of(body);
  admin::record_memory memory(call.reserve, call.memory_limit);
  const admin::import_options& options = body;
  return admin::import_records(
      call.client, {path.topic, options, body.token, data, body.is_last, 0, body.accepts_duplicates}, memory);
}

}  // namespace

void add_record_file_routes(route_table& routes) {
  routes
      .query("/topics/{topic}/export",
             {"exportRecords", "Export a search as JSON Lines or CSV",
              "Each response has about a megabyte of the file. While has_more is true, repeat the request with "
              "next_cursor as search.cursor, on any node. The file is complete only if the last next_cursor is null "
              "and no response has skipped offsets."},
             post_record_export)
      .reads_records = true;
  routes
      .query("/topics/{topic}/import/validate",
             {"validateImport", "Validate a JSON Lines or CSV file for an import",
              "Writes nothing. Until complete is true, repeat the request with next_token, the same options, and "
              "wanted_bytes of the file from position. Status 400 reports the first invalid row."},
             post_import_validation)
      .reads_records = true;
  routes
      .change("POST", "/topics/{topic}/import",
              {"importRecords", "Import a validated file",
               "Send the file again in the same way, starting with the validation's last token and its options. The "
               "first request writes nothing. After a lost response or status 429, 503 or 504, send the same token "
               "again: that creates no duplicates."},
              post_import_step)
      .reads_records = true;
}

}  // namespace jackdaw::console
