// Routes that resend many records.
#include "jackdaw/admin/bulk_resend.hpp"
#include "jackdaw/admin/idempotent_writes.hpp"
#include "record_query.hpp"

namespace jackdaw::console {

struct resend_preview_body {
  std::optional<record_query> search;
  std::vector<admin::resend_position> records;
  std::optional<std::string> destination;
  bool removes_dead_letter_headers = false;
  bool allows_uncommitted = false;
  std::optional<std::string> token;
  bool skips_resent = true;
};

struct resend_step_body : resend_preview_body {
  std::optional<std::string> snapshot;
  std::vector<std::string> confirmed_topics;
  std::int32_t records_per_second = 100;
  bool accepts_duplicates = false;
};

inline json_type describe(tag<admin::resend_position>) {
  using T = admin::resend_position;
  return object_type("ResendPosition", {field("partition", &T::partition).required().range(0, INT32_MAX),
                                        field("offset", &T::at).required().range(0, INT64_MAX)});
}

template <class T>
std::vector<json_field> resend_source_fields() {
  return {field<T, std::optional<record_query>>("search", &T::search,
                                                "Resends every match, oldest first. {} is the whole topic.")
              .example("{}"),
          field<T, std::vector<admin::resend_position>>("records", &T::records, "A selection, instead of search")
              .range(0, admin::resend_selection_max),
          field<T, std::optional<std::string>>("destination", &T::destination,
                                               "Default: the original topic in each record's dead-letter headers")
              .range(1, 249)
              .example("orders"),
          field<T, bool>("remove_dead_letter_headers", &T::removes_dead_letter_headers),
          field<T, bool>("skip_resent", &T::skips_resent,
                         "Omits the records that an earlier resend wrote to the same destination. Requires READ on "
                         "the group jackdaw-resend.TOPIC and on jackdaw-resend.TOPIC:DESTINATION. Default: true"),
          field<T, bool>("allow_uncommitted", &T::allows_uncommitted,
                         "Includes records of aborted and open transactions. A search also needs read_uncommitted.")};
}

inline json_type describe(tag<resend_preview_body>) {
  using T = resend_preview_body;
  auto fields = resend_source_fields<T>();
  fields.push_back(field("token", &T::token, "The previous next_token").range(1, admin::resend_token_bytes_max));
  return object_type("ResendPreviewRequest", std::move(fields));
}

inline json_type describe(tag<resend_step_body>) {
  using T = resend_step_body;
  auto fields = resend_source_fields<T>();
  fields.insert(
      fields.end(),
      {field<T, std::optional<std::string>>("token", &T::token, "The previous next_token. Omit it to start.")
           .range(1, admin::resend_token_bytes_max)
           .example("NEXT_TOKEN"),
       field("snapshot", &T::snapshot, "From the preview. Default: the source's offsets at the first request")
           .range(1, admin::resend_token_bytes_max),
       field("confirmed_topics", &T::confirmed_topics,
             "Required without destination. Records whose headers specify another topic are skipped.")
           .range(0, admin::write_topics_max),
       field("records_per_second", &T::records_per_second, "Determines wait_ms. Default: 100").range(1, 1'000'000),
       field("accept_duplicates", &T::accepts_duplicates, "Set it for one request, to continue after uncertain")});
  return object_type("ResendRequest", std::move(fields));
}

inline json_type describe(tag<admin::unsent_records>) {
  using T = admin::unsent_records;
  return object_type("UnsentRecords", {field("partition", &T::partition), field("first_offset", &T::first),
                                       field("last_offset", &T::last, "Inclusive"), field("reason", &T::reason)});
}

inline json_type describe(tag<admin::resend_destination>) {
  using T = admin::resend_destination;
  return object_type("ResendDestination",
                     {field("topic", &T::topic), field("records", &T::records), field("bytes", &T::bytes),
                      field("problem", &T::problem, "Kafka's error name if the topic is missing or not visible")});
}

template <class T>
std::vector<json_field> with_search_gap_fields(std::vector<json_field> fields) {
  fields.insert(fields.end(),
                {field<T, std::int64_t>("undecoded_values", &T::undecoded_values,
                                        "Keys and values that this request searched as bytes, so it can miss matches"),
                 field<T, std::optional<std::string>>("undecoded_reason", &T::undecoded_reason),
                 field<T, std::vector<admin::tested_condition>>("tested_conditions", &T::tested_conditions),
                 field<T, std::int64_t>("unstable_offsets", &T::unstable_offsets,
                                        "Without a token or snapshot: offsets that open transactions hide"),
                 field<T, std::vector<std::string>>("warnings", &T::warnings,
                                                    "Other reasons why this request's search can miss matches"),
                 field<T, std::vector<std::string>>(
                     "notices", &T::notices, "About earlier resends, and keys that may be in other partitions")});
  return fields;
}

inline json_type describe(tag<admin::resend_preview>) {
  using T = admin::resend_preview;
  return object_type(
      "ResendPreview",
      with_search_gap_fields<T>(
          {field("destinations", &T::destinations), field("skipped", &T::skipped),
           field("snapshot", &T::snapshot, "On the first page: limits a resend to the previewed offsets"),
           field("next_token", &T::next_token, "Null on the last page"), field("total_offsets", &T::total_offsets),
           field("remaining_offsets", &T::remaining_offsets)}));
}

inline json_type describe(tag<admin::resend_progress>) {
  using T = admin::resend_progress;
  return object_type(
      "ResendProgress",
      with_search_gap_fields<T>(
          {field("next_token", &T::next_token, "Null when the resend is complete"),
           field("skipped", &T::skipped, "By this request"),
           field("rejected", &T::rejected, "By a destination, in this request. next_token continues without them."),
           field("uncertain", &T::uncertain, "Why continuing could create duplicates. Stop, or set accept_duplicates."),
           field("wait_ms", &T::wait_ms, "How long to wait before the next request"),
           field("resent_records", &T::resent_records, "Since the start"), field("total_offsets", &T::total_offsets),
           field("remaining_offsets", &T::remaining_offsets)}));
}

namespace {

admin::resend_request resend_request_of(const api_call& call, const topic_path& path, const resend_preview_body& body) {
  if (body.search.has_value() == !body.records.empty()) throw api_error(400, "Specify either search or records");
  return {scan_request_of(call, path.topic, body.search.value_or(record_query{})),
          body.records,
          body.destination,
          body.removes_dead_letter_headers,
          body.allows_uncommitted,
          body.token.value_or(""),
          body.skips_resent,
          /*is_in_node=*/true};
}

admin::resend_preview post_resend_preview(api_call& call, const topic_path& path, const resend_preview_body& body) {
  admin::record_memory memory(call.reserve, call.memory_limit);
  return admin::preview_resend(call.client, resend_request_of(call, path, body), memory);
}

admin::resend_progress post_resend_step(api_call& call, const topic_path& path, const resend_step_body& body) {
  auto request = resend_request_of(call, path, body);
  request.snapshot = body.snapshot.value_or("");
  request.confirmed_topics = body.confirmed_topics;
  request.records_per_second = body.records_per_second;
  request.accepts_duplicates = body.accepts_duplicates;
  admin::record_memory memory(call.reserve, call.memory_limit);
  return admin::resend_step(call.client, request, memory);
}

}  // namespace

void add_record_resend_routes(route_table& routes) {
  routes
      .query("/topics/{topic}/resend/preview",
             {"previewResend", "Count the records that a bulk resend would write or skip",
              "Each response covers a part of the source. Repeat the request with next_token, and add up the pages."},
             post_resend_preview)
      .reads_records = true;
  routes
      .change("POST", "/topics/{topic}/resend",
              {"resendRecords", "Start or continue a bulk resend",
               "The first request, without a token, writes nothing. Save next_token, wait wait_ms, and repeat the "
               "request with the token, on any node. After a lost response or status 429, 503 or 504, send the same "
               "token again: that creates no duplicates."},
              post_resend_step)
      .reads_records = true;
}

}  // namespace jackdaw::console
