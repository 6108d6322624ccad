// Rules about volumes that the planner, the CLI and the controller share.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <span>
#include <string>

#include "jackdaw/placement/planner.hpp"

namespace jackdaw::placement {

// The highest usage, in bytes, that copies may cause. Even if other files fill the volume beyond `percent`, replicas
// may use 1% of the space that those files leave. Moves do not change the result, so repeated plans cannot fill a
// volume.
inline double usage_limit(double capacity_bytes, double other_files_bytes, std::int32_t percent) {
  const double others = std::min(std::max(other_files_bytes, 0.0), capacity_bytes);
  return std::floor(std::max(capacity_bytes * percent / 100, others + (capacity_bytes - others) / 100));
}

// Infers `plan_directory::volume` from the broker's earlier directories, because `block_device` can be empty, and
// quotas can divide a device. Mistaking two volumes for one only underestimates the space. The tolerance covers writes
// between the broker's measurements.
inline std::string infer_volume(broker_id broker, std::span<const plan_directory> earlier, const plan_directory& d,
                                const std::string& block_device) {
  const auto prefix = std::to_string(broker.value()) + ':' + block_device + ':';
  for (const auto& other : earlier) {
    if (!other.volume.starts_with(prefix)) continue;
    if (d.capacity_bytes && d.free_bytes && other.free_bytes && other.capacity_bytes == d.capacity_bytes &&
        std::abs(*other.free_bytes - *d.free_bytes) <= *d.capacity_bytes / 1000)
      return other.volume;
  }
  return prefix + d.path;
}

}  // namespace jackdaw::placement
