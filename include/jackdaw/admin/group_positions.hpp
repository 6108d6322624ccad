// A group's offset, lag and owner in each partition.
#pragma once

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

struct group_position {
  std::optional<offset> current;
  std::optional<offset> end;
  const group_member_description* member = nullptr;  // points into the group's description
  std::optional<std::int64_t> reported_lag{};        // of a share group, which can acknowledge records after `current`

  std::optional<std::int64_t> lag() const;
};
using group_positions = std::map<topic_partition, group_position>;

// The partitions that have a committed offset or are assigned, without their ends.
group_positions read_positions(coordinators& directory, const group_description& group,
                               const partition_selection& selection);
// Fills in the ends that are missing. A leader that does not respond is a failure unless `omitted` is set.
void add_log_ends(net::client& client, group_positions& positions, omissions* omitted = nullptr);

}  // namespace jackdaw::admin
