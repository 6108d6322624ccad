#include "disk_eviction.hpp"

#include <fmt/format.h>

#include "backup_leaders.hpp"
#include "context/node_pools.hpp"
#include "disk_ballast.hpp"
#include "entry/shard_calls.hpp"
#include "remote_cache.hpp"
#include "tiering.hpp"
#include "tiering_feature.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

task<std::uint64_t> missing_free_bytes(shard_state& s, std::size_t directory) {
  const auto configured = s.config().remote.min_free_bytes;
  const std::string path = s.storage().directory_path(directory);
  co_return co_await on_worker(s, work_class::bulk, [&, &disk = s.disk()]() -> std::uint64_t {
    const auto free = disk.free_bytes(path);
    const auto total = disk.total_bytes(path);
    if (!free || !total) return 0;
    return std::max(min_free_bytes(configured, *total), *free) - *free;
  });
}

task<std::uint64_t> evict_on_all_shards(shard_state& s, std::size_t directory, eviction_plan plan) {
  const auto shared = std::make_shared<const eviction_plan>(std::move(plan));
  const auto evict = [directory, shared](shard_state& there) {
    return local_retention_of(there).evict(directory, shared);
  };
  const auto dropped = co_await gather_from_shards(s, evict);
  std::uint64_t total_bytes = 0;
  for (const auto& bytes : dropped) total_bytes += bytes.value_or(0);
  co_return total_bytes;
}

// Returns the size of the evicted segments.
task<std::uint64_t> free_space_in(shard_state& s, std::size_t directory) {
  auto missing_bytes = co_await missing_free_bytes(s, directory);
  if (missing_bytes == 0) co_return 0;
  const auto now = s.now.steady;
  co_await on_worker(s, work_class::removal,
                     [&, &cache = *tiering_pools_of(s).remote_objects] { cache.release_directory(directory, now); });
  eviction_plan plan;
  co_await evict_on_all_shards(s, directory, plan);
  missing_bytes = co_await missing_free_bytes(s, directory);
  if (missing_bytes == 0) co_return 0;
  const auto list = [directory](shard_state& there) { return local_retention_of(there).evictable(directory); };
  const auto by_shard = co_await gather_from_shards(s, list);
  std::vector<evictable_segment> segments;
  for (const auto& some : by_shard) {
    if (some) segments.insert(segments.end(), some->begin(), some->end());
  }
  plan = plan_eviction(std::move(segments), missing_bytes);
  if (plan.empty()) co_return 0;
  co_return co_await evict_on_all_shards(s, directory, std::move(plan));
}

// Records that are kept only for their upload must not fill the disk.
task<> release_unuploaded_if_low(shard_state& s, std::size_t directory) {
  auto& pools = tiering_pools_of(s);
  std::uint64_t missing_bytes = 0;
  if (pools.backup_pins.used() != 0 || s.dynamic.remote.undo_ms > 0)
    missing_bytes = co_await missing_free_bytes(s, directory);
  if (missing_bytes == 0) {
    pools.low_directories.lock()->erase(directory);
    co_return;
  }
  pools.low_directories.lock()->insert(directory);
  if (pools.backup_pins.used() == 0) co_return;
  post_to_each_shard(s, [directory](shard_state& there) {
    if (const auto* tiers = tiering_of(there)) tiers->backups->release_pins(directory);
  });
}

}  // namespace

task<> keep_space_free(shard_state& control_shard, std::size_t directory) {
  std::uint64_t unreported_bytes = 0;
  auto next_report = control_shard.now.steady;
  while (!control_shard.storage().is_failed(directory)) {
    co_await pause(control_shard, std::chrono::seconds(1));
    co_await maintain_ballast(control_shard, directory);
    co_await release_unuploaded_if_low(control_shard, directory);
    if (control_shard.image->remote_topics().empty()) continue;
    control_shard.pools().append_allowances[directory].bytes = 0;  // the ballast and the cache may have grown
    const auto evicted_bytes = co_await free_space_in(control_shard, directory);
    unreported_bytes += evicted_bytes;
    if (unreported_bytes == 0 || control_shard.now.steady < next_report) continue;
    next_report = control_shard.now.steady + std::chrono::minutes(1);
    control_shard.log(
        log_component::server, log_level::warning,
        fmt::format("Uploaded segments evicted (directory={} bytes={}): free disk space was below "
                    "jackdaw.remote.storage.min.free.bytes. Add disk space, or lower the local retention",
                    control_shard.storage().directory_path(directory), std::exchange(unreported_bytes, 0)));
  }
}

}  // namespace jackdaw::broker
