// Sequences that wait, written as coroutines. A task stays on the shard that began it, and is resumed by a callback: of
// the environment, a timer, or another part of the shard. docs/development/threads.md has the rules, which tests/tidy
// checks.
#pragma once

#include <coroutine>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::broker {

class task_scope;

// A spawned task with the tasks that it awaits. The callback that is to resume the fiber owns it: if that callback is
// destroyed without a call, so are the coroutines' frames.
class fiber {
 public:
  // Called by a running coroutine: `frame` runs once that coroutine is suspended. So the stack never grows.
  void switch_to(std::coroutine_handle<> frame) noexcept { next_ = frame; }
  // Ends a wait: `frame` goes on. Null: the wait will never end.
  void resume(std::coroutine_handle<> frame);
  // `end_wait` is called if the fiber is cancelled during this wait, and has the wait's callback destroyed. It may come
  // when the frames are gone, so it refers to none of them.
  void on_cancel(unique_function<void()> end_wait) { on_cancel_ = std::move(end_wait); }
  bool is_cancelled() const noexcept { return is_cancelled_; }

 private:
  friend class task_scope;
  ~fiber() = default;
  void run();
  void end();

  task_scope* scope_ = nullptr;  // null once the scope is gone
  fiber* earlier_ = nullptr;     // in the scope's list
  fiber* later_ = nullptr;
  std::coroutine_handle<> outermost_;
  std::coroutine_handle<> next_;
  unique_function<void()> on_cancel_;
  unique_function<void(bool)> ended_;
  bool is_running_ = false;
  bool is_cancelled_ = false;
  bool is_abandoned_ = false;
};

// Holds the value that a wait gives.
template <class T>
struct wait_value {
  std::optional<T> value;
  void return_value(T given) { value.emplace(std::move(given)); }
  T release() { return std::move(*value); }
};
template <>
struct wait_value<void> {
  std::monostate value;
  void return_void() noexcept {}
  void release() noexcept {}
};

// A coroutine that gives a T. It begins when it is awaited or spawned, once.
template <class T = void>
class [[nodiscard]] task {
 public:
  using value_type = T;
  struct promise_type : wait_value<T> {
    fiber* runs_in = nullptr;
    std::coroutine_handle<> caller;

    task get_return_object() noexcept { return task(std::coroutine_handle<promise_type>::from_promise(*this)); }
    std::suspend_always initial_suspend() noexcept { return {}; }
    std::suspend_always final_suspend() noexcept {
      runs_in->switch_to(caller);
      return {};
    }
    // As of a callback, an exception reaches the code that resumed the task.
    void unhandled_exception() { throw; }
  };

  task(task&& other) noexcept : frame_(std::exchange(other.frame_, nullptr)) {}
  task& operator=(task&&) = delete;
  ~task() {
    if (frame_) frame_.destroy();
  }

  bool await_ready() const noexcept { return false; }
  template <class Promise>
  void await_suspend(std::coroutine_handle<Promise> caller) noexcept {
    frame_.promise().runs_in = caller.promise().runs_in;
    frame_.promise().caller = caller;
    frame_.promise().runs_in->switch_to(frame_);
  }
  T await_resume() { return frame_.promise().release(); }

 private:
  friend class task_scope;
  explicit task(std::coroutine_handle<promise_type> frame) noexcept : frame_(frame) {}
  std::coroutine_handle<promise_type> frame_;
};

// The callback that ends one wait, with a T. Called at most once, on the task's shard, at once or later. Until it is
// called or destroyed the task's variables live, also in a cancelled task: the resumer's holder may use them.
template <class T = void>
class resumer {
 public:
  resumer(fiber& waiting, std::coroutine_handle<> frame, wait_value<T>& into) noexcept
      : fiber_(&waiting), frame_(frame), into_(&into) {}
  resumer(resumer&& other) noexcept
      : fiber_(std::exchange(other.fiber_, nullptr)), frame_(other.frame_), into_(other.into_) {}
  resumer& operator=(resumer&&) = delete;
  ~resumer() {
    if (fiber_ != nullptr) fiber_->resume(nullptr);
  }

