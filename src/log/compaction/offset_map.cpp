#include "offset_map.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/large_allocations.hpp"

namespace jackdaw::log {

offset_map::offset_map(offset first, std::uint64_t memory_bytes, double load_factor)
    : first_(first),
      load_factor_(load_factor >= 0.05 ? std::min(load_factor, 0.95) : 0.05),
      slots_max_(std::max<std::uint64_t>(2, memory_bytes / sizeof(slot))) {  // a search ends at a free slot
  constexpr std::uint64_t first_slots_max = 1024;
  while ((slots_max_ >> doublings_left_) > first_slots_max) ++doublings_left_;
  resize();
}

offset_map::slot& offset_map::allocated_slot(std::size_t i) {
  page& own = pages_[i / page_slots];
  if (own.empty()) own.resize(std::min<std::uint64_t>(page_slots, slots_ - i / page_slots * page_slots));
  return own[i % page_slots];
}

// Both tables are nearly in the order of the hashes, so the new pages fill at the pace at which the old ones are freed.
void offset_map::resize() {
  slots_ = slots_max_ >> doublings_left_;
  size_max_ = std::max<std::uint64_t>(1, static_cast<std::uint64_t>(static_cast<double>(slots_) * load_factor_));
  if (memory_bytes() > large_allocation_bytes) note_large_allocation();
  for (page& old : std::exchange(pages_, std::vector<page>((slots_ + page_slots - 1) / page_slots))) {
    for (const slot& moved : std::exchange(old, page())) {
      if (moved.distance == 0) continue;
      std::size_t i = home_of(moved.high);
      while (allocated_slot(i).distance != 0) i = next_to(i);
      allocated_slot(i) = moved;
    }
  }
  for (std::size_t i = 0; i < slots_; i += page_slots) allocated_slot(i);
}

std::size_t offset_map::index_of(const key_hash& key) const noexcept {
  for (std::size_t i = home_of(key.high);; i = next_to(i)) {
    const slot& s = slot_at(i);
    if (s.distance == 0 || (s.high == key.high && s.low == static_cast<std::uint32_t>(key.low))) return i;
  }
}

bool offset_map::put(const key_hash& key, offset at) {
  JD_ASSERT(at >= first_, at.value(), first_.value());
  if (at - first_ > reach) return false;
  std::size_t i = index_of(key);
  if (slot_at(i).distance == 0) {
    if (size_ == size_max_) {
      if (doublings_left_ == 0) return false;
      --doublings_left_;
      resize();
      i = index_of(key);
    }
    ++size_;
  }
  allocated_slot(i) = {key.high, static_cast<std::uint32_t>(key.low), static_cast<std::uint32_t>(at - first_ + 1)};
  return true;
}

std::optional<offset> offset_map::find(const key_hash& key) const noexcept {
  const std::uint32_t distance = pages_.empty() ? 0 : slot_at(index_of(key)).distance;
  if (distance == 0) return std::nullopt;
  return first_ + (std::int64_t{distance} - 1);
}

}  // namespace jackdaw::log
