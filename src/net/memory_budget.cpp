#include "memory_budget.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/large_allocations.hpp"

namespace jackdaw::net {
namespace {

constexpr std::size_t small_request_bytes = 16 * 1024;
constexpr std::size_t usual_request_bytes = 2 * 1024 * 1024;
// So many small requests leave as much in the allocator as large ones do.
constexpr std::size_t burst_bytes = 1024 * 1024;

std::size_t size_class_of(std::size_t bytes) noexcept {
  if (bytes <= small_request_bytes) return 0;
  return bytes <= usual_request_bytes ? 1 : 2;
}

// Idle shards keep at most a sixteenth of the pool.
std::size_t chunk_of(const memory_pool& pool, std::size_t shard_count) noexcept {
  return std::min<std::size_t>(pool.all.limit() / 32 / shard_count, 256 * 1024);
}

}  // namespace

memory_budget::size_class::size_class(memory_pool& pool, std::size_t its_index, const std::function<void()>& wake)
    : index(its_index),
      for_memory(pool.all, [&wake] { wake(); }),
      for_overdraft(pool.overdrafts[its_index], [&wake] { wake(); }),
      for_completions(pool.complete, [&wake] { wake(); }) {}

memory_budget::memory_budget(memory_pool& pool, std::size_t shard_count, std::function<void()> wake)
    : pool_(pool),
      wake_(std::move(wake)),
      all_(pool.all, chunk_of(pool, shard_count)),
      complete_(pool.complete, chunk_of(pool, shard_count)) {}

void memory_budget::take(kind of, std::size_t bytes) noexcept {
  used_ += bytes;
  if (of != kind::overdraft) all_.force(bytes);
  if (of == kind::complete) complete_.force(bytes);
}

void memory_budget::give_back(kind of, std::size_t bytes) {
  if (bytes == 0) return;
  if (used_ > burst_bytes) note_large_allocation();
  used_ -= bytes;
  if (of != kind::overdraft) all_.release(bytes);
  if (of == kind::complete) complete_.release(bytes);
}

bool memory_budget::may_read(budget_hook& hook, const demand& wanted) {
  if (hook.is_waiting) return false;
  if (hook.reserved || hook.has_overdraft) return true;
  // The common case writes no shared memory.
  if (wanted.growth <= small_request_bytes && pool_.all.used() < pool_.all.limit() / 2) return true;
  const auto index = size_class_of(wanted.size);
  const auto bytes = std::max(wanted.growth, small_request_bytes);
  hook.reserved = pool_.all.try_lease(bytes, headroom_of(index));
  if (hook.reserved) return true;
  while (classes_.size() < size_classes) classes_.emplace_back(pool_, classes_.size(), wake_);
  std::ranges::find(classes_, index, &size_class::index)->queue.push_back({&hook, bytes, wanted.is_inside_frame});
  hook.is_waiting = true;
  ++waiting_;
  ++refused_;
  return false;
}

std::vector<budget_hook*> memory_budget::take_resumed() {
  std::vector<budget_hook*> resumed;
  if (!has_waiting()) return resumed;
  for (auto& c : classes_) {
    if (auto* hook = grant_overdraft(c)) resumed.push_back(hook);
    while (!c.queue.empty()) {
      const auto& first = c.queue.front();
      first.hook->reserved = c.for_memory.acquire(first.bytes, headroom_of(c.index));
      if (!first.hook->reserved) break;
      resumed.push_back(dequeue(c, c.queue.begin()));
    }
  }
  return resumed;
}

budget_hook* memory_budget::grant_overdraft(size_class& c) {
  if (c.overdrawn != nullptr) return nullptr;
  const auto at = std::ranges::find_if(c.queue, &waiter::is_inside_frame);
  if (at == c.queue.end()) return nullptr;
  if (!c.overdraft) c.overdraft = c.for_overdraft.acquire(1);
  // The two larger classes have the same priority here, so that neither starves the other.
  if (!c.overdraft || !c.for_completions.acquire(1, c.index == 0 ? 0 : pool_.all.limit() / 8)) return nullptr;
  c.overdrawn = at->hook;
  c.overdrawn->has_overdraft = true;
  return dequeue(c, at);
}

void memory_budget::cancel_overdraft(size_class& c) noexcept {
  c.for_overdraft.cancel();
  c.for_completions.cancel();
  c.overdraft.reset();
  c.overdrawn = nullptr;
}

budget_hook* memory_budget::dequeue(size_class& c, std::list<waiter>::iterator at) {
  auto* hook = at->hook;
  if (at == c.queue.begin()) c.for_memory.cancel();
  c.queue.erase(at);
  hook->is_waiting = false;
  --waiting_;
  if (c.overdrawn == nullptr && std::ranges::none_of(c.queue, &waiter::is_inside_frame)) cancel_overdraft(c);
  return hook;
}

void memory_budget::end_overdraft(budget_hook& hook) noexcept {
  if (std::exchange(hook.has_overdraft, false))
    cancel_overdraft(*std::ranges::find(classes_, &hook, &size_class::overdrawn));
}

void memory_budget::forget(budget_hook& hook) {
  end_overdraft(hook);
  hook.reserved.reset();
  if (!hook.is_waiting) return;
  for (auto& c : classes_) {
    if (const auto at = std::ranges::find(c.queue, &hook, &waiter::hook); at != c.queue.end()) dequeue(c, at);
  }
}

}  // namespace jackdaw::net
