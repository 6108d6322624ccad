// Reduces consecutive offset commits to what they change. Pure.
#pragma once

#include <span>
#include <vector>

#include "jackdaw/coordinator/group_table.hpp"

namespace jackdaw::coordinator {

// Returns one record per group, with the last commit of each partition. `before` is the exact state that the commits
// apply to, or null if it is not known. Offsets that it already has are marked `is_unchanged`.
std::vector<metadata::record> merge_commits(std::span<const metadata::offsets_committed* const> commits,
                                            const group_table* before);

}  // namespace jackdaw::coordinator
