// Limits how often an address may authenticate beyond the connection limits by claiming to be a node. Without this, a
// false claim would allow guessing passwords at any rate. Ordinary clients make no claim, so they use none of it.
#pragma once

#include <array>
#include <chrono>
#include <functional>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/net/ip_address.hpp"

namespace jackdaw::net {

// Thread-safe.
class claim_limiter {
 public:
  static constexpr int claims_per_second = 16;  // more than one node has connections

  bool allow(const ip_address& ip, time_point now) {
    const auto windows = windows_.lock();
    auto& current = (*windows)[std::hash<ip_address>{}(ip) % windows->size()];
    if (now >= current.end) current = {now + std::chrono::seconds(1), 0};
    return ++current.claims <= claims_per_second;
  }

 private:
  struct window {
    time_point end;
    int claims;
  };
  guarded<std::array<window, 251>> windows_{};  // by hash, so that memory is bounded
};

}  // namespace jackdaw::net
