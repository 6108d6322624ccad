#include "wait_budget.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <climits>

namespace jackdaw::net {

int wait_budget::wait(int fd, int events, duration at_most) noexcept {
  const duration reserved = remaining_ > at_most ? remaining_ - at_most : duration::zero();
  while (remaining_ > reserved && !is_cancelled()) {
    std::array watched{pollfd{fd, static_cast<short>(events), 0},
                       pollfd{cancel_ != nullptr ? cancel_->fd() : -1, POLLIN, 0}};
    const auto ms = std::chrono::ceil<std::chrono::milliseconds>(remaining_ - reserved).count();
    const auto start = std::chrono::steady_clock::now();
    ::poll(watched.data(), watched.size(), static_cast<int>(std::min<std::int64_t>(ms, INT_MAX)));
    remaining_ -= std::min(remaining_, std::chrono::steady_clock::now() - start);
    if (watched[0].revents != 0) return watched[0].revents;
  }
  return 0;
}

void wait_budget::add_progress(std::size_t bytes) noexcept {
  const duration earned =
      bytes_per_second_min_ == 0 ? timeout_ : duration(bytes * std::size_t{std::nano::den} / bytes_per_second_min_);
  remaining_ += std::min(earned, timeout_ - remaining_);
}

}  // namespace jackdaw::net
