// One topic as the image holds it. Partitions lie in chunks, so that changing one of ten thousand copies a chunk and
// the list of chunks, not the partitions.
#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/metadata/persistent_map.hpp"
#include "jackdaw/metadata/records.hpp"
#include "jackdaw/metadata/state_pool.hpp"

namespace jackdaw::metadata {

class topic : public boost::intrusive_ref_counter<topic> {
 public:
  static constexpr std::size_t chunk_size = 32;

  topic(edit_id edit, std::string name, const uuid& id, leader_epoch restored_epoch = leader_epoch{0})
      : name_(std::move(name)), id_(id), restored_epoch_(restored_epoch), edit_(edit) {}
  // A copy that shares the chunks, for `edit` to change.
  topic(edit_id edit, const topic& other)
      : boost::intrusive_ref_counter<topic>(),
        name_(other.name_),
        id_(other.id_),
        chunks_(other.chunks_),
        partition_count_(other.partition_count_),
        allocated_count_(other.allocated_count_),
        restored_epoch_(other.restored_epoch_),
        edit_(edit) {}

  const std::string& name() const noexcept { return name_; }
  const uuid& id() const noexcept { return id_; }
  // The first leader epoch of a topic that a topic restore created, and otherwise 0.
  leader_epoch restored_epoch() const noexcept { return restored_epoch_; }
  // Partitions are 0 to partition_count() - 1.
  std::int32_t partition_count() const noexcept { return partition_count_; }
  // The number of partitions without `is_unallocated`.
  std::int32_t allocated_count() const noexcept { return allocated_count_; }
  bool has(partition_id p) const noexcept { return p.value() >= 0 && p.value() < partition_count_; }
  // Lives as long as this topic. Asserts has(p). Partitions with equal states usually return the same object.
  const partition_state& partition(partition_id p) const;

  // Only image_builder changes topics, and only those of its own edit.
  edit_id edit() const noexcept { return edit_; }
  void append(pooled_state_ptr pooled);
  void replace(partition_id p, pooled_state_ptr pooled);

  bool operator==(const topic& other) const;

 private:
  struct chunk : boost::intrusive_ref_counter<chunk> {
    edit_id edit;
    std::vector<pooled_state_ptr> partitions;
  };
  chunk& owned(std::size_t index);

  std::string name_;
  uuid id_;
  std::vector<boost::intrusive_ptr<chunk>> chunks_;
  std::int32_t partition_count_ = 0;
  std::int32_t allocated_count_ = 0;
  leader_epoch restored_epoch_;
  edit_id edit_;
};

// Shared and never changed once it is in a published image.
using topic_ptr = boost::intrusive_ptr<topic>;

}  // namespace jackdaw::metadata
