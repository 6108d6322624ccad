// Rolls the tiered logs of one shard in time for their upload, and deletes their uploaded segments.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "eviction_plan.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {

class local_retention {
 public:
  local_retention(shard_context& shard, partition_store& partitions) : shard_(shard), partitions_(partitions) {}

  // Cheap enough for every second.
  void check();
  std::vector<evictable_segment> evictable(std::size_t directory);
  // Deletes segments of a data directory without delay. Returns their size.
  task<std::uint64_t> evict(std::size_t directory, std::shared_ptr<const eviction_plan> plan);

 private:
  std::vector<partition_key> tiered_logs(std::optional<std::size_t> directory);
  task<> retain_all();
  task<> drop_planned(std::size_t directory, const eviction_plan* plan, std::uint64_t* dropped_bytes,
                      std::vector<std::string>* paths);
  task<std::uint64_t> retain_locally(const std::vector<partition_key>* logs, const eviction_plan* plan);
  void report_failure(const partition& p, const error& why);

  shard_context& shard_;
  partition_store& partitions_;
  time_point next_failure_report_ = time_point::min();
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
