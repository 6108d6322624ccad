#include "flush_rounds.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "deleted_segments.hpp"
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

// A log that is being synced is queued when that sync has ended. After a failed sync, the recovery syncs it.
void flush_rounds::want(partition& p) {
  auto& notes = p.notes().flushing;
  notes.is_wanted = !p.log().needs_repair();
  if (p.may_start(operation::sync) && !std::exchange(notes.is_queued, true))
    disks_.at(p.directory()).wanted.push_back(p.key());
}

void flush_rounds::want_all(std::size_t directory) {
  table_.for_each([&](partition& p) {
    if (p.is_placeholder() || p.directory() != directory) return;
    if (p.log().recovery_point() < p.log().log_end_offset() || p.log().has_unsynced_files()) want(p);
  });
}

void flush_rounds::want_later(partition& p) {
  if (p.notes().flushing.timer != timer_queue::handle{}) return;
  const auto due = p.flush_due().value;
  if (due == INT64_MAX) return;
  const auto wait = duration_of_ms(std::max<std::int64_t>(0, due - shard_.now.wall.value));
  p.notes().flushing.timer = shard_.timers.schedule(shard_.now.steady + wait, [this, key = p.key()] {
    auto* still = table_.find(key);
    if (still == nullptr) return;
    still->notes().flushing.timer = {};
    want(*still);
  });
}

void flush_rounds::on_appended(partition& p, log::flush_decision decision) {
  // If a segment is full, crash recovery need not begin before its end.
  if (decision == log::flush_decision::now || p.log().wants_flush()) want(p);
  if (decision == log::flush_decision::later) want_later(p);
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
    p->notes().flushing.is_queued = false;
    if (!p->may_start(operation::sync)) continue;
    if (p->directory() != directory) {
      want(*p);  // it has moved
      continue;
    }
    p->notes().flushing.is_wanted = false;
    r->flushes.push_back({log_lease(*p, operation::sync), p->begin_flush(), key});
  }
  return r;
}

void flush_rounds::on_round_ended(const std::shared_ptr<round>& r) {
  const auto ended = std::erase(disks_[r->directory].running, r);
  JD_ASSERT(ended == 1, r->directory, ended);
  const auto now = shard_.env.read_clock();
  for (auto& f : r->flushes) {
    table_.activity().flushes.add((now - r->began) / r->flushes.size(), now);
    const auto synced = f.lease ? log_lease(*f.lease, operation::read) : log_lease();
    f.lease.give_back();  // here, since the worker's thread may be the one that destroys the round
    synced ? on_flush_ended(*synced, f) : progress_.reject_flush_waiters(f.key, error_code::not_leader_or_follower);
    if (synced && synced->notes().flushing.is_wanted) want(*synced);
  }
  files_.synced();
  ended_();
}

void flush_rounds::on_flush_ended(partition& p, const flush& f) {
  p.end_flush(f.job, f.outcome);
  if (!f.outcome) return failed(p, f.outcome.error());
  if (p.log().needs_repair()) return recover(p.key());
  if (f.job.truncations != p.log().truncations()) return want(p);  // its offsets can have other records now
  progress_.recovery_point_moved(p);
  progress_.flushed(p.key(), f.job.end);
  p.announce_stored();
}

// Appends that wait for this sync or for the next are refused. Flush waiters get the outcome of the recovery, which can
// succeed on a full disk.
void flush_rounds::failed(partition& p, const error& why) {
  table_.activity().changes.add<metrics::metric::log_flush_failures>();
  shard_.log(log_level::error, fmt::format("Log flush failed: {}", to_string(why)));
  progress_.note_disk_error(p, why.code);
  if (why.code == errc::not_found) tasks_.spawn(check_segment_files(shard_, log_lease(p, operation::read)));
  recover(p.key());
  if (auto* l = p.as_leading()) {
    progress_.refuse_waiting(*l, error_code::kafka_storage_error, "failed to flush the records to disk: " + why.detail);
  }
}

// ---- recovery from a failed sync

void flush_rounds::recover(const partition_key& key) { tasks_.spawn(keep_recovering(key)); }

task<> flush_rounds::keep_recovering(partition_key key) {
  do {
    // A sync or a recovery that is running continues with this when it ends.
    auto* p = table_.find(key);
    if (p == nullptr || !p->log().needs_repair() || !p->may_start(operation::recovery)) break;
    const bool must_retry = co_await try_recovery(p);
    if (!must_retry) break;
    co_await pause(shard_, std::chrono::seconds(1));
  } while (!is_closed_);
}

task<bool> flush_rounds::try_recovery(partition* p) {
  log_lease lease(*p, operation::recovery);
  const auto end = p->log().log_end_offset();
  auto job = p->begin_recovery();  // can complete a failed truncation
  result<log::repair_job::outcome> outcome = log::repair_job::outcome{};
  if (job)
    outcome = co_await on_worker(shard_, work_class::sync, [&job, &disk = shard_.disk()] { return job->run(disk); });
  if (!lease) co_return false;
  lease.give_back();
  const bool is_done = job && p->end_recovery(*job, outcome);
  if (!is_done || p->log().log_end_offset() < end)
    progress_.reject_flush_waiters(p->key(), error_code::kafka_storage_error);
  // The loss is reported now even if its truncation has failed.
  const bool has_loss = outcome && !outcome->complete;
  roles_.log_was_recovered(*p, has_loss ? outcome->valid_end : end, has_loss ? job->end : end);
  if (!outcome) roles_.mark_unwritable(*p);
  if (is_done) recovered(*p);
  co_return !is_done;
}

void flush_rounds::recovered(partition& p) {
  shard_.log(log_level::info, fmt::format("Log accepts writes again (partition={})", log::directory_name(p.name())));
  p.report(health_event::write_succeeded);
  progress_.recovery_point_moved(p);
  // Not at once: where the disk has no room for what a sync writes beside the log, that fails again.
  if (p.log().wants_flush()) {
    shard_.timers.schedule(shard_.now.steady + std::chrono::seconds(1), [this, key = p.key()] {
      if (auto* still = table_.find(key)) want(*still);
    });
  }
  progress_.flushed(p.key(), p.log().log_end_offset());
  p.announce_stored();
  roles_.take_role(p);  // it may have lost its role
}

}  // namespace jackdaw::broker
