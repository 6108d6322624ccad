// Starts a topic's new partitions at offset 0 for each group that has committed offsets for the topic. Otherwise a
// consumer with auto.offset.reset=latest would skip the records that were written before it noticed the partitions.
//
// The offsets are stored before the partitions are created, so no consumer can get ahead of them, even in a failover.
// If the creation then fails, they stay valid for the next attempt.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/coordinator/group_coordinator.hpp"

namespace jackdaw::coordinator {

struct new_partitions {
  std::string topic;
  uuid topic_id;
  partition_id first;
  partition_id end;
};

// One request's work, in steps of bounded size: first find_next_group(), then propose_next().
class new_partition_offsets {
 public:
  explicit new_partition_offsets(std::vector<new_partitions> topics);

  // False when all groups have been visited, or their new offsets exceed the memory limit.
  bool find_next_group(const group_runtime& groups);
  bool fits_in_memory(const group_runtime& groups) const noexcept;
  bool is_done() const noexcept { return remaining_.empty(); }
  // The waiter gets a rows_answer without rows.
  void propose_next(group_coordinator& core, waiter w, coordinator_effects& out);

 private:
  struct group_range {
    std::string group;
    std::size_t topic = 0;  // an index of topics_
    partition_id next;
  };

  std::vector<new_partitions> topics_;  // sorted by name
  std::optional<std::string> last_group_;
  std::deque<group_range> remaining_;
  std::size_t bytes_ = 0;
};

}  // namespace jackdaw::coordinator
