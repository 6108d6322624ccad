// Runs automatic balancing (controller/auto_balance.hpp): decides each step on a worker, submits it, and reports status
// changes as cluster events. It has no task or timer unless a new broker is being filled.
#pragma once

#include <memory>

#include "active_controller.hpp"

namespace jackdaw::controller {
class balancer;
}

namespace jackdaw::broker {

// Shard 0's thread only. Exists while this node is the active controller. All arguments outlive it.
class auto_balancer {
 public:
  auto_balancer(shard_context& control_shard, const cluster_state& state, active_controller& decides,
                event_outbox& outbox);

  // More entries have been applied.
  void applied();

 private:
  void wake();
  task<> run();

  shard_context& shard_;
  const cluster_state& state_;
  active_controller& decides_;
  event_outbox& outbox_;
  std::shared_ptr<controller::balancer> core_;  // shared with a worker, which can outlive this object
  raft_index last_change_;                      // of brokers or settings
  task_scope tasks_;
};

}  // namespace jackdaw::broker
