// What is different with share groups (KIP-932): they have no committed offsets but a start in each partition, and
// records behind it that are done with.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

// False when it is no share group, or the broker doesn't know them.
bool describe_share(coordinators& directory, const std::string& name, group_description& out);

struct share_progress {
  offset start;           // -1: it hasn't begun there
  std::int64_t lag = -1;  // records that aren't done with; -1: unknown
  leader_epoch epoch{-1};
};
std::map<topic_partition, share_progress> fetch_share_progress(coordinators& directory, const std::string& group);
// Sets where the group goes on; it must have no members. Returns the partitions that were rejected.
[[nodiscard]] std::vector<partition_failure> alter_share_offsets(coordinators& directory, const std::string& group,
                                                                 const committed_offsets& to);
// All that is known of these topics. Returns the topics that were refused.
[[nodiscard]] std::map<std::string, failure> delete_share_offsets(coordinators& directory, const std::string& group,
                                                                  const std::vector<std::string>& topics);

}  // namespace jackdaw::admin
