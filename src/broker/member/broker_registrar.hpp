// Handles the registrations, heartbeats and controlled shutdowns of brokers on the active controller. It outlives the
// controller's roles, because a response can be due after this node has lost the leadership.
#pragma once

#include <vector>

#include "controller_roles.hpp"
#include "quorum/broker_requests.hpp"

namespace jackdaw::broker {

class peer_liveness;

// Shard 0's thread only.
class broker_registrar {
 public:
  using answer_function = unique_function<void(const broker_answer&)>;

  // All arguments outlive the requests.
  broker_registrar(shard_context& control_shard, quorum& q, cluster_state& state, peer_liveness& liveness,
                   const roles_ptr& roles, const std::vector<metadata::record>& first_users)
      : shard_(control_shard),
        quorum_(q),
        state_(state),
        liveness_(liveness),
        roles_(roles),
        first_users_(first_users) {}

  // `done` runs once, immediately or later; with NOT_CONTROLLER unless this node is the active controller.
  void on_request(const broker_request& request, answer_function done);

 private:
  void submit(decide_function decide, unique_function<void(result<void>)> done);
  void on(const registration_request& request, answer_function done);
  void on(const heartbeat_request& request, answer_function done);
  void shut_down(const heartbeat_request& request, answer_function done);
  void respond_when_moved(broker_id id, const broker_answer& begun, answer_function done);

  shard_context& shard_;
  quorum& quorum_;
  cluster_state& state_;
  peer_liveness& liveness_;
  const roles_ptr& roles_;
  const std::vector<metadata::record>& first_users_;  // written if a registration creates the cluster
};

}  // namespace jackdaw::broker
