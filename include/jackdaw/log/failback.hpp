// What a replica must discard when its topic becomes a mirror of the cluster that once mirrored it.
#pragma once

#include <optional>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

struct failback_fork {
  leader_epoch common_epoch;  // of the last record that both clusters have
  offset end;                 // after that record; 0 if it is unknown
  leader_epoch source_epoch;  // the source's own records have at least this epoch, and diverged ones a lower one
  bool can_copy = true;       // false once the topic has been promoted again
};

struct failback_plan {
  offset to;
  bool restarts = false;  // the whole log is discarded, and starts again at `to`
  bool operator==(const failback_plan&) const = default;
};

// Nothing if the log has no diverged records, and so also once the plan has been applied.
std::optional<failback_plan> plan_failback(const partition_log& log, const failback_fork& fork);

}  // namespace jackdaw::log
