// One shard's use of a memory_pool, and its connections that wait for memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <vector>

#include "jackdaw/base/memory_use.hpp"
#include "memory_pool.hpp"

namespace jackdaw::net {

// Part of each connection.
struct budget_hook {
  // Memory for the next read. The connection resets it after it has charged what it read.
  budget_lease reserved;
  bool is_waiting = false;
  bool has_overdraft = false;
};

// Large requests wait first, so small ones continue under pressure. Waiting connections resume in order on a shard, and
// shards take turns. Partially received requests could fill the pool and wait for each other forever, so one connection
// of each size class on the node gets an overdraft, unless complete requests are what fills the pool.
class memory_budget {
 public:
  // `overdraft` is outside the pool, so that one slow, large request doesn't block smaller ones.
  enum class kind : std::uint8_t { partial, complete, overdraft };
  struct demand {
    std::size_t size = 0;    // what the connection holds or has announced; selects the size class
    std::size_t growth = 0;  // what the read allocates; 0 if that depends on what arrives
    bool is_inside_frame = false;
  };

  // `wake` is called on any thread when take_resumed() has work.
  memory_budget(memory_pool& pool, std::size_t shard_count, std::function<void()> wake);

  void take(kind of, std::size_t bytes) noexcept;
  void give_back(kind of, std::size_t bytes);
  // The limit is the node's, the other values are this shard's.
  memory_use use() const noexcept { return {used_, pool_.all.limit(), refused_}; }

  // False: the connection waits until take_resumed() returns it.
  bool may_read(budget_hook& hook, const demand& wanted);
  std::vector<budget_hook*> take_resumed();
  bool has_waiting() const noexcept { return waiting_ != 0; }
  // Whether a connection on any shard waits, or the pool is over its limit.
  bool is_under_pressure() const noexcept {
    return has_waiting() || pool_.all.has_waiters() || pool_.all.used() > pool_.all.limit();
  }

  void end_overdraft(budget_hook& hook) noexcept;
  void forget(budget_hook& hook);

 private:
  struct waiter {
    budget_hook* hook;
    std::size_t bytes;
    bool is_inside_frame;
  };
  struct size_class {
    size_class(memory_pool& pool, std::size_t its_index, const std::function<void()>& wake);

    std::size_t index;
    std::list<waiter> queue;
    budget_waiter for_memory;  // on behalf of the front of the queue
    budget_waiter for_overdraft;
    budget_waiter for_completions;
    budget_lease overdraft;
    budget_hook* overdrawn = nullptr;
  };

  std::size_t headroom_of(std::size_t index) const noexcept { return pool_.all.limit() / 4 * index; }
  budget_hook* dequeue(size_class& c, std::list<waiter>::iterator at);
  budget_hook* grant_overdraft(size_class& c);
  static void cancel_overdraft(size_class& c) noexcept;

  memory_pool& pool_;
  std::function<void()> wake_;
  budget_cache all_;
  budget_cache complete_;
  std::size_t used_ = 0;
  std::size_t waiting_ = 0;
  std::uint64_t refused_ = 0;
  std::list<size_class> classes_;  // empty until the first connection waits
};

}  // namespace jackdaw::net
