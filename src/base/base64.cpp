#include "jackdaw/base/base64.hpp"

#include <openssl/evp.h>

#include <algorithm>

namespace jackdaw {
namespace {

constexpr bool is_base64_digit(char c) noexcept {
  return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '+' || c == '/';
}

// OpenSSL's sizes are of type int, so this passes whole groups in pieces. `out` has space for the result.
bool convert_base64(int (*convert)(unsigned char*, const unsigned char*, int), std::string_view in, std::string& out) {
  constexpr std::size_t piece_bytes = 12 << 16;
  for (auto* to = reinterpret_cast<unsigned char*>(out.data()); !in.empty();) {
    const auto size = std::min(in.size(), piece_bytes);
    const int written = convert(to, reinterpret_cast<const unsigned char*>(in.data()), static_cast<int>(size));
    if (written < 0) return false;
    to += written;
    in.remove_prefix(size);
  }
  return true;
}

}  // namespace

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  convert_base64(EVP_EncodeBlock, bytes, text);  // also writes the string's terminating NUL
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  const auto digits = text.substr(0, text.find_last_not_of('=') + 1);  // npos + 1 is 0
  if (text.size() % 4 != 0 || text.size() - digits.size() > 2) return std::nullopt;
  // OpenSSL would ignore whitespace at the ends, and read '=' as zero in any position. Counting has no branches.
  if (std::ranges::count_if(digits, is_base64_digit) != std::ssize(digits)) return std::nullopt;
  std::string bytes(text.size() / 4 * 3, '\0');
  if (!convert_base64(EVP_DecodeBlock, text, bytes)) return std::nullopt;
  bytes.resize(digits.size() * 3 / 4);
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