  // The T is made of `values`; without a T they are ignored.
  template <class... Values>
  void operator()([[maybe_unused]] Values&&... values) {
    JD_ASSERT(fiber_ != nullptr, "a wait ends twice");
    if constexpr (!std::is_void_v<T>) into_->value.emplace(std::forward<Values>(values)...);
    with_value_set();
  }
  // For a value that another thread makes: it sets value(), and the task's shard calls with_value_set() afterwards.
  auto& value() const noexcept { return into_->value; }
  void with_value_set() { std::exchange(fiber_, nullptr)->resume(frame_); }
  // The task to which the wait belongs, until the wait ends.
  fiber& waiting() const noexcept { return *fiber_; }

 private:
  fiber* fiber_;
  std::coroutine_handle<> frame_;
  wait_value<T>* into_;
};

// A wait copies its callable. The task's variables outlive the wait, so the callable need not own anything.
template <class F>
concept captures_by_reference = std::is_trivially_copyable_v<F>;

template <class T, class Begin>
class callback_awaiter {
 public:
  explicit callback_awaiter(Begin begin) : begin_(begin) {}
  bool await_ready() const noexcept { return false; }
  template <class Promise>
  void await_suspend(std::coroutine_handle<Promise> frame) {
    resumer<T> done(*frame.promise().runs_in, frame, given_);
    if (!done.waiting().is_cancelled()) begin_(std::move(done));
  }
  T await_resume() { return given_.release(); }

 private:
  Begin begin_;
  wait_value<T> given_;
};

// `co_await wait_for<T>([&](resumer<T> done) { ... })` waits for any operation that takes a callback. T owns its data:
// a view that the callback is given may be gone before the task goes on.
template <class T = void, captures_by_reference Begin>
[[nodiscard]] callback_awaiter<T, Begin> wait_for(Begin begin) {
  return callback_awaiter<T, Begin>(begin);
}

// Owns tasks of one shard. A cancelled task never goes on; its variables are destroyed when its wait has ended, which
// may be after the scope's owner is gone: their destructors must not use that owner.
class task_scope {
 public:
  task_scope() = default;
  // Cancelling or closing `parent`, which outlives this scope, applies to this scope too.
  explicit task_scope(task_scope& parent);
  task_scope(const task_scope&) = delete;
  task_scope& operator=(const task_scope&) = delete;
  // Cancels.
  ~task_scope();

  // Runs `work` up to its first wait. `ended` is called when its variables are gone, unless it was cancelled; with
  // false if a callback that it waited for was destroyed without a call.
  void spawn(task<> work, unique_function<void(bool has_finished)> ended = nullptr);
  // Cancels the tasks that there are now. A task may cancel its own scope: it runs on to its next co_await.
  void cancel();
  // Cancels permanently: a task that is spawned later is destroyed without running, and timers (timer.hpp) do not run.
  void close();
  bool is_closed() const noexcept { return is_closed_ || (parent_ != nullptr && parent_->is_closed()); }
  // No task is left, not even a cancelled one that a worker still works for.
  bool is_idle() const noexcept { return first_ == nullptr; }
  // Waits for is_idle(). The waiting task belongs to another scope, and goes on inside the call that ends the last
  // task.
  task<> idle();

 private:
  friend class fiber;
  void mark_cancelled(std::vector<unique_function<void()>>& wait_ends);
  void remove(fiber& ended) noexcept;

  task_scope* parent_ = nullptr;
  std::vector<task_scope*> children_;
  fiber* first_ = nullptr;
  fiber* last_ = nullptr;
  std::vector<resumer<>> waiting_for_idle_;
  bool is_closed_ = false;
};

// Runs the parts side by side, begun in their order. They may point to the caller's variables, and are cancelled with
// the caller.
task<> when_all(std::vector<task<>> parts);

// Awaits `work`, and keeps its value: for parts of when_all() that give one.
template <class T>
task<> store_into(T* place, task<T> work) {
  *place = co_await work;
}

// Awaits `work`, and calls `done` with its value: for callers that aren't coroutines.
template <class T, class Done>
task<> then_call(task<T> work, Done done) {
  if constexpr (std::is_void_v<T>) {
    co_await work;
    done();
  } else {
    auto value = co_await work;
    done(std::move(value));
  }
}

}  // namespace jackdaw::broker
