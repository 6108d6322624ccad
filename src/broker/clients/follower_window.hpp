// The leader's side of a follower's window: its queued requests, and the round trip that decides whether it needs a
// window at all. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "context/fetch_target.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

class follower_window {
 public:
  std::vector<std::uint64_t> queued;  // the fetches after the session's current one, oldest first
  std::uint32_t requests = 0;         // applied to the session
  bool was_used = false;

  // A response has records from that offset on.
  void sent(session_slot slot, offset from, time_point now) noexcept {
    if (!probe_ || now - probe_->at > std::chrono::seconds(2)) probe_ = {slot, from, now};
  }
  // Slow samples count less, because they usually show a busy follower.
  void fetched(session_slot slot, offset from, time_point now) noexcept {
    if (!probe_ || probe_->slot != slot || from <= probe_->from) return;
    const duration sample = now - probe_->at;
    round_trip_ = std::min(sample, round_trip_ + (sample - round_trip_) / 4);
    probe_.reset();
  }

  // Below this, the wait for an acknowledgement costs little, and lets more batches share a response.
  bool is_offered() const noexcept { return round_trip_ >= std::chrono::microseconds(500); }
  // Between responses with records. Otherwise a burst would use up the window, and the next batch wait a round trip.
  duration spacing() const noexcept { return round_trip_ / 8; }

 private:
  struct probe {
    session_slot slot;
    offset from;
    time_point at;
  };
  std::optional<probe> probe_;
  duration round_trip_{};
};

}  // namespace jackdaw::broker
