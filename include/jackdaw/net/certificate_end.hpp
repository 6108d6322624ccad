// How people are told that a certificate ends soon: by a node's log and by the command line in the same words.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::net {

// "has ended", "ends in 12 days". Nothing: it is good for more than 30 days.
inline std::optional<std::string> words_for_end(timestamp_ms until, timestamp_ms now) {
  constexpr std::int64_t day_ms = 86'400'000;
  const std::int64_t left_ms = until.value - now.value;
  if (left_ms > 30 * day_ms) return std::nullopt;
  return left_ms < 0 ? "has expired" : "expires in " + counted(static_cast<std::uint64_t>(left_ms / day_ms), "day");
}

}  // namespace jackdaw::net
