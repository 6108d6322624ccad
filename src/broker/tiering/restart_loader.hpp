// Loads the state with which a shard's replicas restart at a remote segment boundary, a few at a time.
#pragma once

#include <optional>

#include "context/waits.hpp"
#include "jackdaw/base/say_once.hpp"
#include "jackdaw/tier/restart_point.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {

class restart_loader {
 public:
  restart_loader(shard_context& shard, partition_store& partitions) : shard_(shard), partitions_(partitions) {}

  // Nothing after a failure, which is logged, if the image has no boundary at or above `earliest` yet, or if the
  // partition has left leader epoch `epoch`. Holds no lease, so deletions and shutdown don't wait for the store.
  task<std::optional<tier::restart_point>> load(partition_key key, leader_epoch epoch, offset earliest);

 private:
  // errc::fenced if there is nothing to load or the result is outdated.
  task<result<tier::restart_point>> download(partition_key key, leader_epoch epoch, offset earliest);
  void report(const partition& p, const result<tier::restart_point>& loaded);

  shard_context& shard_;
  partition_store& partitions_;
  say_once failures_{{.keys_max = 1000, .again_after = std::chrono::minutes(1)}};
};

}  // namespace jackdaw::broker
