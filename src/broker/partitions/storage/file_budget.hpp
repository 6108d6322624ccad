// Keeps the open files of all logs below the limit of the process. Any shard may use the whole limit.
#pragma once

#include <cstddef>
#include <deque>
#include <utility>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

class file_budget {
 public:
  file_budget(const shard_context& shard, partition_table& table);

  // Before a partition's log is used.
  void use(partition& p);
  // After a batch of uses: when too many logs of the node have files open, half of them close theirs, busy logs last.
  // `sync` is called for logs whose files must be synced before they can be closed.
  template <class F>
  void keep(F&& sync) {
    if (must_release() && !waits_for_sync_) release(sync);
  }
  // A sync that keep() asked for may have ended, so that the log's files can be closed.
  void synced() noexcept { waits_for_sync_ = false; }

 private:
  void remove_closed();
  bool must_release();
  std::size_t release_target() const noexcept;
  bool release_one(partition& p);

  // A log that was used since the last look gets a second chance, so that busy logs keep their files open.
  template <class F>
  void release(F&& sync) {
    remove_closed();
    const auto target = release_target();
    std::size_t chances = with_files_.size();
    for (auto left = with_files_.size(); left != 0 && with_files_.size() > target;) {
      const auto key = with_files_.front();
      with_files_.pop_front();
      auto* p = table_.find(key);
      if (p == nullptr) continue;
      if (std::exchange(p->notes().files.was_used, false) && chances != 0) {
        --chances;
        with_files_.push_back(key);
        continue;
      }
      --left;
      if (release_one(*p)) continue;
      with_files_.push_back(key);
      sync(*p);
    }
    waits_for_sync_ = with_files_.size() > target;
  }

  const shard_context& shard_;
  partition_table& table_;
  time_point last_reclaim_ = time_point::min();
  bool waits_for_sync_ = false;
  std::deque<partition_key> with_files_;  // partitions with a slot, the longest unused rather at the front
};

}  // namespace jackdaw::broker
