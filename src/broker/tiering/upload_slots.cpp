#include "upload_slots.hpp"

#include <algorithm>

#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

// Servers close a connection that is idle for too long. The remaining debt delays the next upload instead.
constexpr duration copy_pause_max = std::chrono::seconds(2);

// Every upload queues for an ordinary slot in request order, so none starves. One with a deadline also queues for a
// priority slot, and takes the first that is granted.
task<budget_lease> wait_for_upload_lease(shard_context& shard, upload_demand demand) {
  auto& pools = shard.pools();
  auto& remote_pools = tiering_pools_of(shard);
  wait_list granted;
  budget_waiter ordinary(remote_pools.remote_uploads, pools.waker(shard.id(), [&granted] { granted.wake_all(); }));
  budget_waiter urgent(remote_pools.remote_priority_uploads,
                       pools.waker(shard.id(), [&granted] { granted.wake_all(); }));
  auto priority = remote_pools.remote_copies.priority_of(demand, shard.now.steady);
  while (true) {
    if (auto lease = ordinary.acquire(1)) co_return lease;
    if (priority < tier::copy_quota::overdue && shard.now.steady >= demand.deadline) {
      urgent.cancel();
      priority = remote_pools.remote_copies.priority_of(demand, shard.now.steady);
    }
    if (priority != tier::copy_quota::backlog) {
      if (auto lease = urgent.acquire(1, priority * tiering_pools::upload_slots_per_priority)) co_return lease;
    }
    if (priority < tier::copy_quota::overdue) {
      co_await granted.wait_until(shard, demand.deadline);
    } else {
      co_await granted.wait();
    }
  }
}

}  // namespace

std::size_t upload_slot::priority(time_point now) const noexcept {
  return now < deadline_ ? priority_ : std::max(priority_, tier::copy_quota::overdue);
}

tier::upload_pacer upload_slot::pacer() {
  return [this](std::size_t bytes, time_point now) {
    settle(charged_bytes_ + static_cast<std::int64_t>(bytes), now);
    const auto wait = std::min(quota_->wait(priority(now), now), copy_pause_max);
    throttled_ += wait;
    return wait;
  };
}

void upload_slot::settle(std::int64_t uploaded_bytes, time_point now) {
  if (uploaded_bytes <= charged_bytes_) return;
  quota_->charge(priority(now), uploaded_bytes - charged_bytes_, now);
  charged_bytes_ = uploaded_bytes;
}

task<upload_slot> acquire_upload_slot(shard_context& shard, upload_demand demand,
                                      const std::atomic<bool>* is_cancelled) {
  auto& quota = tiering_pools_of(shard).remote_copies;
  const auto requested = shard.now.steady;
  upload_slot slot;
  slot.lease_ = co_await wait_for_upload_lease(shard, demand);
  const auto granted = shard.now.steady;
  slot.quota_ = &quota;
  slot.deadline_ = demand.deadline;
  // Waiting does not raise the priority, or a backlog would compete with shorter objectives near its deadline.
  slot.priority_ = std::max(quota.priority_of(demand, requested), quota.priority_of(demand, granted));
  // Running uploads keep the quota slightly in debt, so waiting for no debt at all would starve this one.
  while (!*is_cancelled) {
    if (quota.wait(slot.priority(shard.now.steady), shard.now.steady) < copy_pause_max / 2) break;
    co_await pause(shard, copy_pause_max / 2);
  }
  slot.throttled_ = shard.now.steady - granted;
  co_return slot;
}

}  // namespace jackdaw::broker
