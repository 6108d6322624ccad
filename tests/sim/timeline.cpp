#include "timeline.hpp"

#include <algorithm>

namespace jackdaw::sim {

void timeline::at(duration when, task t) {
  heap_.push_back({std::max(when, now_), ++last_number_, std::move(t)});
  std::push_heap(heap_.begin(), heap_.end(), is_later);
}

bool timeline::step(duration until) {
  if (heap_.empty() || heap_.front().when > until) {
    now_ = std::max(now_, until);
    return false;
  }
  std::pop_heap(heap_.begin(), heap_.end(), is_later);
  event next = std::move(heap_.back());
  heap_.pop_back();
  now_ = next.when;
  ++steps_;
  next.what();
  if (observer_) observer_();
  return true;
}

}  // namespace jackdaw::sim
