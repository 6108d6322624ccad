// Makes an elected leader's log continue the committed remote log. The partition is offline meanwhile.
//
//   behind or diverged --restart at the tiered end--> markers are missing --append them--> the broker leads
//
// Each step is derived from the log and the image, so any later leader resumes after a crash or an election. A cleanly
// elected leader needs no step, and thus no store.
#pragma once

#include <set>

#include "follower_steps.hpp"
#include "jackdaw/tier/restart_point.hpp"

namespace jackdaw::broker {

class leader_reconciler {
 public:
  leader_reconciler(shard_context& shard, partition_table& table, follower_steps& steps)
      : shard_(shard), table_(table), steps_(steps) {}

  bool is_reconciled(const hosted_partition& p) const;
  // Retries while this broker is the elected leader, then has the partition take its role.
  void start(const hosted_partition& p);

 private:
  // Null unless the partition waits to lead.
  hosted_partition* find_elected(const partition_key& key) const;
  task<> run(partition_key key);
  task<> attempt(partition_key key, leader_epoch epoch, offset tiered_end);
  // Null if the attempt is outdated or the log is busy.
  hosted_partition* find_writable(const partition_key& key, leader_epoch epoch, offset tiered_end) const;
  log_truncation restart_of(const hosted_partition& p, tier::restart_point& point) const;
  bool complete_transactions(hosted_partition& p, const tier::restart_point& point);
  const metadata::remote_log* remote_log_of(const hosted_partition& p) const;

  shard_context& shard_;
  partition_table& table_;
  follower_steps& steps_;
  std::set<partition_key> running_;
  const hosted_partition* taking_role_ = nullptr;  // its remaining transactions are really open
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
