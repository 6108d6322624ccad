#include "tiered_logs.hpp"

#include <algorithm>

#include "context/node_pools.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/log/tiered.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/checkpoint.hpp"
#include "jackdaw/tier/reconciliation.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

// The start that a quorum recovery found can be a copied cluster's, which never uploaded these records. They are
// quarantined when the log restarts.
bool awaits_quarantine(const metadata::remote_log& remote, const partition& p) {
  const auto last_epoch = p.last_record_epoch();
  return remote.start > p.log().log_end_offset() && last_epoch >= leader_epoch{0} && !p.is_mirror() &&
         recovery_generation(last_epoch) < recovery_generation(p.epoch());
}

// A replica that fell behind, for example on a full disk, must be able to delete segments too. But records from before
// a quorum recovery may differ from the uploaded ones, and are then quarantined.
bool is_covered_by(const metadata::remote_log& remote, const partition& p) {
  const auto relation = tier::relation_to(remote, p.log().epochs(), p.log().log_end_offset());
  if (relation != tier::log_relation::behind) return relation == tier::log_relation::continues;
  if (awaits_quarantine(remote, p)) return false;
  const auto last_epoch = p.last_record_epoch();
  return remote.ranges.empty() ||
         recovery_generation(last_epoch) >= recovery_generation(remote.ranges.back().last_epoch);
}

// A stale image would bring deleted records back. A leader's image has all commits of earlier leaders, and those of
// this broker's earlier processes if it has the registration of this one. A follower's image can lag.
bool may_lower_log_start(const shard_context& shard, const partition& p) {
  const auto* self = shard.image->find_broker(shard.node_id());
  return p.as_leading() != nullptr && self != nullptr && self->incarnation == shard.server().incarnation &&
         has_remote_ranges(shard, p) &&
         p.log().config().remote_generation == shard.image->remote_generation_of(p.topic_id()).value();
}

}  // namespace

bool has_remote_ranges(const shard_context& shard, const partition& p) {
  if (!p.log().config().remote_storage_enable) return false;
  const auto* remote = shard.image->find_remote_log(p.topic_id(), p.name().partition);
  return remote != nullptr && !remote->ranges.empty();
}

void apply_remote_start(const shard_context& shard, partition& p) {
  const auto* remote = shard.image->find_remote_log(p.topic_id(), p.name().partition);
  if (remote == nullptr || awaits_quarantine(*remote, p)) return;
  const offset start = std::min(remote->start, p.high_watermark());
  if (start > p.log().log_start_offset() || (start < p.log().log_start_offset() && may_lower_log_start(shard, p)))
    static_cast<void>(p.set_log_start(start, start_reason::remote_log));
}

log::local_limits local_limits_of(const shard_context& shard, const partition& p) {
  const auto* remote = shard.image->find_remote_log(p.topic_id(), p.name().partition);
  const bool is_uploaded = remote != nullptr && is_covered_by(*remote, p);
  return {.high_watermark = p.high_watermark(),
          .tiered_end = is_uploaded ? remote->end : offset{0},
          .now = shard.now.wall,
          .has_store =
              shard.server().remote_store != nullptr && tiering_pools_of(shard).remote_marker != marker_state::missing};
}

bool has_implicit_objective(const shard_context& shard, const partition& p) {
  const auto& config = p.log().config();
  const offset transactions_end = log::transactions_end(p.log());
  if (transactions_end <= p.log().log_start_offset() || p.as_leading() == nullptr || !config.remote_storage_enable ||
      config.remote_log_copy_disable || config.remote_max_local_only_ms >= 0)
    return false;
  const auto* remote = shard.image->find_remote_log(p.topic_id(), p.name().partition);
  return remote == nullptr || transactions_end > remote->end;
}

log::log_config upload_config_of(const shard_context& shard, const partition& p) {
  auto config = p.log().config();
  if (has_implicit_objective(shard, p))
    config.remote_max_local_only_ms = tier::checkpoint_objective_ms(shard.config().remote.snapshot_interval_ms);
  return config;
}

timestamp_ms tiered_roll_due(const shard_context& shard, const partition& p, const log::local_limits& limits) {
  const auto min_age_ms = std::min<std::int64_t>(shard.config().log_retention_check_interval_ms, 30'000);
  const auto due = log::roll_due(p.log(), limits.tiered_end, p.as_leading() != nullptr, min_age_ms);
  if (!has_implicit_objective(shard, p)) return due;
  const auto last = log::local_segments(p.log(), p.log().log_end_offset() - 1);
  if (last.empty() || !last.back().is_active) return due;
  return std::min(due, log::upload_due(upload_config_of(shard, p), last.back().first_arrival));
}

}  // namespace jackdaw::broker
