#include "flush_rounds.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

using protocol::error_code;

flush_rounds::flush_rounds(shard_context& shard, partition_table& table, file_budget& files, partition_roles& roles,
                           partition_progress& progress, unique_function<void()> ended)
    : shard_(shard),
      table_(table),
      files_(files),
      roles_(roles),
      progress_(progress),
      ended_(std::move(ended)),
      disks_(shard.storage().directory_count()) {
  auto& pools = shard.pools();
  for (std::size_t i = 0; i < disks_.size(); ++i)
    disks_[i].slots = std::make_unique<budget_waiter>(pools.syncs[i], pools.waker(shard.id(), [this] { begin(); }));
}

// A log that needs a repair is synced by the repair, and queued again afterwards if it has to be. A log that is being
// synced is queued when that sync has ended.
void flush_rounds::want(hosted_partition& p) {
  if (p.log->needs_repair() || std::exchange(p.flushing.is_wanted, true) || p.flushing.is_syncing) return;
  disks_.at(p.directory).wanted.push_back(p.key());
}

void flush_rounds::want_later(hosted_partition& p) {
  if (p.flushing.timer != timer_queue::handle{}) return;
  const auto due = log::flush_due(p.log->config(), p.unflushed).value;
  if (due == INT64_MAX) return;
  const auto wait = duration_of_ms(std::max<std::int64_t>(0, due - shard_.now.wall.value));
  p.flushing.timer = shard_.timers.schedule(shard_.now.steady + wait, [this, key = p.key()] {
    auto* still = table_.find(key);
    if (still == nullptr) return;
    still->flushing.timer = {};
    want(*still);
  });
}

void flush_rounds::on_appended(hosted_partition& p, std::int64_t records) {
  if (p.log->wants_flush()) want(p);  // a segment is full: recovery needn't begin before its end
  p.unflushed.unflushed_messages += records;
  switch (log::decide_flush(p.log->config(), p.unflushed, shard_.now.wall)) {
    case log::flush_decision::now:  // this broker holds the records once they are on the disk
      p.must_sync_to = p.log->log_end_offset();
      want(p);
      break;
    case log::flush_decision::later: want_later(p); break;
    case log::flush_decision::none: break;
  }
}

void flush_rounds::on_log_replaced(hosted_partition& p) {
  p.unflushed = {0, shard_.now.wall};
  p.must_sync_to = offset{0};
  // A sync that is under way is of the old log, and so is the flush that waits for its end.
  if (std::exchange(p.flushing.is_syncing, false)) p.flushing.is_wanted = false;
}

void flush_rounds::begin() {
  for (std::size_t i = 0; i < disks_.size(); ++i) begin(i);
}

void flush_rounds::begin(std::size_t directory) {
  auto& disk = disks_[directory];
  while (!disk.wanted.empty()) {
    auto slot = disk.slots->acquire(1);
    // A closing shard waits only for running syncs, so one must run while any is wanted.
    if (!slot && is_closed_ && disk.running.empty()) slot = shard_.pools().syncs[directory].force_lease(1);
    if (!slot) return;
    auto r = next_round(directory);
    if (r->flushes.empty()) continue;
    r->slot = std::move(slot);
    disk.running.push_back(r);
    r->began = shard_.env.read_clock();
    shard_.env.run_on_worker(
        work_class::sync,
        [r, &d = shard_.disk()] {
          for (auto& f : r->flushes) f.outcome = f.job.run(d);
          r->slot.reset();  // on the worker, so that a stalled shard can't keep it
        },
        [this, r] { on_round_ended(r); });
  }
  disk.slots->cancel();
}

// One log, unless so many wait that handing them to workers one by one would cost more than it gains.
std::shared_ptr<flush_rounds::round> flush_rounds::next_round(std::size_t directory) {
  constexpr std::size_t at_a_time_max = 16;
  auto& wanted = disks_[directory].wanted;
  const auto count =
      std::clamp<std::size_t>(wanted.size() / (2 * shard_.pools().syncs[directory].limit()), 1, at_a_time_max);
  auto r = std::make_shared<round>();
  r->directory = directory;
  while (r->flushes.size() < count && !wanted.empty()) {
    const auto key = wanted.front();
    wanted.pop_front();
    auto* p = table_.find(key);
    if (p == nullptr) continue;
    p->flushing.is_wanted = false;
    if (p->log->needs_repair()) continue;  // it failed after it was queued; the repair syncs it
    if (p->directory != directory) {
      want(*p);  // to another data directory
      continue;
    }
    JD_ASSERT(!p->flushing.is_syncing && !p->flushing.is_repairing, p->name.topic, p->name.partition.value());
    p->flushing.is_syncing = true;
    files_.use(*p);
    r->flushes.push_back({log_lease(*p, lease_kind::writing), p->log->prepare_flush()});
  }
  return r;
}

