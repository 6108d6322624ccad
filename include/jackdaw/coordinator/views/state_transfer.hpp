// Copies a part of the coordinator's state to a broker that has a partial copy of the metadata log. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/coordinator/group_table.hpp"
#include "jackdaw/coordinator/views/changed_names.hpp"

namespace jackdaw::coordinator {

struct state_filter {
  bool include_groups = false;   // their whole state
  bool include_offsets = false;  // only committed offsets
  bool include_transactions = false;
  std::optional<std::string> group{};
  // These two apply to include_offsets. Groups without a matching offset are omitted.
  std::optional<std::string> topic{};
  broker_id leader{};  // of the offset's partition; -1: any
  // Unless the count is 0, only the groups and transactional IDs of this partition of an internal topic.
  partition_id partition{0};
  std::int32_t partition_count = 0;
  // Applies to include_transactions: only those in the states Ongoing, PrepareCommit and PrepareAbort.
  bool only_committable = false;

  bool operator==(const state_filter&) const = default;
};

// Encoded metadata records, in the order of their replay.
using state_pages = std::vector<std::vector<std::byte>>;

// The records that create the selected state. With `base`, an earlier share() of the table, they instead update what
// the same filter selected from it, and the time grows only with the number of changes. That requires a filter without
// include_offsets.
state_pages encode_state(const state_source& from, const state_filter& filter, const group_table* base);

// Returns the names that the pages change. After an error, the table must be discarded.
result<changed_names> replay_state(const state_pages& pages, group_table& table);

}  // namespace jackdaw::coordinator
