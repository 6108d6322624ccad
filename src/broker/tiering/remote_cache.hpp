// The node-wide state of remote reads: `tiering_pools::remote_objects`.
#pragma once

#include <algorithm>
#include <vector>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/say_once.hpp"
#include "jackdaw/base/shared_rate.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/tier/read_cache.hpp"

namespace jackdaw::broker {

class remote_downloads;

class remote_cache {
 public:
  explicit remote_cache(const server_info& server)
      : objects(tier::read_cache(
            {.disk_bytes = static_cast<std::uint64_t>(server.config.remote.cache_bytes),
             .files = std::clamp<std::size_t>(server.open_files_max / 16, 4, 16384),
             .directories = server.storage->directory_count(),
             .memory_bytes = std::max<std::size_t>(server.task_memory_bytes, 4 * tier::chunk_target_bytes),
             .index_bytes = server.task_memory_bytes / 4})),
        shards(server.shard_count) {}

  // A data directory is filling up: evicts the chunks that are cached there, and caches no more there for a while.
  // On a worker, because it closes files.
  void release_directory(std::size_t directory, time_point now) {
    tier::evicted_objects evicted;
    const auto cache = objects.lock();
    cache->set_time(now);
    cache->release_directory(directory);
    evicted = cache->take_evicted();
  }

  guarded<tier::read_cache> objects;
  shared_rate quota;  // downloaded bytes per second
  guarded<say_once> warnings{say_once({.keys_max = 10000, .again_after = std::chrono::minutes(1)})};
  std::vector<remote_downloads*> shards;  // each element belongs to its shard's thread; null once that has stopped
};

}  // namespace jackdaw::broker
