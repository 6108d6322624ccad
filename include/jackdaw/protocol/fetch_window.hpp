// Jackdaw's tagged fields of Fetch that let a leader send records ahead of a follower's acknowledgements
// (docs/development/formats/forwarding.md).
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/protocol/tagged_fields.hpp"

namespace jackdaw::protocol {

// How many requests a follower keeps at the leader. The leader uses at most eight in a round trip.
inline constexpr std::size_t fetch_window_requests = 10;

// Empty. In a request: it waits behind the session's earlier requests instead of completing them.
inline constexpr std::uint32_t windowed_fetch_tag = 10'000;
// Empty. In a request's partition entry: the fetch offset only acknowledges records.
inline constexpr std::uint32_t acknowledgement_tag = 10'000;

// In a response.
struct window_status {
  static constexpr std::uint32_t tag = 10'000;
  using encoded = std::array<std::byte, 5>;

  std::uint32_t later_requests = 0;  // that the leader has already applied to the session
  bool is_offered = false;

  encoded encode() const noexcept {
    encoded out{};
    store_be(out.data(), later_requests);
    out[4] = std::byte{is_offered};
    return out;
  }
  // The default value if the field is absent.
  static window_status from(const tagged_fields& tags) noexcept {
    const auto* found = tags.find(tag);
    if (found == nullptr || found->value.size() < encoded{}.size()) return {};
    return {load_be<std::uint32_t>(found->value.data()), found->value[4] != std::byte{0}};
  }
};

// In a response's partition entry.
struct stream_position {
  static constexpr std::uint32_t tag = 10'001;
  using encoded = std::array<std::byte, 9>;

  offset read_from;
  bool continues = false;  // the next entry follows these records, without a request for it

  encoded encode() const noexcept {
    encoded out{};
    store_be(out.data(), read_from.value());
    out[8] = std::byte{continues};
    return out;
  }
  static std::optional<stream_position> from(const tagged_fields& tags) noexcept {
    const auto* found = tags.find(tag);
    if (found == nullptr || found->value.size() < encoded{}.size()) return std::nullopt;
    return stream_position{offset{load_be<std::int64_t>(found->value.data())}, found->value[8] != std::byte{0}};
  }
};

}  // namespace jackdaw::protocol
