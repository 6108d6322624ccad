// Decides which Produce requests of one connection may be relayed (handlers/records/produce_relay.hpp). The relay keeps
// no order, so a relayed request must neither overlap an earlier one nor overtake the retry of a rejected one.
#pragma once

#include <cstdint>

namespace jackdaw::broker {

class relay_order {
 public:
  // Whether the request may be relayed. Either way, end() must follow.
  bool begin() noexcept { return in_flight_++ == 0 && !has_rejection_; }
  void end(bool was_rejected) noexcept {
    --in_flight_;
    has_rejection_ = has_rejection_ || was_rejected;
  }

 private:
  std::uint32_t in_flight_ = 0;
  bool has_rejection_ = false;
};

}  // namespace jackdaw::broker
