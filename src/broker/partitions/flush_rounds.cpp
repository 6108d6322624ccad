#include "flush_rounds.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/broker/sync_workers.hpp"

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
      running_max_(std::max<std::size_t>(1, syncs_of_a_disk(shard.config()) / shard.shard_count())),
      disks_(shard.storage().directory_count()) {}

// A log that needs a repair is synced by the repair, and queued again afterwards if it has to be. A log that is being
// synced is queued when that sync has ended.
void flush_rounds::want(hosted_partition& p) {
  if (p.log->needs_repair() || std::exchange(p.is_flush_wanted, true) || p.is_syncing) return;
  disks_.at(p.directory).wanted.push_back(p.key());
}

void flush_rounds::want_later(hosted_partition& p) {
  if (p.flush_timer != timer_queue::handle{}) return;
  const auto due = log::flush_due(p.log->config(), p.unflushed).value;
  if (due == INT64_MAX) return;
  const auto wait = duration_of_ms(std::max<std::int64_t>(0, due - shard_.now.wall.value));
  p.flush_timer = shard_.timers.schedule(shard_.now.steady + wait, [this, key = p.key()] {
    auto* still = table_.find(key);
    if (still == nullptr) return;
    still->flush_timer = {};
    want(*still);
  });
}

bool flush_rounds::is_idle() const noexcept {
  return std::all_of(disks_.begin(), disks_.end(),
                     [](const disk_queue& d) { return d.running.empty() && d.wanted.empty(); });
}

void flush_rounds::begin() {
  for (std::size_t i = 0; i < disks_.size(); ++i) begin(i);
}

void flush_rounds::begin(std::size_t directory) {
  auto& disk = disks_[directory];
  while (disk.running.size() < running_max_ && !disk.wanted.empty()) {
    auto r = take_some(directory);
    if (r->flushes.empty()) continue;
    disk.running.push_back(r);
    r->began = shard_.env.read_clock();
    shard_.env.run_on_worker(
        work_class::sync,
        [r, &d = shard_.disk()] {
          for (auto& f : r->flushes) f.outcome = f.job.run(d);
        },
        [this, r] { finished(r); });
  }
}

// One log, unless so many wait that handing them to workers one by one would cost more than it gains.
std::shared_ptr<flush_rounds::round> flush_rounds::take_some(std::size_t directory) {
  constexpr std::size_t at_a_time_max = 16;
  auto& wanted = disks_[directory].wanted;
  const auto count = std::clamp<std::size_t>(wanted.size() / (2 * running_max_), 1, at_a_time_max);
  auto r = std::make_shared<round>();
  r->directory = directory;
  while (r->flushes.size() < count && !wanted.empty()) {
    const auto key = wanted.front();
    wanted.pop_front();
    auto* p = table_.find(key);
    if (p == nullptr) continue;
    p->is_flush_wanted = false;
    if (p->log->needs_repair()) continue;  // it failed after it was queued; the repair syncs it
    if (p->directory != directory) {
      want(*p);  // to another data directory
      continue;
    }
    JD_ASSERT(!p->is_syncing && !p->is_repairing, p->name.topic, p->name.partition.value());
    p->is_syncing = true;
    files_.use(*p);
    r->flushes.push_back({key, p->log.get(), p->log->prepare_flush()});
  }
  return r;
}

void flush_rounds::finished(const std::shared_ptr<round>& r) {
  const auto ended = std::erase(disks_[r->directory].running, r);
  JD_ASSERT(ended == 1, r->directory, ended);
  const auto now = shard_.env.read_clock();
  for (const auto& f : r->flushes) {
    table_.activity().flushes.add((now - r->began) / r->flushes.size(), now);
    take_up(f);
  }
  for (auto& dropped : std::exchange(r->dropped, {})) dropped();
  files_.synced();
  ended_();
}

void flush_rounds::take_up(const flush& f) {
  auto* p = table_.find(f.key);
  // A copy in another data directory, synced whole, may have taken the log's place.
  if (p == nullptr || p->log.get() != f.log || !std::exchange(p->is_syncing, false)) return;
  const bool is_wanted_again = std::exchange(p->is_flush_wanted, false);
  f.outcome ? flushed(*p, f) : failed(*p, f);
  if (auto* still = is_wanted_again ? table_.find(f.key) : nullptr) want(*still);
}

bool flush_rounds::drop(const partition_key& key, unique_function<void()> dropped) {
  for (const auto& d : disks_) {
    for (const auto& r : d.running) {
      const auto is_it = [&key](const flush& f) { return f.key == key; };
      if (std::none_of(r->flushes.begin(), r->flushes.end(), is_it)) continue;
      r->dropped.push_back(std::move(dropped));
      return true;
    }
  }
  return false;
}

void flush_rounds::flushed(hosted_partition& p, const flush& f) {
  p.log->flush_done(f.job);
  // Another operation on these files has failed meanwhile: that this sync succeeded says nothing about them.
  if (p.log->needs_repair()) return repair(f.key);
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
  shard_.log(log_level::error, fmt::format("flush failed: {}", to_string(why)));
  p.log->flush_failed(f.job, why);
  progress_.note_disk_error(p, why.code);
  shard_.env.run_on_worker(
      work_class::bulk, [storage = shard_.server().storage] { storage->note_loss(); }, [] {});
  const auto key = f.key;
  repair(key);
  if (auto* l = p.as_leading()) {
    progress_.refuse_waiting(*l, error_code::kafka_storage_error,
                             "the records could not be flushed to the disk: " + why.detail);
  }
}

// ---- repairs

void flush_rounds::repair(const partition_key& key) {
  auto* p = table_.find(key);
  if (p == nullptr || p->is_syncing || !p->log->needs_repair() || std::exchange(p->is_repairing, true)) return;
  const auto again = [this, key] {
    shard_.timers.schedule(shard_.now.steady + std::chrono::seconds(1), [this, key] { repair(key); });
  };
  auto job = p->log->prepare_repair();
  if (!job) {
    p->is_repairing = false;
    return again();
  }
  struct attempt {
    const log::partition_log* log;
    log::repair_job job;
    result<log::repair_job::outcome> outcome = log::repair_job::outcome{};
  };
  auto a = std::make_shared<attempt>(attempt{p->log.get(), std::move(*job)});
  shard_.env.run_on_worker(
      work_class::sync, [a, &disk = shard_.disk()] { a->outcome = a->job.run(disk); },
      [this, a, key, again]() {
        auto* still = table_.find(key);
        if (still == nullptr || still->log.get() != a->log) return;
        still->is_repairing = false;
        const auto end = still->log->log_end_offset();
        const bool is_done = a->outcome && still->log->repair_done(a->job, *a->outcome);
        roles_.log_was_repaired(*still, end);
        if (!a->outcome) roles_.mark_unwritable(*still);
        if (!is_done || still->log->needs_repair()) return again();
        repaired(*still);
      });
}

void flush_rounds::repaired(hosted_partition& p) {
  shard_.log(log_level::info, fmt::format("{} accepts writes again", log::directory_name(p.name)));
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
