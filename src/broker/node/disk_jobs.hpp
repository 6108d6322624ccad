// How many bulk disk jobs of one kind a node runs concurrently.
#pragma once

#include <algorithm>
#include <cstddef>

#include "context/node_pools.hpp"
#include "jackdaw/broker/shard_options.hpp"

namespace jackdaw::broker {

// Kafka's defaults would leave a large machine idle, so an unset limit is at least this. More jobs than bulk workers
// would only queue ahead of urgent ones.
inline std::size_t default_disk_jobs(const server_info& server) {
  constexpr std::int32_t usual_workers_max = 8;
  const auto workers = std::max(usual_workers_max, server.config.disk_threads / 2);
  return std::min<std::size_t>(server.shard_count, static_cast<std::size_t>(workers));
}

// For node_pools::log_openings.
inline std::size_t log_opening_limit(const server_info& server, const config_layers& layers) {
  static constexpr auto key = "num.recovery.threads.per.data.dir";
  const auto sources = {layers.dynamic_broker, layers.dynamic_default, layers.static_broker};
  auto jobs = static_cast<std::size_t>(effective_dynamic_config(layers).num_recovery_threads_per_data_dir) *
              server.storage->directory_count();
  if (std::ranges::none_of(sources, [](const config_map* set) { return set != nullptr && set->contains(key); }))
    jobs = std::max(jobs, default_disk_jobs(server));
  return jobs * node_pools::opening_units + 1;
}

}  // namespace jackdaw::broker
