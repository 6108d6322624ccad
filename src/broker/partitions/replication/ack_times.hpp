// Measures how long the replicas of this shard's leading partitions take to acknowledge appends, and summarizes that
// for replica::slow_followers. Each replica of a partition has at most one append being timed, so an event costs O(1),
// and a summary does not depend on the number of partitions. Without appends, nothing runs.
#pragma once

#include <map>

#include "ack_timer.hpp"
#include "context/shard_context.hpp"
#include "partitions/partition_events.hpp"

namespace jackdaw::broker {

class ack_times {
 public:
  ack_times(shard_context& shard, partition_events& events) : shard_(shard), events_(events) {}

  // Whether the replica is measured, from the next append on.
  void measure(ack_timers& timers, broker_id replica, bool is_measured);
  // `is_held` is false if the leader's own copy counts only after an fsync.
  void appended(ack_timers& timers, offset log_end, bool is_held);
  // The replica has the records before `end`.
  void acknowledged(ack_timers& timers, broker_id replica, offset end, offset log_end);
  // A fetch of the follower has reported a high write rate.
  void note_busy(broker_id follower);

 private:
  const std::shared_ptr<replica_acks>& acks_of(broker_id replica);
  time_point resumed_at();
  void summarize_later();
  void summarize();

  shard_context& shard_;
  partition_events& events_;
  std::map<broker_id, std::shared_ptr<replica_acks>> replicas_;
  time_point due_ = time_point::max();  // of the next summary
  time_point resumed_at_{};             // after this shard's last stall
  timer next_summary_{shard_.timers, shard_.tasks};
};

}  // namespace jackdaw::broker
