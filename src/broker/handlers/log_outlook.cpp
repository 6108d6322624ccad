#include "log_outlook.hpp"

#include "context/waits.hpp"
#include "jackdaw/log/outlook.hpp"
#include "jackdaw/protocol/messages/log_outlook.hpp"
#include "partitions/tiered_logs.hpp"
#include "tiering/upload_status.hpp"

namespace jackdaw::broker {
namespace {

using outlook_message = protocol::log_outlook;

// In messages -1 stands for never.
std::int64_t or_never(timestamp_ms t) noexcept { return t.value == INT64_MAX ? -1 : t.value; }

// What is known of the log without reading its files.
outlook_message known_of(const shard_state& owner, const hosted_partition& p) {
  const auto& config = p.log->config();
  outlook_message m;
  m.asked_at_ms = owner.now.wall.value;
  m.is_leader = p.as_leading() != nullptr;
  m.deletes = config.cleanup_delete;
  m.compacts = config.cleanup_compact;
  m.log_start_offset = p.log->log_start_offset().value();
  m.log_end_offset = p.log->log_end_offset().value();
  m.high_watermark = p.high_watermark().value();
  m.last_stable_offset = p.last_stable_offset().value();
  m.size_bytes = static_cast<std::int64_t>(p.log->size_bytes());
  m.segment_count = static_cast<std::int32_t>(p.log->segment_count());
  m.segment_bytes = config.segment_bytes;
  m.retention_ms = config.retention_ms;
  m.retention_bytes = config.retention_bytes;
  m.is_cleaner_enabled = owner.config().log_cleaner_enable && owner.dynamic.cleaner.threads > 0;
  m.min_dirty_ratio = config.min_cleanable_dirty_ratio;
  m.min_lag_ms = config.min_compaction_lag_ms;
  m.max_lag_ms = config.max_compaction_lag_ms;
  m.tombstones_kept_ms = config.delete_retention_ms;
  m.is_running = owner.partitions.cleaner().is_cleaning(p.key());
  return m;
}

void add(outlook_message& m, const log::log_outlook& outlook, const log::log_config& config) {
  m.active_base_offset = outlook.active.base.value();
  m.active_size_bytes = static_cast<std::int64_t>(outlook.active.size_bytes);
  m.active_rolls_at_ms = or_never(outlook.active.rolls_at);
  m.oldest_end_offset = outlook.oldest.end.value();
  m.oldest_size_bytes = static_cast<std::int64_t>(outlook.oldest.size_bytes);
  m.oldest_newest_ms = outlook.oldest.newest.value;
  m.oldest_goes_at_ms = or_never(outlook.oldest.goes_at);
  for (const auto& t : outlook.open_transactions)
    m.transactions.push_back({t.id.value(), t.epoch.value(), t.transaction_start.value(), t.last_timestamp.value, {}});
  const auto& range = outlook.compaction;
  m.cleaned_to = range.from.value();
  m.cleanable_to = range.to.value();
  m.held_by = name_of(range.held_by);
  m.clean_bytes = static_cast<std::int64_t>(range.clean_bytes);
  m.dirty_bytes = static_cast<std::int64_t>(range.dirty_bytes);
  m.is_due = range.is_due(config, {m.asked_at_ms});
  m.due_at_ms = or_never(range.due_by_age(config));
}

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

// `upload` must outlive the message. Returns when tiering closes the active segment.
timestamp_ms add_tiers(outlook_message& m, const shard_state& owner, const hosted_partition& p,
                       const upload_status& upload) {
  auto& t = m.tiered;
  t.local_start_offset = p.log->local_log_start_offset().value();
  t.local_retention_ms = p.log->config().effective_local_retention_ms();
  t.local_retention_bytes = p.log->config().effective_local_retention_bytes();
  t.upload_error = upload.last_error;
  if (const auto* remote = owner.image->find_remote_log(p.topic_id, p.name.partition)) {
    if (!remote->ranges.empty()) t.tiered_end_offset = remote->end.value();
    t.remote_bytes = remote->size_bytes();
  }
  const auto limits = local_limits_of(owner, p);
  const bool is_moving = owner.partitions.find_move(p).has_value();
  for (const auto& s : log::retained_segments(*p.log, limits)) {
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
  return std::max(tiered_roll_due(owner, p, limits), owner.now.wall);
}

}  // namespace

task<std::string> encoded_outlook(shard_state& owner, const hosted_partition* p) {
  log::outlook_job job(*p->log, p->high_watermark(), owner.now.wall);
  auto message = known_of(owner, *p);
  const std::string obstacle = owner.partitions.cleaner().why_not(*p);
  const auto config = p->log->config();
  const auto upload =
      owner.tiering ? upload_status_of(*owner.tiering, *p) : upload_status{.state = upload_state::store_unverified};
  const auto rolls_at = config.remote_storage_enable ? add_tiers(message, owner, *p, upload) : timestamp_ms{INT64_MAX};
  auto& disk = owner.disk();
  auto outlook = co_await on_worker(owner, work_class::bulk, [&] { return job.run(disk); });
  if (!outlook) co_return std::string();
  outlook->active.rolls_at = std::min(outlook->active.rolls_at, rolls_at);
  add(message, *outlook, config);
  message.uncleanable_because = obstacle;
  std::string bytes(message.encoded_size(0), '\0');
  protocol::writer out({reinterpret_cast<std::byte*>(bytes.data()), bytes.size()});
  message.encode(out, 0);
  co_return bytes;
}

}  // namespace jackdaw::broker
