// Schedules automatic preferred leader elections: periodically, and soon after a restarted broker is in sync.
// Exists only on the active controller.
#pragma once

#include "active_controller.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/controller/catch_up.hpp"
#include "state/cluster_state.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class preferred_leaders {
 public:
  // All arguments outlive this object.
  preferred_leaders(shard_context& control_shard, const cluster_state& state, active_controller& controller);

  void brokers_changed();

 private:
  task<> submit(decide_function decide);
  task<> elect_periodically();
  task<> return_leaderships();

  shard_context& shard_;
  const cluster_state& state_;
  active_controller& controller_;
  controller::leadership_return return_;
  task_scope periodic_{shard_.quorum_scope};
  task_scope returning_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
