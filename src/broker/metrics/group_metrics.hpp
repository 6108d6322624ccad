// Metrics of groups: their coordinator tells their states, the leaders of partitions how far groups have read.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "chosen_samples.hpp"
#include "coordinator/active_coordinator.hpp"
#include "jackdaw/coordinator/group_table.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/metrics/consumer_rates.hpp"
#include "partition_lag.hpp"

namespace jackdaw::broker {

// Runs on shard 0 of the node that coordinates the groups.
class group_metrics {
 public:
  // Looks at some more groups. False: that was all, and their numbers were added.
  bool add_some(const active_coordinator& coordinator, chosen_samples& out);

 private:
  std::optional<std::string> last_;
  std::int64_t all_ = 0;
  std::int64_t preparing_ = 0;
  std::int64_t completing_ = 0;
  std::int64_t stable_ = 0;
  std::int64_t empty_ = 0;
};

// How far groups of every kind have read the partitions that this node leads; an active controller also tells of
// partitions without a leader. Any thread.
struct group_progress {
  coordinator::group_table groups;
  metadata::image_ptr image;
  broker_id self;
  bool is_controller = false;
  now_t now;
  std::size_t reported_rows_max = 0;  // offsets with series of their own

  static bool is_wanted(const chosen_samples& out);
  // Without a high watermark, as of a log that wasn't opened yet, there is no lag.
  void add_to(chosen_samples& out, const partition_ends& ends, metrics::consumer_rates& paces) const;
};

}  // namespace jackdaw::broker
