// Which replicas a replication quota applies to (KIP-73).
#pragma once

#include <cstdint>
#include <set>
#include <string_view>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::security {

// Which of a topic's partitions are throttled on one broker.
class throttled_partitions {
 public:
  throttled_partitions() = default;
  // By a topic's setting: PARTITION:BROKER pairs, or `*` for all. What isn't a pair counts for nothing: settings are
  // checked when they are made.
  throttled_partitions(std::string_view setting, broker_id broker);

  bool contains(partition_id p) const noexcept { return all_ || some_.contains(p); }

 private:
  bool all_ = false;
  std::set<partition_id> some_;
};

}  // namespace jackdaw::security
