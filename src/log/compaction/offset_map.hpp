// The last offset of each key, in a hash table that grows with the keys up to a limit: 16 bytes for each slot.
//
// A key is identified by 96 bits of its hash. With ten million keys, fewer than one in 10^15 maps confuses two keys.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "key_hash.hpp"

namespace jackdaw::log {

class offset_map {
 public:
  // How far offsets may lie from the first.
  static constexpr std::int64_t reach = UINT32_MAX - 1;

  offset_map() noexcept = default;
  // Takes at most `memory_bytes`, but has room for one key. `load_factor`: the share of its slots that may be filled,
  // 0.05 to 0.95.
  offset_map(offset first, std::uint64_t memory_bytes, double load_factor);

  // Called some time before put or find: it loads the key's slot into the processor's cache.
  void prefetch(const key_hash& key) const noexcept { __builtin_prefetch(&slot_at(home_of(key.high))); }
  // False if the key is new and there is no room, or `at` lies beyond the reach: nothing has changed then. Offsets of a
  // key rise.
  bool put(const key_hash& key, offset at);
  std::optional<offset> find(const key_hash& key) const noexcept;

  std::uint64_t size() const noexcept { return size_; }
  std::uint64_t memory_bytes() const noexcept { return slots_ * sizeof(slot); }

 private:
  struct slot {
    std::uint64_t high = 0;
    std::uint32_t low = 0;
    std::uint32_t distance = 0;  // from the first offset, plus one; 0: free
  };
  static_assert(sizeof(slot) == 16);
  // The table is divided into pages, so that it can grow without holding the old and the new table at once.
  using page = std::vector<slot>;
  static constexpr std::size_t page_slots = 8192;

  std::size_t home_of(std::uint64_t high) const noexcept {
    return static_cast<std::size_t>((static_cast<unsigned __int128>(high) * slots_) >> 64);
  }
  std::size_t next_to(std::size_t i) const noexcept { return i + 1 == slots_ ? 0 : i + 1; }
  const slot& slot_at(std::size_t i) const noexcept { return pages_[i / page_slots][i % page_slots]; }
  slot& allocated_slot(std::size_t i);
  // The key's slot, or the free one that it would get.
  std::size_t index_of(const key_hash& key) const noexcept;
  void resize();

  offset first_;
  double load_factor_ = 0;
  std::uint64_t slots_max_ = 0;
  unsigned doublings_left_ = 0;
  std::vector<page> pages_;
  std::uint64_t slots_ = 0;
  std::uint64_t size_ = 0;
  std::uint64_t size_max_ = 0;  // at the current number of slots
};

}  // namespace jackdaw::log
