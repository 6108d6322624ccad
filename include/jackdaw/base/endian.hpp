// Big-endian integers at any address: the byte order of the wire and of every file that Jackdaw writes.
#pragma once

#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace jackdaw {

static_assert(std::endian::native == std::endian::little, "load_be and store_be swap bytes");

// `at` points at sizeof(T) readable bytes.
template <std::integral T>
T load_be(const std::byte* at) noexcept {
  T value;
  std::memcpy(&value, at, sizeof value);
  return std::byteswap(value);
}

// `at` points at sizeof(T) writable bytes.
template <std::integral T>
void store_be(std::byte* at, T value) noexcept {
  value = std::byteswap(value);
  std::memcpy(at, &value, sizeof value);
}

}  // namespace jackdaw
