// A leader's part of a planned move (docs/development/internals.md, "Leader handover"): it holds Produce requests until
// it is replaced, and reports when its followers have every record that it has appended.
#pragma once

#include <chrono>
#include <unordered_map>
#include <vector>

#include "context/shard_context.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

// For one shard's partitions.
class leader_handovers {
 public:
  static constexpr duration replication_timeout = std::chrono::seconds(1);
  // Ends a handover whose controller has failed. It covers a slow commit of many thousand moves.
  static constexpr duration hold_timeout = std::chrono::seconds(5);

  struct leadership {
    partition_key key;
    leader_epoch epoch;
  };

  leader_handovers(shard_context& shard, partition_table& table) : shard_(shard), table_(table) {}

  // Returns false if an in-sync replica still lacks records at the timeout.
  task<bool> prepare(const std::vector<leadership>* partitions);
  void cancel(const std::vector<leadership>& partitions);
  bool holds(const partition& p) const;

 private:
  struct hold {
    leader_epoch epoch;
    time_point until;
  };
  using hold_map = std::unordered_map<partition_key, hold, partition_key_hash>;
  hold_map::iterator release(hold_map::iterator held);
  void expire();

  shard_context& shard_;
  partition_table& table_;
  // By key, because a partition's log can be opened during its handover.
  hold_map holds_;
  timer expiry_{shard_.timers, shard_.tasks};
};

}  // namespace jackdaw::broker
