#include "journal_queue.hpp"

#include <algorithm>

namespace jackdaw::broker {

bool journal_queue::submit(std::shared_ptr<journal_submission> submission, time_point now) {
  const auto shared = shared_.lock();
  if (shared->waiting.empty()) shared->first_arrival = now;
  shared->last_arrival = now;
  shared->waiting.push_back(std::move(submission));
  return !std::exchange(shared->is_writing, true);
}

// Empty if the writing has ended.
journal_queue::submissions journal_queue::next_round() {
  auto now = wait_until_ ? wait_until_(time_point{}) : time_point{};
  const auto start = wait_until_ ? delay_.next_start(now) : std::nullopt;
  if (start) now = wait_until_(*start);
  const auto shared = shared_.lock();
  shared->is_writing = !shared->waiting.empty();
  if (shared->is_writing) delay_.start(now, start.has_value(), shared->last_arrival - shared->first_arrival);
  return std::exchange(shared->waiting, {});
}

std::vector<journal_waker> journal_queue::write(const submissions& round) {
  std::vector<log::journal_range*> ranges;
  for (const auto& one : round) {
    for (auto& range : one->ranges) ranges.push_back(&range);
  }
  round.front()->outcome = journal_->write(ranges);
  const auto position = journal_->current().position;
  std::vector<journal_waker> woken;
  if (std::exchange(position_, position) != position) woken = shared_.lock()->subscribers;
  for (const auto& one : round) {
    if (std::ranges::find(woken, one->wake) == woken.end()) woken.push_back(one->wake);
    one->is_done.store(true, std::memory_order_release);
  }
  return woken;
}

void journal_queue::write_rounds(const journal_waker& caller) {
  for (auto round = next_round(); !round.empty(); round = next_round()) {
    const auto woken = write(round);
    // Staying for a delay costs less than waking a worker again.
    const bool stays = wait_until_ && delay_.next_start(wait_until_(time_point{}));
    const bool is_last = !stays && [this] {
      const auto shared = shared_.lock();
      shared->is_writing = !shared->waiting.empty();
      return !shared->is_writing;
    }();
    for (const auto& wake : woken) {
      if (!is_last || wake != caller) (*wake)();
    }
    if (is_last) return;
  }
}

bool journal_queue::begin_growth(time_point now) {
  const auto shared = shared_.lock();
  if (shared->is_growing || now < shared->grows_again_at) return false;
  shared->grows_again_at = now + std::chrono::seconds(10);
  return shared->is_growing = true;
}

result<void> journal_queue::grow() {
  auto added = journal_->add_file();
  const auto shared = shared_.lock();
  shared->is_growing = false;
  if (added) shared->grows_again_at = time_point::min();
  return added;
}

}  // namespace jackdaw::broker
