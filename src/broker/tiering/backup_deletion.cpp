// The step that deletes or queues a partition's expired and replaced backup objects.
#include <fmt/format.h>

#include "backup_steps.hpp"
#include "context/node_pools.hpp"
#include "jackdaw/tier/backup_removal.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {
namespace {

tier::backup_removal_rules removal_rules_of(const led_backup& led, const partition& p) {
  const auto now = led.shard.pools().cluster_time.for_expiry(led.shard.now, p.log().config().retention_ms);
  tier::backup_removal_rules rules{.own_epoch = led.epoch,
                                   .first_start = led.first_start,
                                   .now = now,
                                   .has_undo_period = deletion_schedule_of(led.shard).has_undo_period()};
  rules.set_retention(p.log().config(), p.log().size_bytes());
  return rules;
}

// A leader cannot tell its predecessor's DeleteRecords from its predecessor's loss, so this is no warning.
void report_kept_range(const led_backup& led, const tier::queued_deletion& range) {
  const auto key = tier::keep_mark_key(led.location(), range.chain);
  led.shard.log(log_level::info,
                fmt::format("Keeping backup objects below the log start offset (partition={}-{} first_offset={} "
                            "backup_end={} prefix={} grace_ms={}): it advanced before this leader was elected, usually "
                            "because of DeleteRecords",
                            led.topic_name, led.key.partition.value(), range.base.value(), range.end.value(),
                            key.substr(0, key.rfind('/') + 1), grace_period_ms(led.shard)));
}

task<result<void>> mark_backup_range(led_backup* led, tier::queued_deletion range) {
  const auto key = tier::range_mark_key(led->location(), range.chain, range.base, range.end);
  const store_job put = [&](tier::object_store& store) { return tier::put_bytes(store, key, as_bytes(range.chain)); };
  co_return co_await run_upkeep_job(led->shard, put);
}

}  // namespace

task<result<void>> delete_replaced_backup(led_backup* led) {
  const auto* p = led->partition();
  if (p == nullptr) co_return fail(errc::closed, "the log is not ready");
  // Otherwise, every retry would list the backup.
  if (const auto allowed = check_deletions_allowed(led->shard); !allowed) co_return allowed;
  const auto deletion = led->state.due_deletion().value_or(tier::backup_deletion{});
  const auto where = led->location();
  const auto rules = removal_rules_of(*led, *p);
  tier::backup_removal removal;
  const store_job plan = [&](tier::object_store& store) -> result<void> {
    auto planned = tier::plan_backup_removal(store, where, deletion, rules);
    if (!planned) return planned.error();
    removal = std::move(*planned);
    return {};
  };
  auto outcome = co_await run_upkeep_job(led->shard, plan, backup_listing_headroom);
  for (const auto& range : removal.to_mark) {
    if (!outcome || led->has_ended) break;
    outcome = co_await mark_backup_range(led, range);
    // A kept chain was reported with its keep mark.
    if (outcome && range.wait == tier::deletion_wait::grace && !removal.kept_chains.contains(range.chain))
      report_kept_range(*led, range);
    if (outcome) outcome = co_await queue_deletion(led->shard, where.roots.back(), range);
  }
  if (led->has_ended) co_return fail(errc::closed, "the leadership has ended");
  const std::string reason = "backup is expired or replaced";
  if (outcome) outcome = co_await remove_objects(led->shard, std::move(removal.objects), reason);
  // These come last, because a full store must not prevent the deletion.
  for (const auto& range : removal.to_queue) {
    if (outcome && !led->has_ended) outcome = co_await queue_deletion(led->shard, where.roots.back(), range);
  }
  if (outcome) led->state.deleted(deletion);
  co_return outcome;
}

}  // namespace jackdaw::broker
