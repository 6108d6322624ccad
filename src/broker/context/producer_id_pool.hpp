// The producer IDs that the active controller has allocated to this node, and that no producer has yet. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::broker {

class producer_id_pool {
 public:
  struct block {
    producer_id next;
    producer_id end;
  };

  // Half of a block, so this many producers can start after the controller has failed.
  static constexpr std::int64_t reserve = 500;

  void discard_below(producer_id first_valid) {
    std::erase_if(blocks_, [first_valid](const block& b) { return b.next < first_valid; });
  }
  std::optional<producer_id> take() {
    if (blocks_.empty()) return std::nullopt;
    const producer_id id = blocks_.front().next;
    if (++blocks_.front().next == blocks_.front().end) blocks_.erase(blocks_.begin());
    return id;
  }

  void begin_request() noexcept { ++requests_; }
  // Begins a request if the pool is low and none is in flight.
  bool begin_prefetch() noexcept {
    std::int64_t available = 0;
    for (const auto& b : blocks_) available += b.end.value() - b.next.value();
    if (requests_ != 0 || available > reserve) return false;
    begin_request();
    return true;
  }
  void end_request(const std::optional<block>& allocated) {
    --requests_;
    if (allocated) blocks_.push_back(*allocated);
  }

 private:
  std::vector<block> blocks_;  // none is empty
  int requests_ = 0;
};

}  // namespace jackdaw::broker
