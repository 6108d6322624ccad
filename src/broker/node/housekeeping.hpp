// The timers of a node's periodic work: retention, expiry, checkpoints, and the check that the disks are still there.
// Other parts do the work.
#pragma once

namespace jackdaw::broker {

class shard_state;
struct periodic_needs;

// Called once on shard 0, at the start; the tasks repeat as long as the shard is there.
void start_housekeeping(shard_state& s);

// On shard 0: writes where the logs of each data directory begin, if that has changed. One write of a directory runs at
// a time, and the changes of meanwhile follow it at once.
void write_log_starts(shard_state& control_shard);
void write_recovery_points(shard_state& control_shard);

// Other shards have no periodic timers. Shard 0 wakes them if they need periodic work.
periodic_needs periodic_needs_of(const shard_state& s);

}  // namespace jackdaw::broker
