#include "key_hash.hpp"

#include <bit>
#include <cstring>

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
};

// Up to 8 bytes, little-endian.
std::uint64_t word_at(const std::byte* at, std::size_t size) noexcept {
  std::uint64_t word = 0;
  std::memcpy(&word, at, size);
  return word;
}

}  // namespace

template <int Rounds, int LastRounds>
key_hash siphash128(const key_hash& secret, bytes_view bytes) noexcept {
  sip_state s{secret.low ^ 0x736f6d6570736575ULL, secret.high ^ 0x646f72616e646f6dULL ^ 0xee,
              secret.low ^ 0x6c7967656e657261ULL, secret.high ^ 0x7465646279746573ULL};
  const std::byte* at = bytes.data();
  std::size_t left = bytes.size();
  for (; left >= 8; at += 8, left -= 8) s.absorb_word(word_at(at, 8), Rounds);
  s.absorb_word((left == 0 ? 0 : word_at(at, left)) | std::uint64_t{bytes.size()} << 56, Rounds);
  s.v2 ^= 0xee;
  s.mix(LastRounds);
  const std::uint64_t low = s.folded();
  s.v1 ^= 0xdd;
  s.mix(LastRounds);
  return {s.folded(), low};
}

template key_hash siphash128<1, 3>(const key_hash&, bytes_view) noexcept;
template key_hash siphash128<2, 4>(const key_hash&, bytes_view) noexcept;

}  // namespace jackdaw::log
