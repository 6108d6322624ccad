// Executes an offset reset that was previewed earlier, and produces the changes that undo it.
#pragma once

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

// An empty offset means that nothing is committed.
struct offset_change {
  std::string topic;
  partition_id partition;
  std::optional<offset> from;
  std::optional<offset> to;

  bool operator==(const offset_change&) const = default;
};

struct offset_change_result {
  std::vector<offset_change> changed;
  std::vector<partition_failure> failed;

  std::vector<offset_change> undo() const;
};

// A committed offset is no longer the one that was previewed.
struct offsets_moved : failure {
  using failure::failure;
};

// Unlike fetch_positions, includes the start offsets that a share group does not report before its first
// acknowledgement, which an undo has to restore. Needs a client inside a node.
committed_offsets read_restorable_offsets(coordinators& directory, const group_description& group);

// The offsets to write, with no_offset for those to remove. Throws offsets_moved unless every change starts from
// `current`.
committed_offsets verify_offset_changes(const std::vector<offset_change>& changes, const committed_offsets& current);

// Changes nothing if the group has members or its offsets have moved. Throws if all partitions are rejected.
offset_change_result apply_offset_changes(coordinators& directory, const group_description& group,
                                          const std::vector<offset_change>& changes, const committed_offsets& current);

}  // namespace jackdaw::admin
