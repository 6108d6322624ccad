// The replicated state of a share group (KIP-932): its members, and its progress in each partition. All records before
// a partition's start are done; from there on the batches tell their state. Records outside all batches haven't been
// delivered to a member yet.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/coordinator/runtime/stored_members.hpp"
#include "jackdaw/metadata/share_group_records.hpp"

namespace jackdaw::coordinator {

struct share_partition_key {
  uuid topic;
  partition_id partition;
  auto operator<=>(const share_partition_key&) const = default;
};

// Puts the `changed` batches in place of the `known` ones at the same offsets, and drops offsets before `start`. Both
// lists ascend, and so does the result, in which equal neighbours are one batch.
std::vector<metadata::share_batch> merge_batches(const std::vector<metadata::share_batch>& known,
                                                 const std::vector<metadata::share_batch>& changed, offset start);

class stored_share_group : public stored_members<metadata::share_group_head, metadata::share_member> {
 public:
  // The progress in a partition, in the form of the change that makes it from nothing.
  using partition_state = metadata::share_partition_change;
  using partition_map = metadata::persistent_map<share_partition_key, std::shared_ptr<const partition_state>>;

  const partition_map& partitions() const noexcept { return partitions_; }
  // Null if there is none. Valid until the next replay.
  using stored_members::find;
  const partition_state* find(const share_partition_key& key) const noexcept {
    const auto* found = partitions_.find(key);
    return found ? found->get() : nullptr;
  }
  std::size_t bytes() const noexcept { return stored_members::bytes() + partition_bytes_; }

  // `edit` is the id of the table that owns this object.
  void replay(metadata::edit_id edit, const metadata::share_group_change& c);
  // The changes that make this state from an empty one, none of them very large.
  void for_each_change(const std::function<void(metadata::share_group_change)>& yield) const;
  bool operator==(const stored_share_group& other) const;

 private:
  void replay(metadata::edit_id edit, const metadata::share_partition_change& p);

  partition_map partitions_;
  std::size_t partition_bytes_ = 0;
};

}  // namespace jackdaw::coordinator
