// One shard's use of a memory_pool, and its connections that wait for memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <vector>

#include "jackdaw/base/memory_use.hpp"
#include "jackdaw/base/time.hpp"
#include "memory_pool.hpp"

namespace jackdaw::net {

// Part of each connection.
struct budget_hook {
  // Memory for the next read. The connection resets it after it has charged what it read.
  budget_lease reserved;
  // Memory for the rest of the current request.
  budget_lease prepaid;
  std::optional<time_point> waiting_since;  // when the current request first had to wait
  bool is_waiting = false;
  bool has_overdraft = false;

  // Whether it reads the rest of its request without charging the pool.
  bool is_admitted() const noexcept { return has_overdraft || prepaid; }
};

// Large requests wait first, so small ones continue under pressure. Waiting connections resume in order on a shard, and
// shards take turns. Partial requests could fill the pool and wait for each other forever. To prevent that:
//
// - Once half of the pool is used, a request of up to 2 MiB gets all of its remaining memory or none.
// - One connection of each size class on the node gets an overdraft, unless complete requests fill the pool.
//
// A waiting connection looks the same whether its peer is healthy or stalled, and finding out takes memory and time.
// The queue can therefore be arbitrarily long. A small bypass serves it from the other end, newest first across all
// shards, so that the delay of a new request does not depend on the number of stalled ones.
class memory_budget {
 public:
  // `overdraft` is what an admitted connection reads. It is outside the pool, or already covered by a lease.
  enum class kind : std::uint8_t { partial, complete, overdraft };
  struct demand {
    std::size_t size = 0;    // what the connection holds or has announced; selects the size class
    std::size_t growth = 0;  // what the read allocates; 0 if that depends on what arrives
    std::size_t rest = 0;    // what the request allocates until it is complete; 0 if its size has not arrived
  };

  // `wake` is called on any thread when take_resumed() has work.
  memory_budget(memory_pool& pool, std::size_t shard_count, std::function<void()> wake);
  memory_budget(const memory_budget&) = delete;
  memory_budget& operator=(const memory_budget&) = delete;
  ~memory_budget();

  void take(kind of, std::size_t bytes) noexcept;
  void give_back(kind of, std::size_t bytes);
  // The limit is the node's, the other values are this shard's.
  memory_use use() const noexcept { return {used_, pool_.all.limit(), refused_}; }

  // While this holds, a connection must not read beyond the size of its next request without asking again.
  bool is_scarce() const noexcept { return pool_.all.used() >= pool_.all.limit() / 2; }
  // False: the connection waits until take_resumed() returns it.
  bool may_read(budget_hook& hook, const demand& wanted, time_point now);
  // Only requests that began to wait at `recent` or later use the bypass. Older ones would fill it with stalled peers.
  std::vector<budget_hook*> take_resumed(time_point recent);
  bool has_waiting() const noexcept { return waiting_ != 0; }
  // Whether a connection on any shard waits, or the pool is over its limit.
  bool is_under_pressure() const noexcept {
    return has_waiting() || pool_.all.has_waiters() || pool_.all.used() > pool_.all.limit();
  }

  void end_admission(budget_hook& hook) noexcept;
  void forget(budget_hook& hook);

 private:
  struct waiter {
    budget_hook* hook;
    time_point since;
    std::size_t bytes;  // from the pool
    std::size_t rest;
  };
  struct size_class {
    size_class(memory_pool& pool, std::size_t its_index, const std::function<void()>& wake);

    std::size_t index;
    std::list<waiter> queue;   // oldest first
    budget_waiter for_memory;  // on behalf of the front of the queue
    budget_waiter for_overdraft;
    budget_waiter for_completions;
    budget_waiter for_bypass;  // on behalf of `newest`
    budget_lease overdraft;
    budget_hook* overdrawn = nullptr;
    budget_hook* newest = nullptr;  // the candidate for the bypass
  };

  std::size_t headroom_of(std::size_t index) const noexcept { return pool_.all.limit() / 4 * index; }
  void enqueue(std::size_t index, const waiter& w);
  budget_hook* dequeue(size_class& c, std::list<waiter>::iterator at);
  budget_hook* grant_overdraft(size_class& c);
  budget_hook* grant_bypass(size_class& c, time_point recent);
  void leave_bypass(size_class& c);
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
