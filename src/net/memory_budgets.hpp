// A shard's budgets, one for each of the node's pools.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>

#include "memory_budget.hpp"

namespace jackdaw::net {

class memory_budgets {
 public:
  memory_budgets(memory_pools& node, shard_id shard, std::size_t shard_count) : shard_(shard) {
    for (auto& pool : node.pools) all_.emplace_back(pool, shard_count, [&node, shard] { node.wake(shard); });
  }

  memory_budget& of(listener_use use, bool is_stranger) noexcept {
    return all_[memory_pools::index_of(use, is_stranger)];
  }
  memory_budget& of_nodes() noexcept { return all_[memory_pools::reserve_index]; }
  auto begin() noexcept { return all_.begin(); }
  auto end() noexcept { return all_.end(); }

  bool has_waiting() const noexcept { return std::ranges::any_of(all_, &memory_budget::has_waiting); }
  bool is_under_pressure() const noexcept { return std::ranges::any_of(all_, &memory_budget::is_under_pressure); }

  // Metrics sum over the shards, so only shard 0 reports the limit, which is that of the clients' pool.
  memory_use use() const noexcept {
    memory_use sum{.limit_bytes = shard_ == shard_id{0} ? all_.front().use().limit_bytes : 0};
    for (const auto& budget : all_) {
      sum.used_bytes += budget.use().used_bytes;
      sum.refused += budget.use().refused;
    }
    return sum;
  }

 private:
  shard_id shard_;
  std::deque<memory_budget> all_;
};

}  // namespace jackdaw::net
