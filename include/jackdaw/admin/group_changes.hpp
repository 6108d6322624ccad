// Changes to groups from outside: offsets are moved or deleted, a group is deleted.
#pragma once

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/offset_reset.hpp"

namespace jackdaw::admin {

struct offset_move {
  reset_input in;
  std::optional<reset_plan> plan;
};
using moved_offsets = std::map<topic_partition, offset_move>;

// Where the group goes on: its commits, or the start offsets of a share group.
committed_offsets fetch_positions(coordinators& directory, const std::string& group, bool is_share);
// Asks for the offsets that the rules need, and makes the plans. A topic that is gone gets no plans; it is a failure
// if `selection` names it.
void plan_moves(net::client& client, const reset_target& target, const partition_selection& selection,
                moved_offsets& all);
committed_offsets planned_offsets(const moved_offsets& all);
// The group must have no members.
void move_offsets(coordinators& directory, const std::string& group, bool is_share, const moved_offsets& all);

// A failure has the coordinator's code.
void delete_group(coordinators& directory, const std::string& name);
// Returns the partitions that were refused; a refusal for the whole group is thrown.
[[nodiscard]] std::map<topic_partition, failure> delete_commits(coordinators& directory, const std::string& name,
                                                                const std::set<topic_partition>& partitions);

}  // namespace jackdaw::admin
