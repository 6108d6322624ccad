// Metrics that clients pushed (KIP-714), for the metrics that this broker shows.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "chosen_samples.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::broker {

// On one shard, some series at a time; clients that come and go meanwhile may be missed.
class pushed_metrics {
 public:
  // False: that was all.
  bool add_some(const shard_state& shard, chosen_samples& out);

 private:
  std::optional<std::vector<uuid>> clients_;  // those left to look at; nothing: not begun yet
  std::optional<metric_key> last_;            // the last one that was added of the current client
  std::size_t reported_ = 0;
};

}  // namespace jackdaw::broker
