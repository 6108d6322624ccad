// A higher log start offset at the source makes a mirror delete or skip records, so one response is not enough. The
// source's current leader must confirm it in a separate Fetch response.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/link/fetch_session.hpp"
#include "jackdaw/link/source_metadata.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::link {

// A log start offset from a Fetch or ListOffsets response.
struct reported_start {
  offset start;
  offset high_watermark;
  bool is_blocking = false;  // the partition copies nothing until it is confirmed, and reports it again on each retry
  bool operator==(const reported_start&) const = default;
};

// What a fetcher knows about the log start offset of one source partition, besides the confirmed one.
struct source_start_reports {
  std::optional<reported_start> unconfirmed{};
  bool is_omitted_in_fetch = false;  // the leader returns -1, so only OFFSET_OUT_OF_RANGE can confirm it
  leader_epoch highest_epoch{};      // in the source's metadata
  std::optional<time_point> lower_epoch_since{};
};

struct start_check {
  mirror_key key;
  std::string topic;
  uuid topic_id;  // at the source
  source_partition source;
  reported_start reported;
  offset fetch_offset;
};

// A Fetch outside the session. It has views into `checks`.
protocol::fetch_request start_request(std::span<const start_check> checks, std::int32_t max_bytes = 1);

// For each check, its entry in the response. Null if there is none, or if `metadata`, which must be newer than the
// response, has another leader, leader epoch or topic ID.
std::vector<const protocol::fetch_response::partition_data*> current_leader_entries(
    std::span<const start_check> checks, const protocol::fetch_response& response, const source_metadata& metadata);

}  // namespace jackdaw::link
