#include "jackdaw/link/fetch_lag.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::link {

void fetch_lag::source_ends_at(offset end, time_point now) {
  if (is_caught_up() && now - confirmed_at_ < idle_fetch_time) complete_at_ = now;
  if (std::exchange(source_end_, end) != end) moved_at_ = now;
  confirm(now);
}

void fetch_lag::confirm(time_point at) {
  confirmed_at_ = std::max(confirmed_at_, at);
  advance();
}

void fetch_lag::mirror_ends_at(offset end) {
  mirror_end_ = end;
  advance();
}

void fetch_lag::advance() {
  has_caught_up_ = has_caught_up_ || is_caught_up() || (goal_ && mirror_end_ >= goal_->end);
  is_exact_ = is_exact_ || mirror_end_ == offset{0} || has_caught_up_;
  if (goal_ && mirror_end_ >= goal_->end) complete_at_ = std::max(complete_at_, std::exchange(goal_, {})->at);
  if (is_caught_up()) {
    complete_at_ = std::max(complete_at_, confirmed_at_);
    goal_.reset();
  } else if (!goal_ && source_end_ != no_offset) {
    goal_ = sample{source_end_, confirmed_at_};
  }
}

duration fetch_lag::lag(time_point now) const noexcept {
  const duration behind = std::max(now - complete_at_, duration::zero());
  return is_caught_up() && behind < idle_fetch_time ? duration::zero() : behind;
}

}  // namespace jackdaw::link
