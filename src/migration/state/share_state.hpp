// Converts share groups: their members in __consumer_offsets, and their progress in __share_group_state.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "group_state.hpp"
#include "jackdaw/metadata/share_group_records.hpp"

namespace jackdaw::migration {

inline constexpr std::int16_t share_snapshot_type = 0;
inline constexpr std::int16_t share_update_type = 1;

// For a record type of __consumer_offsets.
bool is_share_group_type(std::int16_t type) noexcept;

// All three values start with their version. `snapshot` is empty if the log has none. Nothing if a value is unreadable.
std::optional<std::vector<std::byte>> apply_share_update(bytes_view snapshot, bytes_view update);

result<metadata::share_partition_change> import_share_partition(const live_record& snapshot);

// Returns the number of partitions that it kept.
result<std::size_t> import_share_group(const std::string& group, std::span<const live_record> records,
                                       std::vector<metadata::share_partition_change> partitions,
                                       std::vector<metadata::record>& out);

// The snapshots of a group. None unless it is a share group.
coordinator::state_records export_share_state(const std::string& group, const coordinator::state_source& from);

}  // namespace jackdaw::migration
