// What a broker records about a request that it forwards, so that the active controller can tell whether the client has
// moved on since (controller/request_fence.hpp).
#pragma once

#include <chrono>
#include <cstdint>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

// TCP retransmits nothing sooner, so a request that lost no packet is not delayed for this long.
inline constexpr duration retransmission_delay_min = std::chrono::milliseconds(200);

struct request_stamp {
  std::uint64_t connection = 0;  // the client's connection; unique in the cluster
  std::uint64_t sequence = 0;    // ascends with the requests of that connection
  time_point arrived{};          // at the broker; never later than the true time
  // Earlier than `arrived` if the request may have been delayed on its way to the broker.
  time_point sent_after{};
  // The request was rejected once, and its connection stayed open afterwards.
  bool is_rechecked = false;
  bool is_never_retried = false;  // by its client (entry/kafkajs.hpp)
};

// Estimates when a connection's requests were sent. A request that follows a silence may be a retransmission from a
// socket that the client closed long ago, and so may the requests right behind it.
class send_time_bound {
 public:
  send_time_bound() = default;
  explicit send_time_bound(time_point opened) noexcept : last_(opened), resumed_(opened - retransmission_delay_min) {}

  time_point on_request(time_point now) noexcept {
    if (now - last_ >= retransmission_delay_min) {
      silent_from_ = last_;
      resumed_ = now;
    }
    last_ = now;
    return now - resumed_ < retransmission_delay_min ? silent_from_ : now;
  }

 private:
  time_point last_{};
  time_point silent_from_{};
  time_point resumed_{};
};

// Translates this node's monotonic clock to the quorum leader's. The leader's messages take time to arrive, so the
// result is never later than the leader's true time.
class leader_clock {
 public:
  void on_message(raft_term term, time_point sent, time_point received) noexcept {
    // The fastest message gives the best estimate, but only until the clocks drift apart.
    constexpr duration sample_lifetime = std::chrono::seconds(1);
    if (term == term_ && sent - received < offset_ && received < sampled_ + sample_lifetime) return;
    term_ = term;
    offset_ = sent - received;
    sampled_ = received;
  }

  // Of the leader whose clock this is; 0 before the first message.
  raft_term term() const noexcept { return term_; }
  request_stamp translate(request_stamp local) const noexcept {
    local.arrived += offset_;
    local.sent_after += offset_;
    return local;
  }

 private:
  raft_term term_{0};
  duration offset_{};
  time_point sampled_{};
};

}  // namespace jackdaw::broker
