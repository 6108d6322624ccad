#include "waits.hpp"

namespace jackdaw::broker {

task<> pause_until(shard_context& shard, time_point when) {
  co_await wait_for([&](resumer<> done) {
    auto& waiting = done.waiting();
    const auto timer = shard.timers.schedule(when, std::move(done));
    waiting.on_cancel([&timers = shard.timers, timer] { timers.cancel(timer); });
  });
}

task<> pause(shard_context& shard, duration time) { return pause_until(shard, shard.now.steady + time); }

task<> next_turn(shard_context& shard) {
  co_await wait_for([&](resumer<> done) { shard.env.post(shard.id(), std::move(done)); });
}

task<> wait_no_longer_than(shard_context& shard, duration limit, task<> work) {
  co_await wait_at_most<bool>(shard, shard.now.steady + limit, [&](first_of<bool> done) {
    shard.tasks.spawn(then_call(std::move(work), std::move(done)));
  });
}

task<> wait_list::wait() {
  co_await wait_for<bool>([&](resumer<bool> done) { add(first_of<bool>(std::move(done))); });
}

task<bool> wait_list::wait_until(shard_context& shard, time_point deadline) {
  co_return co_await wait_at_most<bool>(shard, deadline, [&](first_of<bool> waiter) { add(std::move(waiter)); });
}

// Waits that have timed out go before the list grows, so that its size follows the number of open ones.
void wait_list::add(first_of<bool> waiter) {
  if (waiting_.size() == waiting_.capacity()) {
    std::erase_if(waiting_, [](const auto& w) { return w.has_ended(); });
    waiting_.reserve(2 * waiting_.size());
  }
  waiting_.push_back(std::move(waiter));
}

void wait_list::wake_all() {
  for (const auto& waiter : std::exchange(waiting_, {})) waiter(true);
}

}  // namespace jackdaw::broker
