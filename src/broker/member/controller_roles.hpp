// The components of the active controller. They exist only while this node leads the quorum and has applied all entries
// of earlier terms.
#pragma once

#include <memory>
#include <set>

#include "controller/active_controller.hpp"
#include "controller/auto_balancer.hpp"
#include "controller/broker_exclusions.hpp"
#include "controller/broker_watch.hpp"
#include "controller/leadership_checks.hpp"
#include "controller/request_fence.hpp"
#include "coordinator/active_coordinator.hpp"
#include "coordinator/record_appends.hpp"
#include "coordinator/registry_requests.hpp"
#include "state/cluster_clock.hpp"

namespace jackdaw::broker {

struct controller_roles {
  controller_roles(shard_context& control_shard, quorum& q, cluster_state& state, const cluster_clock& clock,
                   raft_term in_term, const std::set<broker_id>& down, const stopping_nodes& stopping,
                   active_coordinator::marker_function& markers)
      : term(in_term),
        outbox(control_shard, q),
        checks(q),
        fence(in_term, q.activity().last_data),
        controller(control_shard, q, state, outbox, stopping),
        watch(control_shard, q, state, controller, down),
        exclusions(control_shard, q, state, controller),
        balancer(control_shard, state, controller, outbox),
        appends(control_shard, q, state, outbox, checks),
        schemas(control_shard, state, &appends),
        coordinator(std::make_unique<active_coordinator>(
            coordinator_host(control_shard, clock, coordinator::limits_of_node(control_shard.config())),
            state.committed(), state.groups(), appends, markers)) {}
  // A request that the coordinator's destructor fails may be retried immediately, and must find no coordinator.
  ~controller_roles() { coordinator.reset(); }

  // As active_controller::submit. Coordinator records that are being batched go into the log first.
  void submit(decide_function decide, unique_function<void(result<void>)> done, const events::origin& from = {}) {
    appends.end_gathering();
    controller.submit(std::move(decide), std::move(done), from);
  }
  void submit_planned(decide_function decide, unique_function<void(result<void>)> done,
                      const events::origin& from = {}) {
    appends.end_gathering();
    controller.submit_planned(std::move(decide), std::move(done), from);
  }

  raft_term term;
  event_outbox outbox;
  leadership_checks checks;
  request_fence fence;
  active_controller controller;
  broker_watch watch;
  broker_exclusions exclusions;
  auto_balancer balancer;
  record_appends appends;
  registry_requests schemas;
  std::unique_ptr<active_coordinator> coordinator;  // null while stopping
};

// Null unless this node is the active controller.
using roles_ptr = std::unique_ptr<controller_roles>;

}  // namespace jackdaw::broker
