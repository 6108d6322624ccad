#include "housekeeping.hpp"

#include <chrono>

#include "cleaner_turns.hpp"
#include "context/disk_monitor.hpp"
#include "context/node_pools.hpp"
#include "context/waits.hpp"
#include "coordinator/active_coordinator.hpp"
#include "directory_scrub.hpp"
#include "directory_watch.hpp"
#include "entry/peer_messages.hpp"
#include "entry/periodic_jobs.hpp"
#include "entry/request.hpp"
#include "entry/shard_state.hpp"
#include "handlers/records/fetch_operation.hpp"
#include "handlers/security/delegation_tokens.hpp"
#include "handlers/topics/replica_logs.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/time.hpp"
#include "member/cluster_member.hpp"
#include "metadata_publisher.hpp"
#include "stall_watch.hpp"
#include "statistics/history.hpp"

namespace jackdaw::broker {
namespace {

using checkpoint_of = log::offset_checkpoint& (log::log_directory::*)();

// Gives nothing if no write was started.
task<std::optional<result<void>>> write_checkpoint(shard_state& control_shard, std::size_t directory,
                                                   checkpoint_of which) {
  if (control_shard.storage().is_failed(directory)) co_return std::nullopt;
  auto& checkpoint = (control_shard.storage().directory(directory).*which)();
  auto* job = checkpoint.prepare_write();
  if (job == nullptr) co_return std::nullopt;
  auto written = co_await on_worker(control_shard, work_class::bulk,
                                    [&job, &disk = control_shard.disk()] { return job->run(disk); });
  checkpoint.write_done();
  co_return written;
}

void write_checkpoints(shard_state& control_shard, checkpoint_of which) {
  for (std::size_t i = 0; i < control_shard.storage().directory_count(); ++i)
    control_shard.tasks.spawn(then_call(write_checkpoint(control_shard, i, which), [](const auto&) {}));
}

// Changes that arrive during a write follow it immediately.
task<> write_log_starts_of(shard_state& control_shard, std::size_t directory) {
  for (;;) {
    const auto written = co_await write_checkpoint(control_shard, directory, &log::log_directory::log_starts);
    if (!written) co_return;
    if (*written) continue;
    if (control_shard.storage().directory(directory).log_starts().failures() <= 2)  // the first can be at startup
      control_shard.log(log_level::warning,
                        "Failed to write log start offsets; retrying: " + to_string(written->error()));
    co_return;
  }
}

// Until the write succeeds, a crash would bring deleted records back.
void retry_log_starts(shard_state& control_shard) {
  for (std::size_t i = 0; i < control_shard.storage().directory_count(); ++i) {
    if (control_shard.storage().directory(i).log_starts().failures() != 0)
      control_shard.tasks.spawn(write_log_starts_of(control_shard, i));
  }
}

void write_cleaned(shard_state& control_shard) { write_checkpoints(control_shard, &log::log_directory::cleaned); }

void write_high_watermarks(shard_state& control_shard) {
  write_checkpoints(control_shard, &log::log_directory::high_watermarks);
}

task<> remove_old_orphans(shard_state& control_shard) {
  const auto kept_ms = control_shard.config().orphans_retention_ms;
  if (kept_ms < 0) co_return;
  const auto storage = control_shard.server().storage;
  const auto now = control_shard.now.wall;
  // The names of orphans have the time of this node's clock.
  const auto cluster_time = control_shard.pools().cluster_time.for_expiry(control_shard.now, kept_ms);
  const auto oldest_kept = subtract_ms(std::min(now, cluster_time), kept_ms);
  const auto removed = co_await on_worker(control_shard, work_class::removal,
                                          [&] { return storage->remove_orphans_before(oldest_kept, now); });
  for (const auto& path : removed)
    control_shard.log(log_level::info, "Orphaned log deleted after jackdaw.orphans.retention.ms (path=" + path + ")");
}

// Shard 0 writes the high watermarks so long after the shards have told them: else a round's rows would wait for the
// next one.
constexpr duration reported_within = std::chrono::milliseconds(100);

constexpr duration directories_watched_every = std::chrono::seconds(2);
constexpr duration cleaners_counted_every = std::chrono::seconds(5);
constexpr duration orphans_looked_for_every = std::chrono::hours(1);
constexpr duration greeted_every = std::chrono::seconds(5);
constexpr duration scrubs_started_every = std::chrono::seconds(30);
constexpr duration compared_every = std::chrono::seconds(5);

constexpr std::uint32_t compared_at_once = 2;
constexpr duration lagging_shards_woken_every = std::chrono::seconds(30);

// As in Kafka the initial delay is for tasks that work on logs; tasks that look for what has expired begin after one
// interval.
void repeat_log_task(shard_state& s, std::int64_t ms, chore_function chore) {
  if (ms > 0) repeat(s, duration_of_ms(s.config().log_initial_task_delay_ms), duration_of_ms(ms), std::move(chore));
}

void repeat_after_each(shard_state& s, std::int64_t ms, chore_function chore) {
  if (ms > 0) repeat(s, duration_of_ms(ms), duration_of_ms(ms), std::move(chore));
}

void start_shard_chores(shard_state& s) {
  const auto& c = s.config();
  repeat_log_task(
      s, c.log_retention_check_interval_ms,
      on_shards_with(s, &periodic_needs::retention, [](shard_state& here) { here.partitions.housekeeping(); }));
  repeat_after_each(
      s, c.producer_id_expiration_check_interval_ms,
      on_shards_with(s, &periodic_needs::open_logs, [](shard_state& here) { here.partitions.expire_producers(); }));
  repeat_log_task(
      s, c.log_flush_offset_checkpoint_interval_ms,
      on_shards_with(s, &periodic_needs::recovery_points, [](shard_state& here) { here.partitions.checkpoint(); }));
  repeat_after_each(s, c.replica_high_watermark_checkpoint_interval_ms,
                    on_shards_with(s, &periodic_needs::high_watermarks,
                                   [](shard_state& here) { here.partitions.checkpoint_high_watermarks(); }));
  const auto compare = [](shard_state& here) { here.partitions.compare_one(); };
  repeat(s, compared_every, compared_every, on_shards_with(s, &periodic_needs::open_logs, compare, compared_at_once));
  repeat(
      s, std::chrono::minutes(1), std::chrono::minutes(1),
      on_shards_with(s, &periodic_needs::telemetry, [](shard_state& here) { here.telemetry.forget_silent(here.now); }));
  if (s.shard_count() == 1) return;
  repeat(s, lagging_shards_woken_every, lagging_shards_woken_every,
         [](shard_state& control_shard) { control_shard.publisher->wake_lagging(); });
  s.tasks.spawn(watch_for_stalls(s, directories_watched_every));
}

}  // namespace

void write_recovery_points(shard_state& control_shard) {
  write_checkpoints(control_shard, &log::log_directory::recovery_points);
}

void write_log_starts(shard_state& control_shard) {
  for (std::size_t i = 0; i < control_shard.storage().directory_count(); ++i)
    control_shard.tasks.spawn(write_log_starts_of(control_shard, i));
}

periodic_needs periodic_needs_of(const shard_state& s) {
  auto needs = s.partitions.needs();
  needs.telemetry = s.telemetry.size() != 0;
  return needs;
}

void start_housekeeping(shard_state& s) {
  start_shard_chores(s);
  const auto& c = s.config();
  // A data directory that was removed or replaced under the broker is a failed disk: records that are acknowledged from
  // then on would be gone after a restart. This look notices it even if no file is opened there.
  repeat(s, directories_watched_every, directories_watched_every, [](shard_state& control_shard) {
    control_shard.directories->look();
    control_shard.disks->sample();
    retry_log_starts(control_shard);
  });
  repeat(s, greeted_every, greeted_every, greet_others);
  repeat(s, greeted_every, greeted_every, [](shard_state& control_shard) { control_shard.metadata->compare_clocks(); });
  repeat(s, orphans_looked_for_every, orphans_looked_for_every,
         [](shard_state& control_shard) { control_shard.tasks.spawn(remove_old_orphans(control_shard)); });
  if (c.is_broker) repeat(s, scrubs_started_every, scrubs_started_every, start_due_scrubs);
  for (const auto& feature : s.features) feature->start();
  s.tasks.spawn(elect_longest_logs(s));
  if (c.is_broker && !c.console_listeners.empty()) start_history(s);
  repeat_log_task(s, c.log_flush_offset_checkpoint_interval_ms, write_recovery_points);
  repeat_log_task(s, c.log_flush_offset_checkpoint_interval_ms, write_cleaned);
  const auto first_cleaning = std::min<duration>(cleaners_counted_every, duration_of_ms(c.dynamic.cleaner.backoff_ms));
  if (c.log_cleaner_enable) repeat(s, first_cleaning, cleaners_counted_every, begin_cleaner_turns);
  if (const auto period = duration_of_ms(c.replica_high_watermark_checkpoint_interval_ms); period > duration{})
    repeat(s, period + reported_within, period, write_high_watermarks);
  repeat_after_each(s, setting<std::int64_t>(c, "delegation.token.expiry.check.interval.ms"), remove_expired_tokens);
  repeat(s, std::chrono::hours(1), std::chrono::hours(1), remove_expired_revocations);
  repeat_log_task(s, c.log_flush_start_offset_checkpoint_interval_ms, write_log_starts);
}

}  // namespace jackdaw::broker
