// Which shard has the request that began to wait last.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::net {

// Thread-safe. A shard is identified by the function that wakes it, and must withdraw before that is destroyed.
class newest_waiter {
 public:
  using wake_function = std::function<void()>;

  // Records when the shard's newest request began to wait, or withdraws the shard. Returns whether that request is the
  // newest of the node. If this call gives the turn to another shard, it wakes that shard.
  bool update(const wake_function& shard, std::optional<time_point> since) {
    const auto shards = shards_.lock();
    const auto* before = newest_of(*shards);
    if (since) {
      shards->insert_or_assign(&shard, *since);
    } else {
      shards->erase(&shard);
    }
    const auto* after = newest_of(*shards);
    if (after != nullptr && after != before && after != &shard) (*after)();
    return after == &shard;
  }

 private:
  using shard_map = std::map<const wake_function*, time_point>;

  static const wake_function* newest_of(const shard_map& shards) {
    return shards.empty() ? nullptr : std::ranges::max_element(shards, {}, &shard_map::value_type::second)->first;
  }

  guarded<shard_map> shards_;
};

}  // namespace jackdaw::net
