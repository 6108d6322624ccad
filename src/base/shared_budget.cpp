#include "jackdaw/base/shared_budget.hpp"

#include <algorithm>

namespace jackdaw {

void shared_budget::set_limit(std::size_t limit) {
  limit_ = limit;
  if (has_waiters()) grant(*waiting_.lock());
}

std::size_t shared_budget::available() const noexcept {
  const auto all = limit();
  return all - std::min(all, used());
}

bool shared_budget::acquire_if_fits(std::size_t amount, std::size_t headroom) noexcept {
  const auto all = limit();
  const auto ceiling = all - std::min(all, headroom);
  for (auto before = used();;) {
    const bool fits = before <= ceiling && amount <= ceiling - before;
    if (!fits && (before != 0 || all == 0)) return false;
    if (used_.compare_exchange_weak(before, before + amount)) return true;
  }
}

bool shared_budget::acquire_in_turn(std::size_t amount, std::size_t headroom) {
  if (!has_waiters()) return acquire_if_fits(amount, headroom);
  const auto waiting = waiting_.lock();
  const auto& queued = waiting->by_headroom;
  return (queued.empty() || headroom < queued.begin()->first) && acquire_if_fits(amount, headroom);
}

bool shared_budget::try_acquire(std::size_t amount, std::size_t headroom) {
  if (acquire_in_turn(amount, headroom)) return true;
  ++rejected_;
  return false;
}

// No wake-up is lost: this writes used_ and then reads waiter_count_, a new waiter does the reverse, and all four
// operations are sequentially consistent.
void shared_budget::release(std::size_t amount) {
  if (amount == 0) return;
  const auto before = used_.fetch_sub(amount);
  JD_ASSERT(before >= amount, before, amount);
  if (has_waiters()) grant(*waiting_.lock());
}

void shared_budget::grant(queues& waiting) {
  auto& queued = waiting.by_headroom;
  while (!queued.empty()) {
    auto& queue = queued.begin()->second;
    auto& first = *queue.front();
    if (!acquire_if_fits(first.amount_, first.headroom_)) return;
    waiting.granted.splice(waiting.granted.end(), queue, queue.begin());
    if (queue.empty()) queued.erase(queued.begin());
    --waiter_count_;
    first.stage_ = budget_waiter::stage::granted;
    first.wake_();
  }
}

void shared_budget::revoke_grants() {
  const auto waiting = waiting_.lock();
  for (auto* waiter : std::exchange(waiting->granted, {})) {
    used_ -= waiter->amount_;
    waiter->stage_ = budget_waiter::stage::idle;
  }
  grant(*waiting);
}

budget_lease shared_budget::try_lease(std::size_t amount, std::size_t headroom) {
  return try_acquire(amount, headroom) ? budget_lease(*this, amount) : budget_lease();
}

budget_lease shared_budget::lease_up_to(std::size_t amount) {
  while (!has_waiters()) {
    const auto part = std::min(amount, available());
    if (part == 0) break;
    if (acquire_if_fits(part, 0)) return {*this, part};
  }
  ++rejected_;
  return {};
}

budget_lease shared_budget::force_lease(std::size_t amount) noexcept {
  force(amount);
  return {*this, amount};
}

budget_lease& budget_lease::operator=(budget_lease&& other) noexcept {
  if (this == &other) return *this;
  reset();
  pool_ = std::exchange(other.pool_, nullptr);
  amount_ = std::exchange(other.amount_, 0);
  return *this;
}

void budget_lease::resize(std::size_t amount) {
  JD_ASSERT(pool_ != nullptr, amount);
  const auto before = std::exchange(amount_, amount);
  if (amount > before) return pool_->force(amount - before);
  pool_->release(before - amount);
}

budget_lease budget_waiter::acquire(std::size_t amount, std::size_t headroom) {
  if (!is_waiting_ && pool_.try_acquire(amount, headroom)) return {pool_, amount};
  const auto waiting = pool_.waiting_.lock();
  if (stage_ == stage::granted) {
    waiting->granted.erase(place_);
    stage_ = stage::idle;
    is_waiting_ = false;
    return {pool_, amount_};
  }
  if (stage_ == stage::queued) return {};
  amount_ = amount;
  headroom_ = headroom;
  auto& queue = waiting->by_headroom[headroom];
  place_ = queue.insert(queue.end(), this);
  is_waiting_ = true;
  stage_ = stage::queued;
  ++pool_.waiter_count_;
  pool_.grant(*waiting);  // another thread may have released since try_acquire
  return {};
}

void budget_waiter::cancel() noexcept {
  if (!std::exchange(is_waiting_, false)) return;
  const auto waiting = pool_.waiting_.lock();
  const auto before = std::exchange(stage_, stage::idle);
  if (before == stage::granted) {
    waiting->granted.erase(place_);
    pool_.used_ -= amount_;
  } else if (before == stage::queued) {
    const auto queue = waiting->by_headroom.find(headroom_);
    queue->second.erase(place_);
    if (queue->second.empty()) waiting->by_headroom.erase(queue);
    --pool_.waiter_count_;
  }
  pool_.grant(*waiting);
}

bool budget_cache::try_acquire(std::size_t amount, std::size_t headroom) {
  if (amount <= spare_) {
    spare_ -= amount;
    return true;
  }
  if (pool_.acquire_in_turn(amount - spare_ + chunk_, headroom)) {
    spare_ = chunk_;
    return true;
  }
  flush();
  return pool_.try_acquire(amount, headroom);
}

void budget_cache::force(std::size_t amount) noexcept {
  if (amount > spare_) {
    pool_.force(amount - spare_ + chunk_);
    spare_ = amount + chunk_;
  }
  spare_ -= amount;
}

void budget_cache::release(std::size_t amount) {
  spare_ += amount;
  if (pool_.has_waiters()) return flush();
  if (spare_ > 2 * chunk_) pool_.release(std::exchange(spare_, chunk_) - chunk_);
}

}  // namespace jackdaw
