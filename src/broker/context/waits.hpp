// What a task (task.hpp) waits for on its own shard: a worker, a time, another part. entry/shard_calls.hpp has the
// waits for other shards, calls.hpp the waits for other nodes.
#pragma once

#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "shard_context.hpp"
#include "task.hpp"

namespace jackdaw::broker {

// Runs `work()` on a worker thread, and gives what it returns. `work` may use the task's variables, and nothing else of
// the shard but what is safe on any thread.
template <captures_by_reference Work>
[[nodiscard]] auto on_worker(shard_context& shard, work_class what, Work work) {
  using T = std::invoke_result_t<Work&>;
  return wait_for<T>([&shard, what, work](resumer<T> done) {
    if constexpr (std::is_void_v<T>) {
      shard.env.run_on_worker(what, work, std::move(done));
    } else {
      // The shard reads the value only after the worker's completion has come.
      auto& into = done.value();
      shard.env.run_on_worker(
          what, [work, &into] { into.emplace(work()); }, [done = std::move(done)]() mutable { done.with_value_set(); });
    }
  });
}

// Cancelling ends these waits at once.
task<> pause_until(shard_context& shard, time_point when);
task<> pause(shard_context& shard, duration time);
// Lets the shard do the other work that it has by now.
task<> next_turn(shard_context& shard);

// One wait that several causes may end: the first call counts. Copies share the wait. Unlike a resumer it doesn't keep
// the task's variables alive.
template <class T>
class first_of {
 public:
  explicit first_of(resumer<T> done) : state_(std::make_shared<state>()) {
    done.waiting().on_cancel([weak = std::weak_ptr(state_)] {
      if (const auto waiting = weak.lock()) static_cast<void>(waiting->end());
    });
    state_->done.emplace(std::move(done));
  }
  // The wait ends at `deadline` at the latest, with a T made of `values`.
  template <class... Values>
  void end_at(shard_context& shard, time_point deadline, Values... values) {
    state_->timers = &shard.timers;
    state_->timer = shard.timers.schedule(deadline, [self = *this, values...] { self(values...); });
  }
  template <class... Values>
  void operator()(Values&&... values) const {
    if (auto done = state_->end()) (*done)(std::forward<Values>(values)...);
  }
  bool has_ended() const noexcept { return !state_->done; }

 private:
  struct state {
    std::optional<resumer<T>> done;
    timer_queue* timers = nullptr;
    timer_queue::handle timer;

    std::optional<resumer<T>> end() {
      auto waiting = std::move(done);
      done.reset();
      if (waiting && timers != nullptr) timers->cancel(timer);
      return waiting;
    }
  };
  std::shared_ptr<state> state_;
};

// As wait_for(), but gives T{} at `deadline`: T is bool, or an optional. `begin(first_of<T>)` must leave nothing behind
// that refers to the task's variables.
template <class T, captures_by_reference Begin>
[[nodiscard]] auto wait_at_most(shard_context& shard, time_point deadline, Begin begin) {
  return wait_for<T>([&shard, deadline, begin](resumer<T> done) {
    first_of<T> first(std::move(done));
    first.end_at(shard, deadline);
    begin(std::move(first));
  });
}

// Waits for `work`, but no longer than `limit`. The work goes on after that, so it owns what it uses.
task<> wait_no_longer_than(shard_context& shard, duration limit, task<> work);

// Tasks that wait for a change of some state. They look at the state again when they go on.
class wait_list {
 public:
  task<> wait();
  // False: the deadline came first.
  task<bool> wait_until(shard_context& shard, time_point deadline);
  // The tasks go on inside this call, in the order in which they began to wait.
  void wake_all();
  bool empty() const noexcept { return waiting_.empty(); }

 private:
  void add(first_of<bool> waiter);
  std::vector<first_of<bool>> waiting_;
};

}  // namespace jackdaw::broker
