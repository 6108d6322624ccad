#include "jackdaw/metadata/partition_set.hpp"

namespace jackdaw::metadata {
namespace {

constexpr std::int32_t block_mask = 63;

std::int32_t block_start(partition_id p) noexcept { return p.value() & ~block_mask; }
std::uint64_t block_bit(partition_id p) noexcept { return std::uint64_t{1} << (p.value() & block_mask); }

}  // namespace

bool partition_set::contains(const value_type& partition) const noexcept {
  const auto block = blocks_.find({partition.first, block_start(partition.second)});
  return block != blocks_.end() && (block->second & block_bit(partition.second)) != 0;
}

void partition_set::insert(const uuid& topic_id, std::span<const partition_id> partitions) {
  auto block = blocks_.end();
  for (const partition_id p : partitions) {
    if (block == blocks_.end() || block->first.second != block_start(p))
      block = blocks_.try_emplace(blocks_.end(), {topic_id, block_start(p)});
    block->second |= block_bit(p);
  }
}

void partition_set::erase_topic(const uuid& topic_id) {
  blocks_.erase(blocks_.lower_bound({topic_id, 0}), blocks_.upper_bound({topic_id, INT32_MAX}));
}

}  // namespace jackdaw::metadata
