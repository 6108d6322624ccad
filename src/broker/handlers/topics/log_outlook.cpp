#include "log_outlook.hpp"

#include "context/node_pools.hpp"
#include "context/waits.hpp"
#include "jackdaw/log/outlook.hpp"

namespace jackdaw::broker {
namespace {

using outlook_message = protocol::log_outlook;

// What is known of the log without reading its files.
outlook_message known_of(const shard_state& owner, const partition& p) {
  const auto& config = p.log().config();
  outlook_message m;
  m.asked_at_ms = owner.pools().cluster_time.read(owner.now).value;
  m.is_leader = p.as_leading() != nullptr;
  m.deletes = config.cleanup_delete;
  m.compacts = config.cleanup_compact;
  m.log_start_offset = p.log().log_start_offset().value();
  m.log_end_offset = p.log().log_end_offset().value();
  m.high_watermark = p.high_watermark().value();
  m.last_stable_offset = p.last_stable_offset().value();
  m.size_bytes = static_cast<std::int64_t>(p.log().size_bytes());
  m.segment_count = static_cast<std::int32_t>(p.log().segment_count());
  m.segment_bytes = config.segment_bytes;
  m.retention_ms = config.retention_ms;
  m.retention_bytes = config.retention_bytes;
  m.is_cleaner_enabled = owner.config().log_cleaner_enable && owner.dynamic.cleaner.threads > 0;
  m.min_dirty_ratio = config.min_cleanable_dirty_ratio;
  m.min_lag_ms = config.min_compaction_lag_ms;
  m.max_lag_ms = config.max_compaction_lag_ms;
  m.tombstones_kept_ms = config.delete_retention_ms;
  m.is_running = p.active_operations().contains(operation::compaction);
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

}  // namespace

task<std::string> encoded_outlook(shard_state& owner, const partition* p) {
  log::outlook_job job(p->log(), p->high_watermark(), owner.now.wall, owner.pools().cluster_time.read(owner.now));
  log_description described{known_of(owner, *p)};
  auto& message = described.message;
  const std::string obstacle = owner.partitions.cleaner().why_not(*p);
  const auto config = p->log().config();
  for (const auto& feature : owner.features) feature->describe_log(*p, described);
  auto& disk = owner.disk();
  auto outlook = co_await on_worker(owner, work_class::bulk, [&] { return job.run(disk); });
  if (!outlook) co_return std::string();
  outlook->active.rolls_at = std::min(outlook->active.rolls_at, described.rolls_at);
  if (owner.pools().cluster_time.for_expiry(owner.now, config.retention_ms) == expiry_suspended) {
    const auto resumes_by = add_ms({message.asked_at_ms}, std::min(config.retention_ms, to_ms(expiry_suspension_max)));
    outlook->oldest.goes_at = std::max(outlook->oldest.goes_at, resumes_by);
  }
  add(message, *outlook, config);
  message.uncleanable_because = obstacle;
  std::string bytes(message.encoded_size(0), '\0');
  protocol::writer out({reinterpret_cast<std::byte*>(bytes.data()), bytes.size()});
  message.encode(out, 0);
  co_return bytes;
}

}  // namespace jackdaw::broker
