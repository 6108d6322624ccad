// Jackdaw's tagged field in the partition entries of a Fetch response (docs/development/formats/log.md). The leader
// sends it to followers and cluster links with records that arrived long after their timestamps.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/protocol/tagged_fields.hpp"

namespace jackdaw::protocol {

inline constexpr std::uint32_t arrival_time_tag = 10'001;

using encoded_arrival_time = std::array<std::byte, 8>;

inline encoded_arrival_time encode_arrival_time(timestamp_ms time) noexcept {
  encoded_arrival_time out{};
  store_be(out.data(), time.value);
  return out;
}

inline std::optional<timestamp_ms> find_arrival_time(const tagged_fields& tags) noexcept {
  const auto* tag = tags.find(arrival_time_tag);
  if (tag == nullptr || tag->value.size() < encoded_arrival_time{}.size()) return std::nullopt;
  return timestamp_ms{load_be<std::int64_t>(tag->value.data())};
}

}  // namespace jackdaw::protocol
