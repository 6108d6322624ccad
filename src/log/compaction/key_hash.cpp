#include "key_hash.hpp"

#include <bit>
#include <cstring>
#include <utility>

namespace jackdaw::log {

namespace {

struct sip_state {
  std::uint64_t v0, v1, v2, v3;

  void mix(int rounds) noexcept {
    for (int i = 0; i < rounds; ++i) {
      v0 += v1;
      v1 = std::rotl(v1, 13) ^ v0;
      v0 = std::rotl(v0, 32);
      v2 += v3;
      v3 = std::rotl(v3, 16) ^ v2;
      v0 += v3;
      v3 = std::rotl(v3, 21) ^ v0;
      v2 += v1;
      v1 = std::rotl(v1, 17) ^ v2;
      v2 = std::rotl(v2, 32);
    }
  }
  void absorb_word(std::uint64_t word, int rounds) noexcept {
    v3 ^= word;
    mix(rounds);
    v0 ^= word;
  }
  std::uint64_t folded() const noexcept { return v0 ^ v1 ^ v2 ^ v3; }
  [[gnu::always_inline]] key_hash finish(std::uint64_t last_bytes, std::uint64_t size, int rounds,
                                         int last_rounds) noexcept {
    absorb_word(last_bytes | size << 56, rounds);
    v2 ^= 0xee;
    mix(last_rounds);
    const std::uint64_t low = folded();
    v1 ^= 0xdd;
    mix(last_rounds);
    return {folded(), low};
  }
};

sip_state first_sip_state(const key_hash& secret) noexcept {
  return {secret.low ^ 0x736f6d6570736575ULL, secret.high ^ 0x646f72616e646f6dULL ^ 0xee,
          secret.low ^ 0x6c7967656e657261ULL, secret.high ^ 0x7465646279746573ULL};
}

// Up to 8 bytes, little-endian.
std::uint64_t word_at(const std::byte* at, std::size_t size) noexcept {
  std::uint64_t word = 0;
  std::memcpy(&word, at, size);
  return word;
}

}  // namespace

template <int Rounds, int LastRounds>
key_hash siphash128(const key_hash& secret, bytes_view bytes) noexcept {
  sip_state s = first_sip_state(secret);
  const std::byte* at = bytes.data();
  std::size_t left = bytes.size();
  for (; left >= 8; at += 8, left -= 8) s.absorb_word(word_at(at, 8), Rounds);
  return s.finish(left == 0 ? 0 : word_at(at, left), bytes.size(), Rounds, LastRounds);
}

key_hasher::key_hasher(const key_hash& secret) noexcept
    : state_(std::bit_cast<decltype(state_)>(first_sip_state(secret))) {}

void key_hasher::add(bytes_view piece) noexcept {
  auto s = std::bit_cast<sip_state>(state_);
  for (const std::byte one : piece) {
    word_ |= std::to_integer<std::uint64_t>(one) << (8 * (size_ % 8));
    if (++size_ % 8 == 0) s.absorb_word(std::exchange(word_, 0), key_rounds);
  }
  state_ = std::bit_cast<decltype(state_)>(s);
}

key_hash key_hasher::finish() const noexcept {
  return std::bit_cast<sip_state>(state_).finish(word_, size_, key_rounds, key_last_rounds);
}

template key_hash siphash128<1, 3>(const key_hash&, bytes_view) noexcept;
template key_hash siphash128<2, 4>(const key_hash&, bytes_view) noexcept;

}  // namespace jackdaw::log
