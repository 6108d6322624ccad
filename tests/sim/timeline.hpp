// The simulated world's time: what is to happen, and when. Nothing else makes time pass.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::sim {

// What is due at the same time happens in the order in which it was asked for.
class timeline {
 public:
  using task = unique_function<void()>;

  duration now() const noexcept { return now_; }
  std::uint64_t steps() const noexcept { return steps_; }
  void at(duration when, task t);
  void after(duration wait, task t) { at(now_ + wait, std::move(t)); }
  // Lets the next thing happen, if it is due by `until`. False: nothing is, and it is `until` now.
  bool step(duration until);
  // For checks that must see every state. There is one observer; an empty one removes it.
  void observe_steps(task observer) { observer_ = std::move(observer); }

 private:
  struct event {
    duration when;
    std::uint64_t number;
    task what;
  };
  static bool is_later(const event& a, const event& b) noexcept {
    return a.when != b.when ? a.when > b.when : a.number > b.number;
  }

  std::vector<event> heap_;
  task observer_;
  duration now_{};
  std::uint64_t last_number_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace jackdaw::sim
