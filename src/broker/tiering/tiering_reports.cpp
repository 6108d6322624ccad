// What tiered storage adds to activity reports and to `jackdaw log explain`.
#include "backup_leaders.hpp"
#include "handlers/topics/log_outlook.hpp"
#include "jackdaw/log/outlook.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/restart_grace.hpp"
#include "store_jobs.hpp"
#include "tiered_logs.hpp"
#include "tiering.hpp"
#include "tiering_feature.hpp"
#include "tiering_pools.hpp"
#include "upload_status.hpp"

namespace jackdaw::broker {
namespace {

const char* outlook_reason(upload_state state) noexcept {
  switch (state) {
    case upload_state::not_replicated: return "high_watermark";
    case upload_state::open_transaction: return "transaction";
    case upload_state::copy_lag: return "copy_lag";
    case upload_state::copy_disabled: return "copy_disabled";
    case upload_state::store_unverified: return "store_unverified";
    case upload_state::uploading: return "uploading";
    case upload_state::failed: return "upload_failed";
    case upload_state::not_leader: return "not_uploaded";
    default: return "upload_queued";
  }
}

const char* outlook_reason(log::local_reason reason, upload_state upload) noexcept {
  switch (reason) {
    case log::local_reason::deletable: return "deletable";
    case log::local_reason::active: return "active_segment";
    case log::local_reason::not_uploaded: break;
    case log::local_reason::not_replicated: return "high_watermark";
    case log::local_reason::not_flushed: return "sync";
    case log::local_reason::store_missing: return "store_unverified";
    case log::local_reason::copy_disabled: return "copy_disabled";
    case log::local_reason::local_retention: return "local_retention";
    case log::local_reason::earlier_segment: return "earlier_segment";
  }
  return outlook_reason(upload);
}

}  // namespace

void tiering_feature::describe_node(activity_report& out) {
  if (!parts_) return;
  auto& remote_pools = tiering_pools_of(shard_);
  out.store.is_remote_store_unverified = remote_pools.remote_marker != marker_state::present;
  if (shard_.image->remote_roots().empty()) return;
  if (remote_pools.remote_owner == owner_state::other)
    out.store.root_of_other_cluster = shard_.image->remote_roots().back();
  out.store.undecided_root = undecided_root(shard_);
  out.store.root_dispute = open_dispute(shard_);
  out.store.is_in_restart_grace =
      tier::is_in_restart_grace(remote_pools.remote_root.lock()->view.claim, shard_.dynamic.remote.restart_grace_ms);
  const auto known = remote_pools.bad_objects.lock();
  const auto& failures = known->current(*shard_.image, shard_.now.steady);
  out.store.bad_objects = static_cast<std::int32_t>(failures.size());
  if (!failures.empty()) out.store.bad_object = failures.begin()->second.description;
}

void tiering_feature::describe_shard(activity_report& out) {
  if (!parts_) return;
  out.store.stale_checkpoint_cause = shard_.partitions.tiering_counters().stale_checkpoint_cause;
  parts_->backups->add_failing_uploads(out.store);
  parts_->backups->add_delayed_uploads(out.delayed);
  const auto interval = duration_of_ms(shard_.config().remote.snapshot_interval_ms);
  for (const auto& [id, remote] : shard_.image->remote_topics()) {
    const auto* topic = remote.is_tiered ? shard_.image->find_topic(id) : nullptr;
    for (std::int32_t i = 0; topic != nullptr && i < topic->partition_count(); ++i) {
      const auto* p = shard_.partitions.find_open({id, partition_id{i}});
      if (p == nullptr) continue;
      const auto status = upload_status_of(*parts_, *p);
      const auto& error = status.last_error;
      if (!error.empty() || is_upload_overdue(std::max(status.oldest_pending, status.recovery_point_overdue), interval))
        out.delayed.add(topic->name());
      if (!error.empty() && ++out.store.failing_uploads == 1)
        out.store.upload_error = topic->name() + '-' + std::to_string(i) + ": " + error;
    }
  }
}

void tiering_feature::describe_log(const partition& p, log_description& out) {
  if (!p.log().config().remote_storage_enable) return;
  const auto upload = parts_ ? upload_status_of(*parts_, p) : upload_status{.state = upload_state::store_unverified};
  auto& t = out.message.tiered;
  t.local_start_offset = p.log().local_log_start_offset().value();
  t.local_retention_ms = p.log().config().effective_local_retention_ms();
  t.local_retention_bytes = p.log().config().effective_local_retention_bytes();
  out.upload_error = upload.last_error;
  t.upload_error = out.upload_error;
  if (const auto* remote = shard_.image->find_remote_log(p.topic_id(), p.name().partition)) {
    if (!remote->ranges.empty()) t.tiered_end_offset = remote->end.value();
    t.remote_bytes = remote->size_bytes();
  }
  const auto limits = local_limits_of(shard_, p);
  const bool is_moving = shard_.partitions.find_move(p).has_value();
  for (const auto& s : log::retained_segments(p.log(), limits)) {
    const std::string_view reason =
        is_moving && s.reason == log::local_reason::deletable ? "moving" : outlook_reason(s.reason, upload.state);
    if (t.local_ranges.empty() || t.local_ranges.back().reason != reason) {
      auto& added = t.local_ranges.emplace_back();
      added.base_offset = s.segment.base.value();
      added.reason = reason;
      if (s.reason == log::local_reason::local_retention && t.local_retention_ms >= 0)
        added.expires_at_ms = or_never(add_ms(s.newest, t.local_retention_ms));
    }
    auto& range = t.local_ranges.back();
    range.end_offset = s.segment.end.value();
    range.size_bytes += static_cast<std::int64_t>(s.segment.size_bytes);
    ++range.segment_count;
  }
  out.rolls_at = std::max(tiered_roll_due(shard_, p, limits), shard_.now.wall);
}

}  // namespace jackdaw::broker
