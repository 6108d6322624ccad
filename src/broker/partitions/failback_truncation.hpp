// After a failback, each replica quarantines the records that the new primary cluster never received. The partition is
// offline meanwhile. The decision needs only the log and the image, so a restart repeats or resumes it.
#pragma once

#include <optional>
#include <set>

#include "follower_steps.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::broker {

// Nothing if the log has no records beyond the partition's fork point.
std::optional<log_truncation> failback_truncation_of(const shard_context& shard, const hosted_partition& p);
// After the next promotion, the truncation depends on whether another replica leads. Truncating only the diverged tail
// too early would hide that a compacted log must be copied again.
bool failback_needs_leader(const shard_context& shard, const hosted_partition& p);

// Removes a last leader epoch that has no records, because the next batch may have an earlier one. An empty mirror
// keeps the source's epoch: nothing else shows that its log end offset is from after the failback.
void drop_unused_epoch(hosted_partition& p);

class failback_truncator {
 public:
  failback_truncator(shard_context& shard, partition_table& table, follower_steps& steps)
      : shard_(shard), table_(table), steps_(steps) {}

  // Retries until the log is truncated, then has the partition take its role.
  void start(const hosted_partition& p);

 private:
  // Null if the partition is gone, or its fork point has been applied.
  hosted_partition* find_pending(const partition_key& key) const;
  task<> run(partition_key key);
  task<> attempt(partition_key key);

  shard_context& shard_;
  partition_table& table_;
  follower_steps& steps_;
  std::set<partition_key> running_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
