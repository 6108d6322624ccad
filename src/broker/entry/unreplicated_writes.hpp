// Admits acks=0 and acks=1 writes to replicated topics. Replacing a leader that still accepts such writes would lose
// them, so a topic's first write waits until the topic is excluded from fast failover (liveness/fast_failover.hpp).
//
//   unknown --first write--> pending --the exclusion is committed--> admitted --no writes for minutes--> unknown
#pragma once

#include <unordered_map>

#include "context/waits.hpp"

namespace jackdaw::broker {

class shard_state;

// One per shard, for the requests of that shard's connections.
class unreplicated_writes {
 public:
  explicit unreplicated_writes(shard_state& shard);

  // Whether jackdaw.fast.failover is `safe`. Otherwise, writes need no admission.
  bool is_enabled() const noexcept { return is_enabled_; }
  bool needs_admission(const metadata::topic& topic, partition_id partition) const;
  // False: the request must wait in lost_leaders, which is woken when the topic is admitted.
  bool admit(const uuid& topic);

  // This broker has lost or regained contact with the voters.
  // `bypass_hold`: acks=0 and acks=1 writes continue while other requests are held (held_requests.hpp).
  void note_unreachable(bool bypass_hold);
  bool bypasses_hold() const noexcept;

 private:
  struct topic_state {
    bool is_admitted = false;
    time_point last_write{};
  };

  task<> exclude_while_in_use(uuid topic);

  shard_state& shard_;
  bool is_enabled_;
  std::unordered_map<uuid, topic_state> topics_;
  time_point bypass_until_ = time_point::min();
  task_scope tasks_;
};

}  // namespace jackdaw::broker
