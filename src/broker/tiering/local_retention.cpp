#include "local_retention.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tiered_logs.hpp"

namespace jackdaw::broker {
namespace {

bool is_due_to_roll(const shard_context& shard, const partition& p) {
  if (!p.log().config().remote_storage_enable || !p.may_start(operation::roll)) return false;
  return tiered_roll_due(shard, p, local_limits_of(shard, p)) <= shard.now.wall;
}

// A shard with many logs checks retention less often, so that idle ones cost little. Without a store, the checks are
// rare anyway.
bool is_retention_pass(const shard_context& shard, std::size_t logs) {
  const auto period_s = std::clamp<std::int64_t>(static_cast<std::int64_t>(logs / 500), 1, 15);
  return !shard.server().remote_store || shard.now.steady.time_since_epoch() / std::chrono::seconds(1) % period_s == 0;
}

// A roll creates files on the shard's thread, and thousands can be due together, so requests are served in between.
task<> roll_in_turn(shard_context& shard, std::vector<log_lease> due, unique_function<void(partition&)> roll) {
  for (const auto& lease : due) {
    if (!lease || !is_due_to_roll(shard, *lease)) continue;
    roll(*lease);
    co_await next_turn(shard);
  }
}

}  // namespace

void local_retention::check() {
  const bool checks_retention = is_retention_pass(shard_, partitions_.open_count());
  // Rolling doesn't wait for a round: it bounds how long records stay only local.
  std::vector<log_lease> due;
  partitions_.for_each([&](partition& p) {
    if (!p.log().config().remote_storage_enable || p.log().is_truncating()) return;
    if (!checks_retention && p.log().config().remote_max_local_only_ms < 0 && !has_implicit_objective(shard_, p))
      return;
    apply_remote_start(shard_, p);
    if (is_due_to_roll(shard_, p)) due.emplace_back(p, operation::read);
  });
  tasks_.spawn(roll_in_turn(shard_, std::move(due), [this](partition& p) {
    const auto rolled = p.maintain([this](log::partition_log& log) { return log.roll(shard_.now.wall); });
    rolled ? partitions_.flush(p) : report_failure(p, rolled.error());
  }));
  auto& rounds = partitions_.retention();
  if (checks_retention && !rounds.is_in_round()) tasks_.spawn(rounds.as_round(retain_all()));
}

std::vector<partition_key> local_retention::tiered_logs(std::optional<std::size_t> directory) {
  std::vector<partition_key> logs;
  partitions_.for_each([&](const partition& p) {
    if (!p.log().config().remote_storage_enable || directory.value_or(p.directory()) != p.directory()) return;
    // Only evictable() runs outside a round, and it need not wait for another one.
    if (p.may_start(operation::retention) || p.active_operations().contains(operation::retention))
      logs.push_back(p.key());
  });
  return logs;
}

task<> local_retention::retain_all() {
  auto logs = tiered_logs(std::nullopt);
  const eviction_plan none;
  co_await retain_locally(&logs, &none);
  co_await partitions_.retention().drop_files(std::move(logs));
}

task<std::uint64_t> local_retention::retain_locally(const std::vector<partition_key>* logs, const eviction_plan* plan) {
  std::uint64_t dropped_bytes = 0;
  std::vector<leased_job<log::local_retention_job>> jobs;
  for (const auto& key : *logs) {
    auto& p = *partitions_.find_open(key);
    auto limits = local_limits_of(shard_, p);
    if (const auto planned = plan->find(key); planned != plan->end()) limits.evict_to = planned->second;
    log::local_retention_job job(p.log(), limits);
    if (job.needs_disk()) {
      jobs.push_back({log_lease(p, operation::retention), std::move(job)});
    } else {
      dropped_bytes += p.maintain([&](log::partition_log& log) { return job.finish(log); });
    }
  }
  if (jobs.empty()) co_return dropped_bytes;
  co_await on_worker(shard_, work_class::bulk, [&jobs, &disk = shard_.disk()] {
    disk.do_together(jobs.size(), [&](std::size_t i) { jobs[i].outcome = jobs[i].job.run(disk); });
  });
  for (const auto& one : jobs) {
    if (!one.lease) continue;
    if (!one.outcome) report_failure(*one.lease, one.outcome.error());
    dropped_bytes += one.lease->maintain([&](log::partition_log& log) { return one.job.finish(log); });
  }
  co_return dropped_bytes;
}

void local_retention::report_failure(const partition& p, const error& why) {
  if (shard_.now.steady < next_failure_report_) return;
  next_failure_report_ = shard_.now.steady + std::chrono::minutes(1);
  shard_.log(log_level::error, fmt::format("Local retention failed and will be retried (partition={}): {}",
                                           log::directory_name(p.name()), to_string(why)));
}

std::vector<evictable_segment> local_retention::evictable(std::size_t directory) {
  std::vector<evictable_segment> all;
  for (const auto& key : tiered_logs(directory)) {
    const auto& p = *partitions_.find_open(key);
    auto limits = local_limits_of(shard_, p);
    limits.evict_to = limits.tiered_end;
    timestamp_ms newest{INT64_MIN};
    for (const auto& s : log::retained_segments(p.log(), limits)) {
      if (s.reason != log::local_reason::deletable) break;
      newest = std::max(newest, s.newest);
      all.push_back({key, s.segment.end, s.segment.size_bytes, newest});
    }
  }
  return all;
}

task<> local_retention::drop_planned(std::size_t directory, const eviction_plan* plan, std::uint64_t* dropped_bytes,
                                     std::vector<std::string>* paths) {
  const auto logs = tiered_logs(directory);
  *dropped_bytes = co_await retain_locally(&logs, plan);
  for (const auto& key : logs) {
    if (auto* p = partitions_.find_open(key)) p->maintain(log::skip_delete_delay);
  }
  *paths = co_await partitions_.retention().rename_files(logs);
}

task<std::uint64_t> local_retention::evict(std::size_t directory, std::shared_ptr<const eviction_plan> plan) {
  std::uint64_t dropped_bytes = 0;
  std::vector<std::string> paths;
  co_await partitions_.retention().as_round(drop_planned(directory, plan.get(), &dropped_bytes, &paths));
  // The caller measures the free space next.
  if (!paths.empty()) {
    co_await on_worker(shard_, work_class::removal, [&paths, &disk = shard_.disk()] {
      for (const auto& path : paths) static_cast<void>(disk.remove(path));
    });
  }
  co_return dropped_bytes;
}

}  // namespace jackdaw::broker
