#include "commit_timeouts.hpp"

#include <algorithm>
#include <chrono>

namespace jackdaw::broker {

void commit_timeouts::start(std::uint64_t number, request& r) {
  auto& timeout = r.timeout();
  timeout.owner = &r;
  timeout.number = number;
  // The request fence relies on a client waiting for half a second before it moves on.
  const auto ms = std::max<std::int64_t>(shard_.config().offsets_commit_timeout_ms, 1000);
  timeout.deadline = shard_.now.steady + std::chrono::milliseconds(ms);
  running_.push_back(timeout);
  if (!first_deadline_.is_set()) first_deadline_.set(timeout.deadline, [this] { expire(); });
}

request_ptr commit_timeouts::take_over(request& r) {
  overdue_.push_back(r.timeout());
  return r.split_off_response();
}

void commit_timeouts::expire() {
  while (!running_.empty() && running_.front().deadline <= shard_.now.steady) {
    const auto& first = running_.front();
    running_.pop_front();
    on_timeout_(first.number, *first.owner);
  }
  if (!running_.empty()) first_deadline_.set(running_.front().deadline, [this] { expire(); });
}

}  // namespace jackdaw::broker
