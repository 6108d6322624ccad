// Reading the fields of uncompressed records where they lie.
#pragma once

#include <cstdint>

namespace jackdaw::log::plain {

using cursor = const std::uint8_t*;

struct varint {
  cursor after = nullptr;  // null: it runs past the end, or is longer than a 64-bit one
  std::uint64_t value = 0;
};

// By value: a cursor whose address a call has seen doesn't stay in a register.
[[gnu::noinline]] inline varint varint_at(cursor at, cursor end) noexcept {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64 && at < end; shift += 7) {
    const std::uint64_t byte = *at++;
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) return shift < 63 || byte <= 1 ? varint{at, value} : varint{};
  }
  return {};
}

// Reads an unsigned varint; false if there is none. A record has six or more, nearly all of one or two bytes: a call
// costs as much as the work.
[[gnu::always_inline]] inline bool take_varint(cursor& at, cursor end, std::uint64_t& out) noexcept {
  if (at < end && at[0] < 0x80) [[likely]] {
    out = *at++;
    return true;
  }
  if (end - at >= 2 && at[1] < 0x80) [[likely]] {
    out = (at[0] & 0x7fU) | std::uint64_t{at[1]} << 7;
    at += 2;
    return true;
  }
  const varint longer = varint_at(at, end);
  if (longer.after == nullptr) return false;
  at = longer.after;
  out = longer.value;
  return true;
}

inline std::int64_t zigzag_decoded(std::uint64_t raw) noexcept {
  return static_cast<std::int64_t>(raw >> 1) ^ -static_cast<std::int64_t>(raw & 1);
}

// A length, or -1 for null; skips that many bytes.
[[gnu::always_inline]] inline bool skip_nullable(cursor& at, cursor end, std::int64_t& size) noexcept {
  std::uint64_t raw = 0;
  if (!take_varint(at, end, raw)) return false;
  size = zigzag_decoded(raw);
  if (size < 0) return size == -1;
  if (size > end - at) return false;
  at += size;
  return true;
}

}  // namespace jackdaw::log::plain
