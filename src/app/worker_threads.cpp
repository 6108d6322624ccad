#include "worker_threads.hpp"

#include <algorithm>

#include "jackdaw/broker/sync_workers.hpp"
#include "machine_fit.hpp"
#include "process.hpp"

#include "jackdaw/base/config_lookup.hpp"

namespace jackdaw::app {
namespace {

std::size_t disk_threads(const broker_config& config) {
  if (config.disk_threads > 0) return static_cast<std::size_t>(config.disk_threads);
  return std::clamp<std::size_t>(usable_cores() * 2, 4, 16);
}

}  // namespace

std::vector<disk::worker_pool::options> worker_threads(const broker_config& config) {
  constexpr int behind_others = 10;
  const std::size_t all = disk_threads(config);
  const std::size_t half = std::max<std::size_t>(1, all / 2);
  std::vector<disk::worker_pool::options> pools{
      {1},                                                            // quorum
      {broker::sync_threads(config)},                                 // sync
      {half},                                                         // read
      {half},                                                         // bulk
      {half, behind_others},                                          // upkeep
      {1, behind_others},                                             // checks
      {half},                                                         // removal
      {std::max<std::size_t>(1, usable_cores() / 2), behind_others},  // logins
      {2, behind_others},                                             // schemas
      {8}};                                                           // dns
  if (config.remote.is_enabled()) {
    // Threads start on demand, and the callers enforce the dynamic pool size settings.
    constexpr std::size_t transfers_max = 256;
    constexpr int behind_shards = 5;  // checksums and TLS must not delay Produce, but uploads must keep up with it
    pools.push_back({transfers_max, behind_shards});  // remote_write
    pools.push_back({transfers_max});                 // remote_read
    pools.push_back({32});                            // remote_control
  }
  for (auto& pool : pools) pool.on_thread_refused = tell_of_thread_limit;
  return pools;
}

std::size_t threads_beside_shards(const broker_config& config) {
  constexpr std::size_t for_http_and_keys = 3;
  const std::size_t for_console = config.console_listeners.empty() ? 0 : 2;  // its server and one worker
  const std::size_t for_audit = setting<bool>(config, "jackdaw.audit.enable") ? 1 : 0;
  return worker_threads(config).size() + for_http_and_keys + for_console + for_audit;
}

}  // namespace jackdaw::app
