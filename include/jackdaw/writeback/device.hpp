// One disk, as the broker sees it: how long its writers must wait, and what they have measured.
#pragma once

#include <cstdint>

#include "jackdaw/base/time.hpp"
#include "jackdaw/writeback/device_status.hpp"

namespace jackdaw::writeback {

// In the order in which they are throttled.
enum class writer : std::uint8_t {
  copy,      // a replica outside the ISR, or a mirror
  producer,  // a client's connection
  follower,  // an in-sync replica
};

// Thread-safe. This base class stands for a disk whose writeback is not paced.
class device {
 public:
  // Far below the defaults of request.timeout.ms and replica.lag.time.max.ms, even for five pipelined requests.
  static constexpr duration delay_max = std::chrono::seconds(3);

  virtual ~device() = default;

  // Returns how long the writer must wait after it has written `bytes`: zero while the disk keeps up.
  virtual duration charge(writer /*kind*/, std::uint64_t /*bytes*/) { return {}; }
  // Whether the longest delay was not enough. Thousands of copies outrun the disk even then, so they wait again.
  virtual bool must_copies_wait() { return false; }
  virtual device_status status() { return {}; }
};

}  // namespace jackdaw::writeback
