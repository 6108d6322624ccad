// The limits of each cluster link, which all shards of a node share. Thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/shared_rate.hpp"

namespace jackdaw::broker {

struct link_limits {
  shared_rate bandwidth;
  shared_budget memory;
  std::atomic<std::int32_t> fetch_connections = 0;
  std::atomic<std::uint64_t> received_bytes = 0;
};

class link_pools {
 public:
  // The limits last as long as they have a user.
  std::shared_ptr<link_limits> of(const uuid& link);

 private:
  guarded<std::map<uuid, std::weak_ptr<link_limits>>> links_;
};

}  // namespace jackdaw::broker
