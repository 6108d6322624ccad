#include "jackdaw/base/base64.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

namespace jackdaw {
namespace {

constexpr std::string_view base64_alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

// Indexed by character; 64 for one that is not in the alphabet.
constexpr auto base64_digits = [] {
  std::array<std::uint8_t, 256> digits{};
  digits.fill(64);
  for (std::uint8_t i = 0; i < 64; ++i) digits[static_cast<unsigned char>(base64_alphabet[i])] = i;
  return digits;
}();

}  // namespace

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '=');
  for (std::size_t i = 0; i < bytes.size(); i += 3) {
    const std::size_t size = std::min<std::size_t>(3, bytes.size() - i);
    std::uint32_t group = 0;
    for (std::size_t k = 0; k < 3; ++k) group = group << 8 | (k < size ? static_cast<unsigned char>(bytes[i + k]) : 0U);
    for (std::size_t k = 0; k <= size; ++k) text[i / 3 * 4 + k] = base64_alphabet[group >> (18 - 6 * k) & 63];
  }
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  const std::size_t size = text.find_last_not_of('=') + 1;  // npos + 1 is 0
  if (text.size() % 4 != 0 || text.size() - size > 2) return std::nullopt;
  std::string bytes(size * 3 / 4, '\0');
  std::uint32_t bits = 0;
  for (std::size_t i = 0; i < size; ++i) {
    const std::uint32_t digit = base64_digits[static_cast<unsigned char>(text[i])];
    if (digit == 64) return std::nullopt;
    bits = bits << 6 | digit;
    // Each character but the first of a group completes a byte.
    if (i % 4 != 0) bytes[i - i / 4 - 1] = static_cast<char>(bits >> (6 - 2 * (i % 4)));
  }
  return bytes;
}

std::string to_base64url(std::string_view bytes) {
  auto text = to_base64(bytes);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  std::erase(text, '=');
  return text;
}

std::optional<std::string> from_base64url(std::string_view text) {
  std::string standard(text);
  std::ranges::replace(standard, '-', '+');
  std::ranges::replace(standard, '_', '/');
  standard.resize((text.size() + 3) / 4 * 4, '=');
  return from_base64(standard);
}

}  // namespace jackdaw
