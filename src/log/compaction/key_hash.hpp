// A record's key as a hash of 128 bits: compaction keeps hashes instead of keys.
#pragma once

#include <array>
#include <cstdint>

#include "jackdaw/base/bytes.hpp"

namespace jackdaw::log {

struct key_hash {
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  bool operator==(const key_hash&) const = default;
};

// SipHash (Aumasson and Bernstein) with 128 bits of output: `Rounds` for each 8 bytes and `LastRounds` at the end.
// Without the secret a client can't make two keys with the same hash, whose records compaction would confuse.
template <int Rounds, int LastRounds>
key_hash siphash128(const key_hash& secret, bytes_view bytes) noexcept;

// The hash that compaction uses, with the round counts that are usual in hash tables.
inline constexpr int key_rounds = 1;
inline constexpr int key_last_rounds = 3;
inline key_hash hash_of_key(const key_hash& secret, bytes_view key) noexcept {
  return siphash128<key_rounds, key_last_rounds>(secret, key);
}

// hash_of_key() for a key that arrives in pieces.
class key_hasher {
 public:
  explicit key_hasher(const key_hash& secret) noexcept;

  void add(bytes_view piece) noexcept;
  key_hash finish() const noexcept;

 private:
  std::array<std::uint64_t, 4> state_;
  std::uint64_t word_ = 0;  // the bytes after the last whole word
  std::uint64_t size_ = 0;
};

}  // namespace jackdaw::log
