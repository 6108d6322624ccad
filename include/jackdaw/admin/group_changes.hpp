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
// Why a group with members cannot be reset.
failure group_is_active(const group_description& group);
// The selected partitions with their current offsets. An empty selection means those that have an offset.
moved_offsets partitions_to_reset(net::client& client, const committed_offsets& current,
                                  const partition_selection& selection);
struct checkpoint_moves {
  std::int64_t checkpoint_ms = 0;
  moved_offsets moves;
  std::vector<std::string> warnings;  // one for each skipped topic
};
// The selected partitions in which the group had an offset at the last checkpoint before `at_ms`. Throws if there are
// none. A topic that has replaced the checkpoint's gets no target; it is a failure if `selection` names it.
checkpoint_moves moves_to_checkpoint(net::client& client, const std::string& group, std::int64_t at_ms,
                                     const committed_offsets& current, const partition_selection& selection);
// Asks for the offsets that the rules need, and makes the plans. A topic that is gone gets no plans; it is a failure
// if `selection` names it.
void plan_moves(net::client& client, const reset_target& target, const partition_selection& selection,
                moved_offsets& all);
committed_offsets planned_offsets(const moved_offsets& all);
// The group must have no members. Returns the partitions that were rejected.
[[nodiscard]] std::vector<partition_failure> write_positions(coordinators& directory, const std::string& group,
                                                             bool is_share, const committed_offsets& to);
// Writes the planned offsets, and throws the first rejection.
void move_offsets(coordinators& directory, const std::string& group, bool is_share, const moved_offsets& all);

// A failure has the coordinator's code.
void delete_group(coordinators& directory, const std::string& name);
// Returns the partitions that were refused; a refusal for the whole group is thrown.
[[nodiscard]] std::map<topic_partition, failure> delete_commits(coordinators& directory, const std::string& name,
                                                                const std::set<topic_partition>& partitions);

// Deletes the selected offsets of a group of any type, and throws the first rejection. Returns the number of offsets,
// or of topics for a share group.
std::size_t delete_positions(coordinators& directory, const group_description& group,
                             const partition_selection& selection);

}  // namespace jackdaw::admin
