// Requests to the leaders of one topic's partitions. All leaders are queried concurrently, and nothing is retried.
#pragma once

#include "jackdaw/admin/records.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::admin {

// Loads current metadata, or throws. The result is valid until the client's next metadata request.
const net::topic_metadata& load_record_topic(net::client& client, const std::string& name);
// -1 if the partition is offline. Throws if it does not exist.
broker_id record_leader(const net::topic_metadata& topic, partition_id partition);
std::string record_partition_name(std::string_view topic, partition_id partition);

struct partition_outcome {
  protocol::error_code error = protocol::error_code::network_exception;  // the leader did not respond
  broker_id leader{};
  std::string cause{};  // of a network_exception
};

struct listed_offset : partition_outcome {
  offset at = no_offset;
};
// The results are in the order of `partitions`.
std::vector<listed_offset> list_record_offsets(net::client& client, const net::topic_metadata& topic,
                                               const std::vector<partition_id>& partitions, std::int64_t timestamp,
                                               bool is_read_committed);

// An empty Fetch does not prove that the log ends at or before `at`: a new leader's high watermark can be below
// acknowledged records. Returns an error unless ListOffsets, which fails meanwhile, confirms it.
partition_outcome confirm_log_end(net::client& client, const net::topic_metadata& topic, partition_id partition,
                                  offset at, bool is_read_committed);

struct fetch_window {
  partition_id partition;
  offset from;
  std::int64_t bytes = 0;
};

struct fetched_window : partition_outcome {
  const protocol::fetch_response::partition_data* data = nullptr;  // null if the response lacks the partition
  std::vector<protocol::batch_view> batches{};                     // complete batches that a consumer would deliver
  // All complete batches, including control and aborted ones, cover [first, end) and take `bytes`.
  offset first = no_offset;
  offset end = no_offset;
  std::int64_t bytes = 0;
  std::int64_t largest_batch_bytes = 0;
  offset log_start{0};  // can lie within a batch, after DeleteRecords
  // The first batch did not fit. `first`, `end` and `largest_batch_bytes` describe it, and `bytes` is 0.
  bool is_truncated = false;
  bool is_crowded_out = false;  // empty, but possibly only because other partitions had records
  bool is_throttled = false;
};

struct fetched_windows {
  std::vector<fetched_window> windows;                                     // in the order of the request
  std::map<broker_id, net::answer<protocol::fetch_response>> responses{};  // own the batches
};
// A response exists twice while it passes from the broker to the client.
constexpr std::size_t fetch_memory(std::int64_t bytes) noexcept { return 2 * static_cast<std::size_t>(bytes); }
fetched_windows fetch_windows(net::client& client, const net::topic_metadata& topic,
                              const std::vector<fetch_window>& windows, bool is_read_committed);
std::string oversized_batch_reason(std::int64_t bytes);

}  // namespace jackdaw::admin
