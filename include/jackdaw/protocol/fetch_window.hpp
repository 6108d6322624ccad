// Jackdaw's tagged fields of Fetch that let a leader send records ahead of a follower's acknowledgements
// (docs/development/formats/forwarding.md).
#pragma once

#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/protocol/tagged_fields.hpp"

namespace jackdaw::protocol {

// How many requests a follower keeps at the leader. The leader uses at most eight in a round trip.
inline constexpr std::size_t fetch_window_requests = 10;

// Empty. In a request: it waits behind the session's earlier requests instead of completing them.
inline constexpr std::uint32_t windowed_fetch_tag = 10'000;

// Empty. In a request: the follower's broker is writing at a high rate, so load can explain its delays.
inline constexpr std::uint32_t busy_follower_tag = 10'002;

// In a request, with the layout of entry_values: each partition's stored_position. Absent if the follower has nothing
// that waits for its disk.
inline constexpr std::uint32_t stored_positions_tag = 10'003;
struct stored_position {
  offset end{INT64_MAX};  // the follower acknowledges only the records below it
  bool is_reserved = false;
};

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

// For each partition entry of a request.
struct fetch_order {
  std::int64_t fetch_id = 0;  // rises whenever the follower does more than acknowledge; 0 if it is unknown
  bool only_acknowledges = false;
};

// For each partition entry of a response.
struct stream_position {
  offset read_from;
  bool continues = false;  // the next entry follows these records, without a request for it
};

// One tagged field has these values for all partition entries of a message, in their order, because a field in each
// entry would cost several allocations.
class entry_values {
 public:
  static constexpr std::uint32_t tag = 10'001;

  static void append(std::vector<std::byte>& field, std::int64_t number, bool flag) {
    field.resize(field.size() + entry_bytes);
    store_be(field.data() + field.size() - entry_bytes, number);
    field.back() = std::byte{flag};
  }

  explicit entry_values(const tagged_fields& tags, std::uint32_t number = tag) noexcept {
    if (const auto* found = tags.find(number)) left_ = found->value;
  }
  // Returns `value` unchanged if the sender has no such field.
  template <class Value>
  Value next(Value value) noexcept {
    if (left_.size() < entry_bytes) return value;
    const bytes_view entry = std::exchange(left_, left_.subspan(entry_bytes));
    auto& [number, flag] = value;
    number = decltype(number){load_be<std::int64_t>(entry.data())};
    flag = entry[entry_bytes - 1] != std::byte{0};
    return value;
  }

 private:
  static constexpr std::size_t entry_bytes = 9;
  bytes_view left_;
};

}  // namespace jackdaw::protocol
