// Lets only one resend at a time write the records of a topic to a destination. Pure.
//
// The lease is part of a committed offset's metadata. OffsetCommit has no compare-and-set, so a resend commits its
// lease, waits, and writes only if the lease is still its own. Of two resends that start together, the later one wins.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::admin {

inline constexpr std::int64_t resend_lease_ms = 20'000;
// Must exceed the time from another resend's OffsetFetch to its OffsetCommit.
inline constexpr std::int64_t resend_lease_wait_ms = 500;
inline constexpr std::size_t resend_lease_bytes_max = 48;

struct resend_lease {
  producer_id holder;
  std::int64_t expires_ms = 0;  // 0: the holder is complete

  bool operator==(const resend_lease&) const = default;
};

enum class resend_lease_action {
  proceed,
  extend,     // commit the lease, and proceed
  acquire,    // commit the lease and wait; no other resend has run since this one's last step
  take_over,  // the same, but another resend can have written records that this one has planned
  wait,       // another resend is running
};
resend_lease_action decide_resend_lease(const std::optional<resend_lease>& stored, producer_id own,
                                        std::int64_t now_ms) noexcept;

std::string resend_lease_prefix(const resend_lease& lease);
// Removes the lease from the start of `metadata`.
std::optional<resend_lease> take_resend_lease(std::string_view& metadata);

}  // namespace jackdaw::admin
