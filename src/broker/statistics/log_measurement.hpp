// Reads the sizes and offsets of the logs that this broker leads. A worker selects them, so shards spend no time on
// unallocated partitions or on those of other shards.
#pragma once

#include <utility>
#include <vector>

#include "statistics_view.hpp"

namespace jackdaw::broker {

struct measured_log {
  std::size_t topic = 0;  // index into statistics_view::topics
  partition_end end;
  std::int64_t size_bytes = 0;
  offset last_stable;
};

struct shard_measurement {
  std::vector<measured_log> logs;
  std::vector<std::pair<uuid, traffic_counts>> traffic;
  duration traffic_covers{};
  duration work_time{};
};
// A stalled shard has no value.
using node_measurement = std::vector<std::optional<shard_measurement>>;

// After a restart, a log stays closed until it is used.
enum class closed_logs : bool { skip, open };

// Also calls view->select(), and adds to view->work_time.
task<node_measurement> measure_logs(shard_state& home, statistics_view* view, closed_logs closed);

}  // namespace jackdaw::broker
