// An ordered set of partitions that takes about one byte per member when members are adjacent.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <span>
#include <utility>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::metadata {

class partition_set {
  // A bitmap for each block of 64 partitions, by topic ID and first partition. No bitmap is zero.
  using blocks = std::map<std::pair<uuid, std::int32_t>, std::uint64_t>;

 public:
  using value_type = std::pair<uuid, partition_id>;

  // In the order of topic IDs, then partitions.
  class iterator {
   public:
    using iterator_category = std::input_iterator_tag;
    using value_type = partition_set::value_type;
    using difference_type = std::ptrdiff_t;

    iterator() = default;
    explicit iterator(blocks::const_iterator block) noexcept : block_(block) {}

    value_type operator*() const noexcept {
      return {block_->first.first, partition_id{block_->first.second + std::countr_zero(remaining())}};
    }
    iterator& operator++() noexcept {
      visited_ |= std::uint64_t{1} << std::countr_zero(remaining());
      if (remaining() == 0) *this = iterator(std::next(block_));
      return *this;
    }
    void operator++(int) noexcept { ++*this; }
    bool operator==(const iterator&) const noexcept = default;

   private:
    std::uint64_t remaining() const noexcept { return block_->second & ~visited_; }

    blocks::const_iterator block_;
    std::uint64_t visited_ = 0;
  };

  iterator begin() const noexcept { return iterator(blocks_.begin()); }
  iterator end() const noexcept { return iterator(blocks_.end()); }
  bool empty() const noexcept { return blocks_.empty(); }
  bool contains(const value_type& partition) const noexcept;

  void insert(const value_type& partition) { insert(partition.first, {&partition.second, 1}); }
  // Fastest if `partitions` is sorted.
  void insert(const uuid& topic_id, std::span<const partition_id> partitions);
  void erase_topic(const uuid& topic_id);

  bool operator==(const partition_set&) const = default;

 private:
  blocks blocks_;
};

}  // namespace jackdaw::metadata
