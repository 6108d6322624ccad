// A node-wide pool of bytes or slots. The pool is thread-safe. Each lease, waiter and cache is used by one thread at a
// time and must not outlive its pool.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <utility>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/memory_use.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw {

class budget_lease;
class budget_waiter;

// `headroom` is the part of the limit that a request must leave free, so less headroom means higher priority. A request
// never overtakes a waiter of the same or higher priority. An unused pool grants any amount unless its limit is 0, so
// an oversized request makes progress.
class shared_budget {
 public:
  explicit shared_budget(std::size_t limit = SIZE_MAX) : limit_(limit) {}

  void set_limit(std::size_t limit);
  std::size_t limit() const noexcept { return limit_; }
  std::size_t used() const noexcept { return used_; }
  std::size_t available() const noexcept;
  bool has_waiters() const noexcept { return waiter_count_ != 0; }
  memory_use use() const noexcept { return {used_, limit_, rejected_}; }

  [[nodiscard]] bool try_acquire(std::size_t amount, std::size_t headroom = 0);
  // May exceed the limit: for resources that are already in use.
  void force(std::size_t amount) noexcept { used_ += amount; }
  void release(std::size_t amount);

  // These return an empty lease on failure.
  [[nodiscard]] budget_lease try_lease(std::size_t amount, std::size_t headroom = 0);
  [[nodiscard]] budget_lease lease_up_to(std::size_t amount);
  [[nodiscard]] budget_lease force_lease(std::size_t amount) noexcept;

  // Takes back uncollected grants, which a stalled thread would keep. Their waiters queue again on their next call.
  void revoke_grants();

 private:
  friend class budget_waiter;
  friend class budget_cache;
  struct queues {
    std::map<std::size_t, std::list<budget_waiter*>> by_headroom;  // none is empty
    std::list<budget_waiter*> granted;
  };

  bool acquire_in_turn(std::size_t amount, std::size_t headroom);
  bool acquire_if_fits(std::size_t amount, std::size_t headroom) noexcept;
  void grant(queues& waiting);

  std::atomic<std::size_t> limit_;
  std::atomic<std::size_t> used_ = 0;
  std::atomic<std::size_t> waiter_count_ = 0;
  std::atomic<std::uint64_t> rejected_ = 0;
  guarded<queues> waiting_;
};

// Releases its amount when it is destroyed, on any thread.
class budget_lease {
 public:
  budget_lease() noexcept = default;
  // Adopts an amount that was already acquired.
  budget_lease(shared_budget& pool, std::size_t amount) noexcept : pool_(&pool), amount_(amount) {}
  budget_lease(budget_lease&& other) noexcept
      : pool_(std::exchange(other.pool_, nullptr)), amount_(std::exchange(other.amount_, 0)) {}
  budget_lease& operator=(budget_lease&& other) noexcept;
  ~budget_lease() { reset(); }

  explicit operator bool() const noexcept { return pool_ != nullptr; }
  std::size_t amount() const noexcept { return amount_; }
  // Growth is forced. The lease must not be empty.
  void resize(std::size_t amount);
  void reset() noexcept {
    if (pool_ != nullptr) std::exchange(pool_, nullptr)->release(std::exchange(amount_, 0));
  }

 private:
  shared_budget* pool_ = nullptr;
  std::size_t amount_ = 0;
};

// A place in a pool's queue.
class budget_waiter {
 public:
  // `wake` runs on any thread under the pool's lock, so it must only post a message to the waiter's thread. It is never
  // called after cancel() or the destructor has returned.
  budget_waiter(shared_budget& pool, unique_function<void()> wake) : pool_(pool), wake_(std::move(wake)) {}
  budget_waiter(const budget_waiter&) = delete;
  budget_waiter& operator=(const budget_waiter&) = delete;
  ~budget_waiter() { cancel(); }

  // Returns the lease, or joins the queue and returns an empty one. Further calls keep the place and the original
  // request. After `wake`, the amount is reserved until the next call collects it or cancel() releases it.
  [[nodiscard]] budget_lease acquire(std::size_t amount, std::size_t headroom = 0);
  void cancel() noexcept;

 private:
  friend class shared_budget;
  enum class stage : std::uint8_t { idle, queued, granted };

  shared_budget& pool_;
  unique_function<void()> wake_;
  std::size_t amount_ = 0;
  std::size_t headroom_ = 0;
  bool is_waiting_ = false;
  stage stage_ = stage::idle;  // under the pool's lock
  std::list<budget_waiter*>::iterator place_;
};

// One shard's access to a pool on a hot path. It borrows in chunks, so most calls write no shared memory. It holds at
// most two spare chunks, which the pool counts as used.
class budget_cache {
 public:
  budget_cache(shared_budget& pool, std::size_t chunk) noexcept : pool_(pool), chunk_(chunk) {}
  budget_cache(const budget_cache&) = delete;
  budget_cache& operator=(const budget_cache&) = delete;
  ~budget_cache() { flush(); }

  [[nodiscard]] bool try_acquire(std::size_t amount, std::size_t headroom = 0);
  void force(std::size_t amount) noexcept;
  void release(std::size_t amount);
  // Returns the spare amount to the pool.
  void flush() { pool_.release(std::exchange(spare_, 0)); }

 private:
  shared_budget& pool_;
  std::size_t chunk_;
  std::size_t spare_ = 0;
};

}  // namespace jackdaw
