// The active controller's part of excluding a slow broker (controller/excluded_brokers.hpp): it collects the leaders'
// reports and submits the decisions. A controller that is itself to be excluded first transfers its role.
#pragma once

#include <map>
#include <set>

#include "active_controller.hpp"
#include "jackdaw/controller/excluded_brokers.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class broker_exclusions {
 public:
  // All arguments outlive this.
  broker_exclusions(shard_context& control_shard, quorum& q, const cluster_state& state, active_controller& controller);

  void on_report(const controller::slow_follower_report& report);
  // More entries are applied.
  void applied();

 private:
  void check_after(duration delay);
  void check();
  bool transfers_role(broker_id excluded);
  std::set<broker_id> unresponsive_brokers();

  shard_context& shard_;
  quorum& quorum_;
  const cluster_state& state_;
  active_controller& controller_;
  controller::slow_follower_reports reports_;
  time_point started_;
  std::map<broker_id, time_point> silent_at_;  // when each broker was last found unresponsive
  time_point may_readmit_at_;
  time_point next_transfer_ = time_point::min();
  raft_index noted_;  // the last change of brokers that was checked
  timer next_check_{shard_.timers, shard_.quorum_scope};
};

}  // namespace jackdaw::broker
