// The rules for the partitions of topics that are mirrors, or once were:
//
//   - A mirror rejects Produce requests and ignores transaction markers.
//   - After a promotion, each leader first aborts the source's open transactions.
//   - After a failback, each replica quarantines the records that the new primary cluster never received, before it
//     takes a role. The decision needs only the log and the metadata, so a restart repeats or resumes it.
#pragma once

#include "mirror_appends.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {

// Of the failback that the log has been checked for since it was opened; -1 if none.
leader_epoch applied_fork_epoch(const partition& p) noexcept;

class mirror_partitions final : private partition_extension {
 public:
  mirror_partitions(shard_context& shard, partition_store& partitions);

  mirror_appends& appends() noexcept { return appends_; }

 private:
  std::optional<std::string_view> obstacle_to(replica::role role, partition& p) override;
  task<> prepare(partition_key key, leader_epoch epoch) override;
  void on_leading(partition& p) override;
  bool admits(partition& p, append_item& item) override;
  void limit(const partition& p, deletion_limits& limits) const override;

  // True if none of the source's transactions is open.
  bool abort_source_transactions(partition& p);

  shard_context& shard_;
  partition_store& partitions_;
  mirror_appends appends_;
};

}  // namespace jackdaw::broker
