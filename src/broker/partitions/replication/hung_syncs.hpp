// A leader whose syncs hang stops the high watermark. It hands over each partition that its followers have stored, also
// if no other leader can confirm the fault, and returns when the sync has ended.
#pragma once

#include <unordered_set>

#include "context/shard_context.hpp"
#include "leader_handovers.hpp"
#include "partition_roles.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

class hung_syncs {
 public:
  hung_syncs(shard_context& shard, partition_table& table, partition_roles& roles, leader_handovers& handovers)
      : shard_(shard), table_(table), roles_(roles), handovers_(handovers) {}

  // No leader of this shard has completed a sync for so long, although one was waiting.
  void on_silence(duration silence);
  void on_stored(partition& p) {
    if (!given_up_.empty() && given_up_.erase(p.key()) != 0) roles_.writable_again(p);
  }

 private:
  task<> hand_over();

  shard_context& shard_;
  partition_table& table_;
  partition_roles& roles_;
  leader_handovers& handovers_;
  std::unordered_set<partition_key, partition_key_hash> given_up_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
