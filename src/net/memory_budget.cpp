#include "memory_budget.hpp"

#include <algorithm>
#include <iterator>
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
      for_completions(pool.complete, [&wake] { wake(); }),
      for_bypass(pool.bypasses[its_index].bytes, [&wake] { wake(); }) {}

memory_budget::memory_budget(memory_pool& pool, std::size_t shard_count, std::function<void()> wake)
    : pool_(pool),
      wake_(std::move(wake)),
      all_(pool.all, chunk_of(pool, shard_count)),
      complete_(pool.complete, chunk_of(pool, shard_count)) {}

memory_budget::~memory_budget() {
  for (auto& c : classes_) leave_bypass(c);
}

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

bool memory_budget::may_read(budget_hook& hook, const demand& wanted, time_point now) {
  if (hook.is_waiting) return false;
  if (hook.reserved || hook.is_admitted() || wanted.rest == 0) return true;
  // The common case writes no shared memory.
  const bool is_plentiful = !is_scarce();
  if (is_plentiful && wanted.growth <= small_request_bytes) return true;
  const auto index = size_class_of(wanted.size);
  const auto step = std::max(wanted.growth, small_request_bytes);
  // A larger request has to send a part of what it announces before it gets more.
  const auto bytes = wanted.rest <= usual_request_bytes ? wanted.rest : step;
  auto& lease = !is_plentiful && bytes == wanted.rest ? hook.prepaid : hook.reserved;
  lease = pool_.all.try_lease(is_plentiful ? step : bytes, headroom_of(index));
  if (lease) return true;
  if (!hook.waiting_since) hook.waiting_since = now;
  enqueue(index, {&hook, *hook.waiting_since, bytes, wanted.rest});
  return false;
}

void memory_budget::enqueue(std::size_t index, const waiter& w) {
  while (classes_.size() < size_classes) classes_.emplace_back(pool_, classes_.size(), wake_);
  auto& c = *std::ranges::find(classes_, index, &size_class::index);
  const auto is_older = [&w](const waiter& other) { return other.since <= w.since; };
  const auto place = std::find_if(c.queue.rbegin(), c.queue.rend(), is_older).base();
  if (place == c.queue.begin()) c.for_memory.cancel();
  c.queue.insert(place, w);
  w.hook->is_waiting = true;
  ++waiting_;
  ++refused_;
}

std::vector<budget_hook*> memory_budget::take_resumed(time_point recent) {
  std::vector<budget_hook*> resumed;
  if (!has_waiting()) return resumed;
  for (auto& c : classes_) {
    if (auto* hook = grant_overdraft(c)) resumed.push_back(hook);
    while (!c.queue.empty()) {
      const auto& first = c.queue.front();
      auto& lease = first.bytes == first.rest ? first.hook->prepaid : first.hook->reserved;
      lease = c.for_memory.acquire(first.bytes, headroom_of(c.index));
      if (!lease) break;
      resumed.push_back(dequeue(c, c.queue.begin()));
    }
    while (auto* hook = grant_bypass(c, recent)) resumed.push_back(hook);
  }
  return resumed;
}

budget_hook* memory_budget::grant_bypass(size_class& c, time_point recent) {
  const auto limit = pool_.all.limit();
  // Complete requests release their memory by themselves, so they are ordinary backpressure.
  const bool is_open = pool_.complete.used() < limit / 4 && pool_.all.used() < limit + limit / 4;
  // An unused bypass grants any amount, which would double the memory for the very largest requests.
  const auto at = std::find_if(c.queue.rbegin(), c.queue.rend(),
                               [&](const waiter& w) { return w.since < recent || w.rest <= limit / 2; });
  if (!is_open || at == c.queue.rend() || at->since < recent) {
    leave_bypass(c);
    return nullptr;
  }
  const bool has_turn = pool_.bypasses[c.index].newest.update(wake_, at->since);
  if (std::exchange(c.newest, at->hook) != at->hook || !has_turn) c.for_bypass.cancel();
  if (!has_turn) return nullptr;
  at->hook->prepaid = c.for_bypass.acquire(at->rest);
  if (!at->hook->prepaid) return nullptr;
  return dequeue(c, std::prev(at.base()));
}

void memory_budget::leave_bypass(size_class& c) {
  if (std::exchange(c.newest, nullptr) == nullptr) return;
  c.for_bypass.cancel();
  pool_.bypasses[c.index].newest.update(wake_, std::nullopt);
}

budget_hook* memory_budget::grant_overdraft(size_class& c) {
  if (c.overdrawn != nullptr || c.queue.empty()) return nullptr;
  if (!c.overdraft) c.overdraft = c.for_overdraft.acquire(1);
  // The two larger classes have the same priority here, so that neither starves the other.
  if (!c.overdraft || !c.for_completions.acquire(1, c.index == 0 ? 0 : pool_.all.limit() / 8)) return nullptr;
  c.overdrawn = c.queue.front().hook;
  c.overdrawn->has_overdraft = true;
  return dequeue(c, c.queue.begin());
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
  if (hook == c.newest) c.for_bypass.cancel();
  if (c.queue.empty()) leave_bypass(c);
  hook->is_waiting = false;
  --waiting_;
  if (c.overdrawn == nullptr && c.queue.empty()) cancel_overdraft(c);
  return hook;
}

void memory_budget::end_admission(budget_hook& hook) noexcept {
  hook.prepaid.reset();
  if (std::exchange(hook.has_overdraft, false))
    cancel_overdraft(*std::ranges::find(classes_, &hook, &size_class::overdrawn));
}

void memory_budget::forget(budget_hook& hook) {
  end_admission(hook);
  hook.reserved.reset();
  if (!hook.is_waiting) return;
  for (auto& c : classes_) {
    if (const auto at = std::ranges::find(c.queue, &hook, &waiter::hook); at != c.queue.end()) dequeue(c, at);
  }
}

}  // namespace jackdaw::net
