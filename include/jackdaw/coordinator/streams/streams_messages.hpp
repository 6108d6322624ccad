// Requests of members of streams groups, and the answers (KIP-1071), independent of the wire format.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/coordinator/group_messages.hpp"
#include "jackdaw/metadata/streams_group_records.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::coordinator {

// The sum of offsets over all changelogs of a task.
struct task_offset {
  metadata::streams_task task;
  std::int64_t offset = 0;
};
using task_offsets = std::vector<task_offset>;

// A field that is null or not given is as in the last heartbeat.
struct streams_heartbeat {
  std::string member_id;
  std::int32_t member_epoch = joining_epoch;
  std::optional<std::string> instance_id{};
  std::optional<std::string> rack{};
  std::string client_id{};
  std::string client_host{};
  std::int32_t rebalance_timeout_ms = -1;
  std::shared_ptr<const metadata::streams_topology> topology{};
  std::optional<metadata::task_list> owned{};  // given if the request has all three lists of tasks
  std::optional<std::string> process_id{};
  std::optional<metadata::streams_endpoint> endpoint{};
  std::optional<metadata::text_pairs> client_tags{};
  std::optional<task_offsets> offsets{};      // how far the member's copies of state are
  std::optional<task_offsets> end_offsets{};  // where the copies would be complete
  std::int32_t endpoint_epoch = 0;            // the newest that the member knows
  bool asks_shutdown = false;                 // of the whole application
  bool tells_offsets = true;                  // only a client that sends offsets can warm up tasks
};

// Kafka's numbers.
enum class streams_status : std::int8_t {
  stale_topology = 0,
  missing_source_topics = 1,
  incorrectly_partitioned_topics = 2,
  missing_internal_topics = 3,
  shutdown_application = 4,
  assignment_delayed = 5,
  missing_client_tags = 6,
};
struct status_report {
  streams_status code;
  std::string detail;
  bool operator==(const status_report&) const = default;
};

struct topic_share {
  std::string topic;
  std::vector<partition_id> partitions;  // ascending
};
// The partitions whose state can be queried at an endpoint.
struct endpoint_share {
  metadata::streams_endpoint endpoint;
  std::vector<topic_share> active;
  std::vector<topic_share> standby;
};

struct streams_answer {
  protocol::error_code error = protocol::error_code::none;
  std::string message{};  // of the error; may be empty
  std::string member_id{};
  std::int32_t member_epoch = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::int64_t acceptable_recovery_lag = 0;
  std::int32_t task_offset_interval_ms = 0;
  std::vector<status_report> status{};
  std::optional<metadata::task_list> tasks{};  // nothing: as before
  bool wants_description = false;
  std::int32_t endpoint_epoch = 0;
  std::optional<std::vector<endpoint_share>> endpoints{};  // nothing: as before
  // The application's internal topics that don't exist yet, with the partitions that they need.
  std::vector<metadata::streams_topic> to_create{};
};

inline streams_answer refused_heartbeat(protocol::error_code why, std::string message = {}) {
  streams_answer a;
  a.error = why;
  a.message = std::move(message);
  return a;
}

}  // namespace jackdaw::coordinator
