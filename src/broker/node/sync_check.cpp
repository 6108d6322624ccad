#include "sync_check.hpp"

#include "entry/shard_state.hpp"
#include "jackdaw/controller/catch_up.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

sync_status sync_check::status(const shard_state& control_shard) {
  const broker_id self = control_shard.node_id();
  const auto* raft = control_shard.metadata->raft();
  const bool has_quorum =
      raft != nullptr && (raft->is_leader() ? raft->has_committed_in_term() : raft->has_caught_up());
  if (!has_quorum) return sync_status::waiting_for_quorum;
  // A voter with a new disk is an observer until it has been added again.
  const bool should_vote =
      control_shard.config().is_controller && (raft->voters().contains(self) || raft->voters().is_vacant(self));
  if (should_vote && raft->role() == raft::node_role::observer) return sync_status::waiting_for_quorum;
  if (const auto lagging = controller::find_lagging_replica(*control_shard.image, self, lagging_)) {
    lagging_ = *lagging;
    return sync_status::waiting_for_replicas;
  }
  return sync_status::in_sync;
}

}  // namespace jackdaw::broker
