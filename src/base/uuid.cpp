#include <fmt/format.h>

#include <array>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/guid.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/random.hpp"

namespace jackdaw {

std::string to_string(const uuid& id) {
  std::array<std::byte, 16> bytes{};
  store_be(bytes.data(), id.high);
  store_be(bytes.data() + 8, id.low);
  return to_base64url(as_text(bytes));
}

std::optional<uuid> parse_uuid(std::string_view text) {
  const auto bytes = from_base64url(text);
  // An ID has exactly one text form.
  if (!bytes || bytes->size() != 16 || to_base64url(*bytes) != text) return std::nullopt;
  const std::byte* at = as_bytes(*bytes).data();
  return uuid{load_be<std::uint64_t>(at), load_be<std::uint64_t>(at + 8)};
}

std::string guid_text(const uuid& id) {
  return fmt::format("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", id.high >> 32, id.high >> 16 & 0xffff, id.high & 0xffff,
                     id.low >> 48, id.low & 0xffffffffffff);
}

uuid random_uuid(random_source& random) {
  for (;;) {
    uuid id{random.next(), random.next()};
    id.high = (id.high & ~0xf000ULL) | 0x4000ULL;
    id.low = (id.low & ~(3ULL << 62)) | (2ULL << 62);
    if (!to_string(id).starts_with('-')) return id;
  }
}

}  // namespace jackdaw
