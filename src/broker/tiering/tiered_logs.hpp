// What the cluster metadata means for the local log of a tiered partition.
#pragma once

#include "context/shard_context.hpp"
#include "jackdaw/log/local_retention.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {

// Raises the log start offset to the committed remote start, but not above the high watermark: the records there may
// still be truncated. A leader also lowers it to that start, so that it serves all remote records.
void apply_remote_start(const shard_context& shard, partition& p);
// Whether the bucket has committed records. The log start offset then follows only the committed start.
bool has_remote_ranges(const shard_context& shard, const partition& p);

log::local_limits local_limits_of(const shard_context& shard, const partition& p);
// Whether the leader has transactional records that are not uploaded, and its topic has no recovery point objective.
// Checkpoints wait for such records, so they get tier::checkpoint_objective_ms().
bool has_implicit_objective(const shard_context& shard, const partition& p);
// The log's configuration with that objective.
log::log_config upload_config_of(const shard_context& shard, const partition& p);
// log::roll_due() for this replica.
timestamp_ms tiered_roll_due(const shard_context& shard, const partition& p, const log::local_limits& limits);

}  // namespace jackdaw::broker
