// Resends many records in steps that can be repeated without duplicates. All state between steps is in a token.
//
// 1. Call preview_resend until it returns no token, and add up the pages.
// 2. Call resend_step without a token, with the preview's snapshot and the confirmed topics. This call writes nothing.
// 3. Save each token, wait `wait_ms`, and call resend_step with it. After an exception, repeat the call.
//
// With `skips_resent`, the steps write nothing while another resend of the same topic is running.
// Every call must repeat the request's source, destination and options.
#pragma once

#include "jackdaw/admin/records.hpp"

namespace jackdaw::admin {

inline constexpr std::size_t resend_selection_max = 10'000;
inline constexpr std::size_t resend_token_bytes_max = 2 << 20;

struct resend_position {
  partition_id partition;
  offset at;

  auto operator<=>(const resend_position&) const = default;
};

struct resend_request {
  scan_request search;                       // the source topic, and its records unless there is a selection
  std::vector<resend_position> selection{};  // in any order
  std::optional<std::string> destination{};  // default: the original topic in each record's dead-letter headers
  bool removes_dead_letter_headers = false;
  bool allows_uncommitted = false;
  std::string token{};       // empty in the first call
  bool skips_resent = true;  // omits the records that an earlier resend wrote to the same destination
  bool is_in_node = false;   // whether the client is, as for coordinators::in_node

  // Only resend_step uses the rest.
  std::string snapshot{};  // from the preview; default: the source's offsets at the first call
  // Required without `destination`. Any producer can write headers, so records for other topics are skipped.
  std::vector<std::string> confirmed_topics{};
  std::int32_t records_per_second = 100;
  bool accepts_duplicates = false;  // continues after resend_progress::uncertain
};

// The offsets from `first` to `last`, inclusive.
struct unsent_records {
  partition_id partition;
  offset first;
  offset last;
  std::string reason;
};

struct resend_destination {
  std::string topic;
  std::int64_t records = 0;
  std::int64_t bytes = 0;                // uncompressed
  std::optional<std::string> problem{};  // the topic does not exist or is not visible to the caller
};

// Why the search of one call can have missed matching records.
struct resend_search_gaps {
  std::int64_t undecoded_values = 0;  // keys and values that were searched as bytes
  std::optional<std::string> undecoded_reason;
  std::vector<tested_condition> tested_conditions;
  std::vector<std::string> warnings;  // for example, the topic's subject could not be read
  std::int64_t unstable_offsets = 0;  // hidden by open transactions when the end offsets were fixed
  std::vector<std::string> notices;   // not gaps: about earlier resends and the choice of partitions
};

// Covers only the records of one call.
struct resend_preview : resend_search_gaps {
  std::vector<resend_destination> destinations;
  std::vector<unsent_records> skipped;
  std::optional<std::string> snapshot;  // on the first page: limits the resend to the previewed offsets
  std::optional<std::string> next_token;
  std::int64_t total_offsets = 0;
  std::int64_t remaining_offsets = 0;
};

struct resend_progress : resend_search_gaps {
  std::optional<std::string> next_token;  // not set when the resend is complete
  std::vector<unsent_records> skipped;    // by this call
  std::vector<unsent_records> rejected;   // by a destination, in this call; `next_token` continues without them
  std::optional<std::string> uncertain;   // continuing could create duplicates, so `next_token` is the given token
  std::int64_t wait_ms = 0;               // before the next call, to keep to the rate limit
  std::int64_t resent_records = 0;        // since the start
  std::int64_t total_offsets = 0;
  std::int64_t remaining_offsets = 0;
};

resend_preview preview_resend(net::client& client, const resend_request& request, record_memory& memory);
// Follows the rules of resend_record, and keeps the offset order of each source partition.
// failure_kind::unreachable is temporary. failure_kind::already_exists means that a topic was recreated.
resend_progress resend_step(net::client& client, const resend_request& request, record_memory& memory);
// Lets other resends of the topic start without waiting for this one's lease. The request's token remains valid.
void pause_resend(net::client& client, const resend_request& request);

}  // namespace jackdaw::admin
