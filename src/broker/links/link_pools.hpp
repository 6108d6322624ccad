// The limits of each cluster link, which all shards of a node share. Thread-safe.
#pragma once

#include <map>
#include <memory>

#include "context/node_pools.hpp"
#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/shared_rate.hpp"
#include "jackdaw/link/settings.hpp"

namespace jackdaw::broker {

struct link_limits {
  shared_rate bandwidth;
  shared_budget memory;  // responses
  // Fetches ask for at most three quarters of the memory: one divided among all connections, and these two for the
  // connections that have a backlog. The rest is for batches that exceed a request's limit.
  shared_budget backlog_bytes;
  shared_budget fetch_connections;

  // `task_memory_bytes` is that of server_info.
  void apply(const link::settings& settings, std::size_t task_memory_bytes, time_point now);
};

class link_pools final : public feature_pools {
 public:
  // The limits last as long as they have a user.
  std::shared_ptr<link_limits> of(const uuid& link);

 private:
  guarded<std::map<uuid, std::weak_ptr<link_limits>>> links_;
};

}  // namespace jackdaw::broker
