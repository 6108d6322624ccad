// Decides when a connection to another node has stopped responding. TCP cannot: a proxy acknowledges data on behalf of
// a dead host, and a firewall that has lost its state drops packets for longer than a broker's session lasts. Pure.
//
//   idle --a request--> waiting --nothing received for 1 s--> pinged --nothing received for the timeout--> replaced
//   idle --nothing received for 5 s--> pinged
//   waiting, pinged --any byte received--> waiting if calls are in flight, otherwise idle
//
// A request may take any time, because the peer responds to pings meanwhile. The owner passes a byte counter to
// periodic checks, so that requests and responses cause no timer operations on a busy connection.
#pragma once

#include <chrono>
#include <cstdint>

#include "jackdaw/base/time.hpp"

namespace jackdaw::net {

// Outlives the connections of its link, because the timeout backs off across them.
class peer_watchdog {
 public:
  enum class action : std::uint8_t { none, ping, replace };

  static constexpr duration check_interval = std::chrono::milliseconds(500);
  static constexpr duration initial_timeout = std::chrono::seconds(2);

  // `received_bytes` is the connection's counter, here and below.
  void on_connected(time_point now, std::uint64_t received_bytes, duration round_trip) noexcept;
  // Returns whether next_check() has changed.
  bool on_request(time_point now, std::uint64_t received_bytes) noexcept {
    if (state_ != state::idle) return false;
    received_bytes_ = received_bytes;
    enter(state::waiting, now);
    return true;
  }
  // Call at next_check().
  action check(time_point now, std::uint64_t received_bytes, bool has_calls) noexcept;

  time_point next_check() const noexcept { return next_check_; }
  // How long a ping may wait.
  duration timeout() const noexcept { return timeout_; }

 private:
  enum class state : std::uint8_t { idle, waiting, pinged };

  void enter(state next, time_point now) noexcept;
  action check_ping(time_point now) noexcept;

  state state_ = state::idle;
  time_point entered_at_{};
  time_point next_check_{};
  time_point prompt_since_{};  // no ping has needed more than initial_timeout since then
  duration timeout_ = initial_timeout;
  duration round_trip_{};
  std::uint64_t received_bytes_ = 0;
};

}  // namespace jackdaw::net
