// Runs automatic balancing (controller/auto_balance.hpp) and self-healing (controller/self_healing.hpp): decides each
// step on a worker, submits it, and reports cluster events. A single task runs both, healing first, so they never
// compete for a move. There is no task or timer unless self-healing is enabled or a new broker is being filled.
#pragma once

#include <memory>

#include "active_controller.hpp"

namespace jackdaw::controller {
class balancer;
struct disk_samples;
}  // namespace jackdaw::controller

namespace jackdaw::broker {

// Shard 0's thread only. Exists while this node is the active controller. All arguments outlive it.
class auto_balancer {
 public:
  auto_balancer(shard_context& control_shard, const cluster_state& state, active_controller& decides,
                event_outbox& outbox);

  // More entries have been applied.
  void applied();
  bool is_healing_stalled() const noexcept { return is_healing_stalled_; }

 private:
  void wake();
  task<> run();
  struct progress;
  task<> balance(const controller::disk_samples* samples, progress* made);

  shard_context& shard_;
  const cluster_state& state_;
  active_controller& decides_;
  event_outbox& outbox_;
  std::shared_ptr<controller::balancer> core_;  // shared with a worker, which can outlive this object
  raft_index last_change_;                      // of brokers or settings
  bool has_healing_work_;                       // self-healing is enabled, or its moves may have to be cancelled
  bool is_healing_stalled_ = false;
  task_scope tasks_;
};

}  // namespace jackdaw::broker
