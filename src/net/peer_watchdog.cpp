#include "peer_watchdog.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::net {
namespace {

// Longer than the default replica.fetch.wait.max.ms, so that an idle follower sends no pings.
constexpr duration ping_after_request = std::chrono::seconds(1);
// Also keeps the connection in the tables of firewalls and NAT gateways.
constexpr duration ping_after_idle = std::chrono::seconds(5);
constexpr duration ping_timeout_max = std::chrono::seconds(64);
// Short, so that unrelated failures do not add up to a timeout that exceeds the broker's session.
constexpr duration ping_timeout_halves_after = std::chrono::seconds(10);

}  // namespace

void peer_watchdog::on_connected(time_point now, std::uint64_t received_bytes, duration round_trip) noexcept {
  received_bytes_ = received_bytes;
  round_trip_ = round_trip;
  prompt_since_ = now;
  enter(state::idle, now);
}

void peer_watchdog::enter(state next, time_point now) noexcept {
  state_ = next;
  entered_at_ = now;
  next_check_ = now + (next == state::idle ? ping_after_idle : check_interval);
}

peer_watchdog::action peer_watchdog::check(time_point now, std::uint64_t received_bytes, bool has_calls) noexcept {
  if (std::exchange(received_bytes_, received_bytes) != received_bytes) {
    if (now - prompt_since_ >= ping_timeout_halves_after) {
      timeout_ = std::max(timeout_ / 2, initial_timeout);
      prompt_since_ = now;
    }
    enter(has_calls ? state::waiting : state::idle, now);
    return action::none;
  }
  if (state_ == state::pinged) return check_ping(now);
  if (state_ == state::waiting && now - entered_at_ < ping_after_request) {
    next_check_ = now + check_interval;
    return action::none;
  }
  enter(state::pinged, now);
  return action::ping;
}

peer_watchdog::action peer_watchdog::check_ping(time_point now) noexcept {
  // A late check means that this process was paused. The pong may be unread, or the peer was paused too.
  if (now - next_check_ > check_interval) entered_at_ = now;
  if (now - entered_at_ >= initial_timeout) prompt_since_ = now;
  const time_point deadline = entered_at_ + timeout_ + 2 * round_trip_;
  if (now < deadline) {
    next_check_ = std::min(now + check_interval, deadline);
    return action::none;
  }
  timeout_ = std::min(2 * timeout_, ping_timeout_max);
  return action::replace;
}

}  // namespace jackdaw::net
