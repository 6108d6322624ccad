#include "jackdaw/base/shared_rate.hpp"

#include <algorithm>

namespace jackdaw {

double shared_rate::tokens_in(duration time) const noexcept {
  return static_cast<double>(limit_) * std::chrono::duration<double>(time).count();
}

// Returns the time until the debt is repaid.
duration shared_rate::refill(bucket& b, time_point now) const noexcept {
  if (limit_ <= 0) return std::chrono::seconds(1);  // the limit may have been raised by then
  if (now > b.filled_at) {
    b.tokens =
        std::min(b.tokens + tokens_in(now - b.filled_at), tokens_in(now - b.busy_at > window_ ? burst_ : window_));
    b.filled_at = now;
  }
  if (b.tokens >= 0) return {};
  b.busy_at = b.filled_at;
  constexpr double longest_seconds = 1e9;
  const double debt_seconds = std::min(-b.tokens / static_cast<double>(limit_), longest_seconds);
  return std::chrono::round<duration>(std::chrono::duration<double>(debt_seconds));
}

void shared_rate::set_limit(std::int64_t per_second, time_point now) {
  const auto b = bucket_.lock();
  if (per_second == limit_) return;
  const bool keeps_debt = has_limit() && refill(*b, now) > duration::zero();
  limit_ = per_second;
  *b = {keeps_debt ? b->tokens : tokens_in(burst_), now, now - window_};
}

shared_rate::reservation shared_rate::reserve(std::int64_t wanted, time_point now) {
  if (!has_limit()) return {wanted};
  const auto b = bucket_.lock();
  if (const auto debt = refill(*b, now); debt > duration::zero()) return {0, debt};
  const auto amount = std::min(wanted, static_cast<std::int64_t>(std::clamp(tokens_in(burst_), 1.0, 1e18)));
  b->tokens -= static_cast<double>(amount);
  return {amount, {}, {this, refund{amount}}};
}

void shared_rate::refund::operator()(shared_rate* rate) const noexcept {
  const auto b = rate->bucket_.lock();
  b->tokens = std::min(b->tokens + static_cast<double>(amount), rate->tokens_in(rate->window_));
}

void shared_rate::charge(std::int64_t amount, time_point now) {
  if (!has_limit() || amount == 0) return;
  const auto b = bucket_.lock();
  if (limit_ <= 0) return;
  refill(*b, now);
  b->tokens -= static_cast<double>(amount);
  b->busy_at = b->filled_at;
}

duration shared_rate::wait(time_point now) { return has_limit() ? refill(*bucket_.lock(), now) : duration::zero(); }

}  // namespace jackdaw
