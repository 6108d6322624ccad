#include "log_housekeeping.hpp"

#include <fmt/format.h>

#include "discarding.hpp"
#include "jackdaw/base/assert.hpp"
#include "log_mover.hpp"

namespace jackdaw::broker {

void log_housekeeping::run(const log_mover& mover) {
  if (is_busy_) return;
  JD_ASSERT(in_round_.empty(), in_round_.size());
  auto to_read = std::make_shared<std::vector<one<log::retention_job>>>();
  table_.for_each([&](hosted_partition& p) {
    // A log that moves to another directory is looked at after the move.
    if (mover.find(p) || p.log->is_truncating()) return;
    in_round_.push_back(p.key());
    static_cast<void>(p.log->roll_if_old(shard_.now.wall));
    auto job = p.log->prepare_retention(p.high_watermark(), shard_.now.wall);
    if (!job.needs_disk()) return apply(p, job);
    to_read->push_back({p.key(), p.log.get(), std::move(job)});
  });
  is_busy_ = true;
  if (to_read->empty()) return drop_files();
  shard_.env.run_on_worker(
      work_class::bulk,
      [to_read, &disk = shard_.disk()] {
        for (auto& r : *to_read) r.outcome = r.job.run(disk);
      },
      [this, to_read]() { retained(to_read); });
}

void log_housekeeping::retained(const many<log::retention_job>& read) {
  for (auto& r : *read) {
    auto* p = table_.find(r.key);
    if (p == nullptr || p->log.get() != r.log) continue;
    if (!r.outcome) {
      shard_.log(log_level::error,
                 fmt::format("retention of {} failed: {}", log::directory_name(p->name), to_string(r.outcome.error())));
    }
    apply(*p, r.job);
  }
  drop_files();
}

void log_housekeeping::apply(hosted_partition& p, const log::retention_job& job) {
  const auto start = p.log->log_start_offset();
  if (auto went = p.log->retention_done(job); !went) {
    shard_.log(log_level::error,
               fmt::format("retention of {} failed: {}", log::directory_name(p.name), to_string(went.error())));
  }
  if (p.log->wants_flush()) flushes_.want(p);
  if (p.log->log_start_offset() != start) progress_.note_checkpoints(p);
}

// Names first: a crash leaves no gap then, and whoever waits for the end of the round doesn't wait for removals.
void log_housekeeping::drop_files() {
  constexpr timestamp_ms names_only{INT64_MIN};
  const auto round = std::make_shared<const std::vector<partition_key>>(std::exchange(in_round_, {}));
  auto to_rename = std::make_shared<std::vector<one<log::removal_job>>>();
  for (const auto& key : *round) {
    auto* p = table_.find(key);
    if (p == nullptr || !p->log->has_removable_files() || p->log->is_truncating()) continue;
    auto job = p->log->prepare_removal(names_only);
    if (job.empty()) {
      p->log->removal_done(std::move(job));
    } else {
      to_rename->push_back({key, p->log.get(), std::move(job)});
    }
  }
  if (to_rename->empty()) return finished(*round);
  shard_.env.run_on_worker(
      work_class::bulk,
      [to_rename, &disk = shard_.disk()] {
        for (auto& r : *to_rename) r.outcome = r.job.run(disk);
      },
      [this, to_rename, round]() {
        for (auto& r : *to_rename) {
          auto* p = table_.find(r.key);
          if (p == nullptr || p->log.get() != r.log) continue;
          p->log->removal_done(std::move(r.job));
          if (p->log->wants_flush()) flushes_.want(*p);
        }
        finished(*round);
      });
}

void log_housekeeping::finished(const std::vector<partition_key>& round) {
  std::vector<std::string> dropped;
  for (const auto& key : round) {
    auto* p = table_.find(key);
    if (p == nullptr || p->log->is_truncating()) continue;
    for (auto& path : p->log->take_removable_files(shard_.now.wall)) dropped.push_back(std::move(path));
  }
  remove_unused(shard_, std::move(dropped));
  is_busy_ = false;
  // A callback may begin a new job: the others wait for its end, too.
  while (!is_busy_ && !when_idle_.empty()) {
    auto then = std::move(when_idle_.front());
    when_idle_.pop_front();
    then();
  }
  ended_();
}

void log_housekeeping::settle(const partition_key& key, unique_function<void()> then) {
  when_idle([this, key, then = std::move(then)]() mutable {
    in_round_.push_back(key);
    is_busy_ = true;
    when_idle_.push_front(std::move(then));
    drop_files();
  });
}

void log_housekeeping::when_idle(unique_function<void()> then) {
  if (!is_busy_) return then();
  when_idle_.push_back(std::move(then));
}

}  // namespace jackdaw::broker
