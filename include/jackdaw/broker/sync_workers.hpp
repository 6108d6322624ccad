// How the syncs of partitions share the worker threads that are there for them (work_class::sync).
#pragma once

#include <algorithm>
#include <cstddef>

#include "jackdaw/base/config_broker.hpp"

namespace jackdaw::broker {

// So many syncs of one data directory run at a time: a slow disk, or a network's, takes several in about the time of
// one.
inline std::size_t syncs_of_a_disk(const broker_config& config) {
  constexpr std::size_t usual = 8;
  if (config.disk_threads <= 0) return usual;
  const auto threads = static_cast<std::size_t>(config.disk_threads) / 2;
  return std::max<std::size_t>(1, threads / std::max<std::size_t>(1, config.log_dirs.size()));
}

// Enough for the syncs and journals of all directories, and some for repairs and cuts: none waits for another disk.
inline std::size_t sync_threads(const broker_config& config) {
  constexpr std::size_t others = 2;
  return (syncs_of_a_disk(config) + 1) * config.log_dirs.size() + others;
}

}  // namespace jackdaw::broker
