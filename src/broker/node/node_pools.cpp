#include "jackdaw/broker/node_pools.hpp"

#include <algorithm>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/broker/shard_options.hpp"

namespace jackdaw::broker {
namespace {

shared_rate replication_rate_of(const broker_config& config) {
  const duration sample = std::chrono::seconds(std::min(config.replication_quota_window_size_seconds, 86400));
  return shared_rate(sample, sample * std::min(config.replication_quota_window_num, 3600));
}

}  // namespace

node_pools::node_pools(const server_info& server, post_function post)
    : run_at(std::move(post)),
      fetch_sessions(static_cast<std::size_t>(server.config.max_incremental_fetch_session_cache_slots),
                     static_cast<std::size_t>(server.config.memory_fetch_sessions_bytes)),
      share_sessions(static_cast<std::size_t>(setting<std::int64_t>(server.config, "group.share.max.share.sessions"))),
      leader_replication(replication_rate_of(server.config)),
      follower_replication(replication_rate_of(server.config)),
      balancing(replication_rate_of(server.config)) {}

unique_function<void()> node_pools::waker(shard_id shard, unique_function<void()> resume) const {
  return [this, shard, owned = std::make_shared<unique_function<void()>>(std::move(resume))] {
    run_at(shard, [weak = std::weak_ptr(owned)] {
      if (const auto alive = weak.lock()) (*alive)();
    });
  };
}

}  // namespace jackdaw::broker
