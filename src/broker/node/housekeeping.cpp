#include "housekeeping.hpp"

#include <chrono>
#include <memory>

#include "cleaner_turns.hpp"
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

// `then` follows each write that succeeded.
void write_checkpoints(shard_state& control_shard, checkpoint_of which, void (*then)(shard_state&) = nullptr) {
  const auto& storage = control_shard.options.server->storage;
  for (std::size_t i = 0; i < storage->directory_count(); ++i) {
    if (storage->is_failed(i)) continue;
    auto job = (storage->directory(i).*which)().prepare_write();
    if (!job) continue;
    auto shared = std::make_shared<log::offset_checkpoint::write_job>(std::move(*job));
    auto is_written = std::make_shared<bool>(false);
    control_shard.env.run_on_worker(
        work_class::bulk, [shared, storage, is_written] { *is_written = shared->run(storage->disk()).has_value(); },
        [&control_shard, shared, storage, i, which, is_written, then] {
          (storage->directory(i).*which)().write_done(std::move(*shared));
          if (*is_written && then != nullptr) then(control_shard);
        });
  }
}

void write_recovery_points(shard_state& control_shard) {
  write_checkpoints(control_shard, &log::log_directory::recovery_points);
}

void write_cleaned(shard_state& control_shard) { write_checkpoints(control_shard, &log::log_directory::cleaned); }

void write_high_watermarks(shard_state& control_shard) {
  write_checkpoints(control_shard, &log::log_directory::high_watermarks);
}

void remove_old_orphans(shard_state& control_shard) {
  const auto kept_ms = control_shard.config().orphans_retention_ms;
  if (kept_ms < 0) return;
  auto removed = std::make_shared<std::vector<std::string>>();
  control_shard.env.run_on_worker(
      work_class::removal,
      [removed, storage = control_shard.options.server->storage, now = control_shard.now.wall, kept_ms] {
        *removed = storage->remove_orphans_before(timestamp_ms{now.value - kept_ms}, now);
      },
      [&control_shard, removed] {
        for (const auto& path : *removed)
          control_shard.log(log_level::info, path + " was an orphan for jackdaw.orphans.retention.ms and is removed");
      });
}

// Shard 0 writes the high watermarks so long after the shards have told them: else a round's rows would wait for the
// next one.
constexpr duration told_within = std::chrono::milliseconds(100);

constexpr duration directories_watched_every = std::chrono::seconds(2);
constexpr duration cleaners_counted_every = std::chrono::seconds(5);
constexpr duration orphans_looked_for_every = std::chrono::hours(1);
constexpr duration leaders_looked_for_every = std::chrono::milliseconds(500);
constexpr duration greeted_every = std::chrono::seconds(5);
constexpr duration compared_every = std::chrono::seconds(5);

void repeat(shard_state& s, duration first, duration period, void (*task)(shard_state&)) {
  s.timers.schedule(s.now.steady + first, [&s, period, task] {
    task(s);
    repeat(s, period, period, task);
  });
}

}  // namespace

void write_log_starts(shard_state& control_shard) {
  write_checkpoints(control_shard, &log::log_directory::log_starts, write_log_starts);
}

void start_housekeeping(shard_state& s) {
  const auto every = [&s](std::int64_t ms, auto task) {
    if (ms > 0) repeat(s, duration_of_ms(s.config().log_initial_task_delay_ms), duration_of_ms(ms), task);
  };
  // As in Kafka the initial delay is for tasks that work on logs; tasks that look for what has expired begin after one
  // interval.
  const auto after_each = [&s](std::int64_t ms, auto task) {
    if (ms > 0) repeat(s, duration_of_ms(ms), duration_of_ms(ms), task);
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
  repeat(s, orphans_looked_for_every, orphans_looked_for_every, remove_old_orphans);
  repeat(s, leaders_looked_for_every, leaders_looked_for_every, elect_longest_logs);
  every(c.log_flush_offset_checkpoint_interval_ms, write_recovery_points);
  every(c.log_flush_offset_checkpoint_interval_ms, write_cleaned);
  if (c.log_cleaner_enable) repeat(s, cleaners_counted_every, cleaners_counted_every, begin_cleaner_turns);
  if (const auto period = duration_of_ms(c.replica_high_watermark_checkpoint_interval_ms); period > duration{})
    repeat(s, period + told_within, period, write_high_watermarks);
  after_each(setting<std::int64_t>(c, "delegation.token.expiry.check.interval.ms"), remove_expired_tokens);
  every(c.log_flush_start_offset_checkpoint_interval_ms, write_log_starts);
}

}  // namespace jackdaw::broker
