// Dense indexes for tables that are looked up by API key.
#pragma once

#include <cstddef>
#include <cstdint>

#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {

// Kafka's keys start at 0, and Jackdaw's own at 20000.
inline constexpr int first_own_api_key = 20'000;
inline constexpr int api_keys_per_range = 128;
inline constexpr std::size_t api_index_count = 2 * api_keys_per_range;

// Returns api_index_count for a key outside both ranges, so a constexpr table with such a key does not compile.
constexpr std::size_t api_index_of(protocol::api_key key) noexcept {
  const int number = static_cast<std::int16_t>(key);
  if (number >= 0 && number < api_keys_per_range) return static_cast<std::size_t>(number);
  const int own = number - first_own_api_key;
  return own >= 0 && own < api_keys_per_range ? static_cast<std::size_t>(api_keys_per_range + own) : api_index_count;
}

}  // namespace jackdaw::broker
