// Findings about self-healing and uneven disks (docs/operations/balancing.md). Pure.
#pragma once

#include "jackdaw/admin/data_directories.hpp"
#include "jackdaw/admin/node_health.hpp"
#include "jackdaw/events/named_event.hpp"

namespace jackdaw::admin {

// A problem if the active controller last reported a stall, and a hint if it last reported a pause.
std::optional<node_problem> self_healing_problem(const std::vector<events::named_event>& history);

// Needs no replica sizes. If this is false, disks_uneven() finds nothing.
bool is_disk_usage_uneven(const std::vector<data_directory>& directories);
// A hint if replicas make a well-used disk much fuller than another disk that could take one of them.
std::optional<node_problem> disks_uneven(const std::vector<data_directory>& directories);

}  // namespace jackdaw::admin
