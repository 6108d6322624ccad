// A leader whose syncs hang stops the high watermark. It hands over each partition that its followers have stored, also
// if no other leader can confirm the fault, and returns when the sync has ended. Each log directory counts separately.
#pragma once

#include <cstddef>
#include <unordered_set>
#include <vector>

#include "context/shard_context.hpp"
#include "context/timer.hpp"
#include "leader_handovers.hpp"
#include "partition_roles.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

class hung_syncs {
 public:
  hung_syncs(shard_context& shard, partition_table& table, partition_roles& roles, leader_handovers& handovers)
      : shard_(shard),
        table_(table),
        roles_(roles),
        handovers_(handovers),
        directories_(shard.storage().directory_count()) {}

  void on_append(const partition& p);
  void on_stored(partition& p);

 private:
  using key_set = std::unordered_set<partition_key, partition_key_hash>;
  struct directory_state {
    key_set waiting;        // led here, with records that are not stored
    int silent_checks = 0;  // since its last sync. Unlike a time, this does not grow while the shard is stalled.
  };

  void check_later();
  void check();
  task<> hand_over(std::size_t directory);

  shard_context& shard_;
  partition_table& table_;
  partition_roles& roles_;
  leader_handovers& handovers_;
  std::vector<directory_state> directories_;
  key_set given_up_;
  task_scope tasks_{shard_.tasks};
  timer next_check_{shard_.timers, tasks_};
};

}  // namespace jackdaw::broker
