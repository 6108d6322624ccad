// Roles in partitions that have no log yet.
#include "partition_roles.hpp"

namespace jackdaw::broker {

// Broker epochs are omitted: whichever process runs a replica, it lacks no record.
void partition_roles::propose_allocation(const partition_key& key, const metadata::partition_state& state) {
  replica::isr_proposal unchanged;
  unchanged.isr.assign(state.isr.begin(), state.isr.end());
  unchanged.epochs.resize(state.isr.size());
  unchanged.partition_epoch = state.partition_epoch.value();
  if (proposer_) proposer_(key, state.leader_epoch, unchanged);
}

void partition_roles::assign_placeholder(hosted_partition& p, const metadata::topic& topic) {
  const auto& state = topic.partition(p.name.partition);
  const offset zero{0};
  p.epoch = state.leader_epoch;
  p.committed_before = zero;
  if (state.leader == shard_.node_id()) {
    replica::partition_leader::start start;
    start.self = state.leader;
    start.leader_epoch = state.leader_epoch;
    // No follower has anything to confirm.
    start.replicas = start.isr = {&state.leader, 1};
    start.log_end = start.high_watermark = zero;
    p.role.emplace<leading>(leading{replica::partition_leader(start, configs_.of_leaders(topic), shard_.now.steady)});
    if (!p.is_mirror()) p.log->assign_epoch(state.leader_epoch, zero);
  } else if (state.leader != broker_id{}) {
    p.role.emplace<following>(
        following{state.leader, replica::partition_follower(p.epoch, {zero, zero, {}}, zero, {})});
  }
}

}  // namespace jackdaw::broker
