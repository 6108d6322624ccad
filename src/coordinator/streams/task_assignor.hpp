// Which member of a streams group gets which tasks: as evenly as possible, and each task stays where its state is
// unless evenness asks for a move. A task with state moves only once its new place has caught up: until then its copy
// there warms up while the old owner goes on (KIP-441). Pure; the same input gives the same answer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/metadata/streams_group_records.hpp"

namespace jackdaw::coordinator {

struct assignable_member {
  const metadata::streams_member* member = nullptr;
  bool can_warm_up = true;                          // the member tells how far its copies are
  std::vector<metadata::streams_task> caught_up{};  // ascending; tasks that the member could go on with at once
};

struct task_assignor_input {
  const metadata::streams_topology& topology;
  const std::vector<metadata::subtopology_size>& sizes;  // in the order of ids
  std::vector<assignable_member> members;                // in the order of ids
  std::int32_t standby_replicas = 0;
  std::int32_t warmup_replicas = 0;  // tasks that warm up at the same time
  std::vector<std::string> rack_tags{};
};

// The tasks of each member, in the order of `members`. A member that runs an older topology doesn't get tasks that have
// changed since.
std::vector<metadata::task_list> assign_tasks(const task_assignor_input& in);

}  // namespace jackdaw::coordinator
