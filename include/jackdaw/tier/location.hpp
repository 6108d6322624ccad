// Where the cluster metadata places a partition's objects.
#pragma once

#include <optional>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/tier/keys.hpp"

namespace jackdaw::tier {

// Nothing if the topic isn't tiered, or if the cluster has no root yet.
inline std::optional<log_location> location_of(const metadata::image& cluster, const uuid& topic,
                                               partition_id partition) {
  if (!cluster.is_tiered(topic) || cluster.remote_roots().empty()) return std::nullopt;
  return log_location{cluster.remote_roots(), topic, cluster.remote_generation_of(topic), partition};
}

}  // namespace jackdaw::tier
