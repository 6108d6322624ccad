// Roles in topics that are mirrors, or once were.
#include "failback_truncation.hpp"
#include "partition_roles.hpp"

namespace jackdaw::broker {

bool partition_roles::must_apply_fork(hosted_partition& p, const metadata::partition_state& state) {
  const auto* mirror = shard_.image->find_mirror(p.topic_id);
  if (mirror == nullptr || mirror->fork_epoch == p.applied_fork_epoch) return false;
  const bool needs_leader = failback_needs_leader(shard_, p);
  if (!needs_leader && !p.log->is_truncating() && !failback_truncation_of(shard_, p)) {
    p.applied_fork_epoch = mirror->fork_epoch;
    return false;
  }
  resign(p, protocol::error_code::not_leader_or_follower, "this replica is truncating its log for a failback");
  p.epoch = state.leader_epoch;
  if (needs_leader) return true;
  if (!failbacks_) failbacks_ = std::make_unique<failback_truncator>(shard_, table_, steps_);
  failbacks_->start(p);
  return true;
}

// A mirror's epoch history has only the source's epochs.
void partition_roles::begin_epoch(hosted_partition& p) {
  p.must_abort_mirrored = p.is_promoted();
  if (p.is_mirror()) {
    drop_unused_epoch(p);
  } else {
    p.log->assign_epoch(p.epoch, p.log->log_end_offset());
  }
}

void partition_roles::log_restarted(hosted_partition& p) {
  const auto& topic = *shard_.image->find_topic(p.topic_id);
  // The new leader state starts with the high watermark at the log start offset, and no follower's position.
  resign(p, protocol::error_code::not_leader_or_follower, "the log start offset has changed");
  p.committed_before = p.log->log_end_offset();
  p.log_was_replayed();
  progress_.note_checkpoints(p);
  follow(p, topic);
}

}  // namespace jackdaw::broker
