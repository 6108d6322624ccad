#include "housekeeping.hpp"

#include <chrono>

#include "cleaner_turns.hpp"
#include "context/waits.hpp"
#include "directory_watch.hpp"
#include "entry/peer_messages.hpp"
#include "entry/request.hpp"
#include "entry/shard_state.hpp"
#include "handlers/delegation_tokens.hpp"
#include "handlers/fetch_operation.hpp"
#include "handlers/replica_logs.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/time.hpp"
#include "quorum/active_coordinator.hpp"
#include "quorum/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

using checkpoint_of = log::offset_checkpoint& (log::log_directory::*)();

// `then` follows a write that succeeded.
task<> write_checkpoint(shard_state& control_shard, std::size_t directory, checkpoint_of which,
                        void (*then)(shard_state&)) {
  auto& checkpoint = (control_shard.storage().directory(directory).*which)();
  auto job = checkpoint.prepare_write();
  if (!job) co_return;
  const bool is_written = co_await on_worker(
      control_shard, work_class::bulk, [&job, &disk = control_shard.disk()] { return job->run(disk).has_value(); });
  checkpoint.write_done(std::move(*job));
  if (is_written && then != nullptr) then(control_shard);
}

void write_checkpoints(shard_state& control_shard, checkpoint_of which, void (*then)(shard_state&) = nullptr) {
  for (std::size_t i = 0; i < control_shard.storage().directory_count(); ++i) {
    if (!control_shard.storage().is_failed(i))
      control_shard.tasks.spawn(write_checkpoint(control_shard, i, which, then));
  }
}

void write_recovery_points(shard_state& control_shard) {
  write_checkpoints(control_shard, &log::log_directory::recovery_points);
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
  const timestamp_ms oldest_kept{now.value - kept_ms};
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
constexpr duration compared_every = std::chrono::seconds(5);

void repeat(shard_state& s, duration first, duration period, void (*chore)(shard_state&)) {
  s.timers.schedule(s.now.steady + first, [&s, period, chore] {
    chore(s);
    repeat(s, period, period, chore);
  });
}

}  // namespace

void write_log_starts(shard_state& control_shard) {
  write_checkpoints(control_shard, &log::log_directory::log_starts, write_log_starts);
}

void start_housekeeping(shard_state& s) {
  const auto every = [&s](std::int64_t ms, auto chore) {
    if (ms > 0) repeat(s, duration_of_ms(s.config().log_initial_task_delay_ms), duration_of_ms(ms), chore);
  };
  // As in Kafka the initial delay is for tasks that work on logs; tasks that look for what has expired begin after one
  // interval.
  const auto after_each = [&s](std::int64_t ms, auto chore) {
    if (ms > 0) repeat(s, duration_of_ms(ms), duration_of_ms(ms), chore);
  };
  const auto& c = s.config();
  every(c.log_retention_check_interval_ms, [](shard_state& here) { here.partitions.housekeeping(); });
  after_each(c.producer_id_expiration_check_interval_ms, [](shard_state& here) { here.partitions.expire_producers(); });
  every(c.log_flush_offset_checkpoint_interval_ms, [](shard_state& here) { here.partitions.checkpoint(); });
  after_each(c.replica_high_watermark_checkpoint_interval_ms,
             [](shard_state& here) { here.partitions.checkpoint_high_watermarks(); });
  repeat(s, compared_every, compared_every, [](shard_state& here) { here.partitions.compare_one(); });
  repeat(s, std::chrono::minutes(1), std::chrono::minutes(1),
         [](shard_state& here) { here.telemetry.forget_silent(here.now); });
  if (s.id() != shard_id{0}) return;
  // A data directory that was removed or replaced under the broker is a failed disk: records that are acknowledged from
  // then on would be gone after a restart. This look notices it even if no file is opened there.
  repeat(s, directories_watched_every, directories_watched_every,
         [](shard_state& control_shard) { control_shard.directories->look(); });
  repeat(s, greeted_every, greeted_every, greet_others);
  repeat(s, greeted_every, greeted_every, [](shard_state& control_shard) { control_shard.metadata->compare_clocks(); });
  repeat(s, orphans_looked_for_every, orphans_looked_for_every,
         [](shard_state& control_shard) { control_shard.tasks.spawn(remove_old_orphans(control_shard)); });
  s.tasks.spawn(elect_longest_logs(s));
  every(c.log_flush_offset_checkpoint_interval_ms, write_recovery_points);
  every(c.log_flush_offset_checkpoint_interval_ms, write_cleaned);
  if (c.log_cleaner_enable) repeat(s, cleaners_counted_every, cleaners_counted_every, begin_cleaner_turns);
  if (const auto period = duration_of_ms(c.replica_high_watermark_checkpoint_interval_ms); period > duration{})
    repeat(s, period + reported_within, period, write_high_watermarks);
  after_each(setting<std::int64_t>(c, "delegation.token.expiry.check.interval.ms"), remove_expired_tokens);
  every(c.log_flush_start_offset_checkpoint_interval_ms, write_log_starts);
}

}  // namespace jackdaw::broker
