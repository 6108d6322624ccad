// What a failback leaves in the old primary's orphan directories.
#pragma once

#include <vector>

#include "facts.hpp"

namespace jackdaw::sim {

class world;

// Every acknowledged record from a log's fork point on must be in quarantine. Records before it must not, because that
// would mean a full copy. Compacted topics are exempt: they lose records, and may need a full copy.
void check_quarantine(world& old_primary, const std::vector<records_acknowledged>& acknowledged,
                      const std::vector<offset>& forks);

}  // namespace jackdaw::sim