void flush_rounds::on_round_ended(const std::shared_ptr<round>& r) {
  const auto ended = std::erase(disks_[r->directory].running, r);
  JD_ASSERT(ended == 1, r->directory, ended);
  const auto now = shard_.env.read_clock();
  for (auto& f : r->flushes) {
    table_.activity().flushes.add((now - r->began) / r->flushes.size(), now);
    on_flush_ended(f);
    f.lease.give_back();  // here, since the worker's thread may be the one that destroys the round
  }
  files_.synced();
  ended_();
}

void flush_rounds::on_flush_ended(const flush& f) {
  if (!f.lease) return;
  auto& p = *f.lease;
  JD_ASSERT(p.flushing.is_syncing, p.name.topic, p.name.partition.value());
  p.flushing.is_syncing = false;
  const bool is_wanted_again = std::exchange(p.flushing.is_wanted, false);
  f.outcome ? flushed(p, f) : failed(p, f);
  if (is_wanted_again && f.lease) want(p);
}

void flush_rounds::flushed(hosted_partition& p, const flush& f) {
  p.log->flush_done(f.job);
  // Another operation on these files has failed meanwhile: that this sync succeeded says nothing about them.
  if (p.log->needs_repair()) return repair(p.key());
  p.unflushed.unflushed_messages = std::max<std::int64_t>(0, p.log->log_end_offset() - p.log->recovery_point());
  p.unflushed.last_flush = shard_.now.wall;
  progress_.recovery_point_moved(p);
  if (f.job.end < p.must_sync_to) return progress_.holds(p, f.job.end);
  p.must_sync_to = offset{0};
  progress_.holds(p, p.log->log_end_offset());
}

// Appends that wait for this sync or for the next are refused.
void flush_rounds::failed(hosted_partition& p, const flush& f) {
  const auto& why = f.outcome.error();
  table_.activity().changes.add<metrics::metric::log_flush_failures>();
  shard_.log(log_level::error, fmt::format("Log flush failed: {}", to_string(why)));
  p.log->flush_failed(f.job, why);
  progress_.note_disk_error(p, why.code);
  shard_.note_loss();
  repair(p.key());
  if (auto* l = p.as_leading()) {
    progress_.refuse_waiting(*l, error_code::kafka_storage_error, "failed to flush the records to disk: " + why.detail);
  }
}

// ---- repairs

void flush_rounds::repair(const partition_key& key) { tasks_.spawn(keep_repairing(key)); }

task<> flush_rounds::keep_repairing(partition_key key) {
  do {
    auto* p = table_.find(key);
    if (p == nullptr || p->flushing.is_syncing || p->flushing.is_repairing || !p->log->needs_repair()) break;
    const bool must_try_again = co_await try_repair(p);
    if (!must_try_again) break;
    co_await pause(shard_, std::chrono::seconds(1));
  } while (!is_closed_);
}

// Gives whether the log still needs a repair.
task<bool> flush_rounds::try_repair(hosted_partition* p) {
  const log_lease lease(*p, lease_kind::writing);
  auto job = p->log->prepare_repair();
  if (!job) co_return true;
  p->flushing.is_repairing = true;
  auto outcome = co_await on_worker(shard_, work_class::sync, [&job, &disk = shard_.disk()] { return job->run(disk); });
  if (!lease) co_return false;
  p->flushing.is_repairing = false;
  const auto end = p->log->log_end_offset();
  const bool is_done = outcome && p->log->repair_done(*job, *outcome);
  roles_.log_was_repaired(*p, end);
  if (!outcome) roles_.mark_unwritable(*p);
  if (!is_done || p->log->needs_repair()) co_return true;
  repaired(*p);
  co_return false;
}

void flush_rounds::repaired(hosted_partition& p) {
  shard_.log(log_level::info, fmt::format("Log accepts writes again (partition={})", log::directory_name(p.name)));
  p.must_sync_to = offset{0};
  p.is_unwritable = false;
  p.unflushed = {0, shard_.now.wall};
  progress_.recovery_point_moved(p);
  // Not at once: where the disk has no room for what a sync writes beside the log, that fails again.
  if (p.log->wants_flush()) {
    shard_.timers.schedule(shard_.now.steady + std::chrono::seconds(1), [this, key = p.key()] {
      if (auto* still = table_.find(key)) want(*still);
    });
  }
  progress_.holds(p, p.log->log_end_offset());
  if (const auto* topic = shard_.image->find_topic(p.topic_id)) roles_.follow(p, *topic);  // it may have lost its role
}

}  // namespace jackdaw::broker
