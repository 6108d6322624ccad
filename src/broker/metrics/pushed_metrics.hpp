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
  static constexpr std::size_t series_max = 10'000;  // clients choose names and labels as they like

  // All shards of one scrape share `series`.
  explicit pushed_metrics(shared_budget& series) noexcept : series_(series) {}

  // False: that was all.
  bool add_some(const shard_state& shard, chosen_samples& out);

 private:
  std::optional<std::vector<uuid>> clients_;  // those left to look at; nothing: not begun yet
  std::optional<metric_key> last_;            // the last one that was added of the current client
  shared_budget& series_;
};

}  // namespace jackdaw::broker
