#include "log_housekeeping.hpp"

#include <fmt/format.h>

#include "context/node_pools.hpp"
#include "deleted_segments.hpp"
#include "discarding.hpp"
#include "jackdaw/log/lost_start.hpp"

namespace jackdaw::broker {

void log_housekeeping::begin_round() {
  if (!std::exchange(has_full_round_, true)) tasks_.spawn(as_round(apply_retention_to_all()));
}

task<> log_housekeeping::as_round(task<> work) {
  while (is_in_round_) co_await round_ended_.wait();
  is_in_round_ = true;
  co_await std::move(work);
  is_in_round_ = false;
  round_ended_.wake_all();
}

template <class Job>
task<> log_housekeeping::run_jobs(std::vector<leased_job<Job>>* jobs) {
  if (jobs->empty()) co_return;
  co_await on_worker(shard_, work_class::bulk, [jobs, &disk = shard_.disk()] {
    for (auto& one : *jobs) one.outcome = one.job.run(disk);
  });
}

task<> log_housekeeping::apply_retention_to_all() {
  // First, because retention would count the size of a deleted segment, or fail to read its timestamps.
  std::vector<log_lease> with_files;
  table_.for_each([&](partition& p) {
    if (p.log().segment_count() != 0) with_files.emplace_back(p, operation::read);
  });
  co_await find_deleted_segments(shard_, std::move(with_files));
  std::vector<partition_key> logs;
  std::vector<leased_job<log::retention_job>> to_read;
  bool has_deleted = false;
  table_.for_each([&](partition& p) {
    if (!p.may_start(operation::retention) || p.limits().keeps_segments) return;
    logs.push_back(p.key());
    p.maintain([this](log::partition_log& log) { static_cast<void>(log.roll_if_old(shard_.now.wall)); });
    auto job =
        p.log().prepare_retention(std::min(p.high_watermark(), p.limits().retention_below), shard_.now.wall,
                                  shard_.pools().cluster_time.for_expiry(shard_.now, p.log().config().retention_ms));
    if (job.needs_disk()) return to_read.push_back({log_lease(p, operation::retention), std::move(job)});
    has_deleted |= apply_retention(p, job);
  });
  co_await run_jobs(&to_read);
  for (auto& one : to_read) {
    if (!one.lease) continue;
    if (!one.outcome) {
      shard_.log(log_level::error, fmt::format("Log retention failed (partition={}): {}",
                                               log::directory_name(one.lease->name()), to_string(one.outcome.error())));
    }
    has_deleted |= apply_retention(*one.lease, one.job);
  }
  to_read.clear();
  // After a crash, segments that are missing above the checkpoint count as lost.
  if (has_deleted) co_await events_.wait_for_log_starts();
  co_await drop_files(std::move(logs));
  has_full_round_ = false;
}

bool log_housekeeping::apply_retention(partition& p, const log::retention_job& job) {
  const auto went = p.maintain([&](log::partition_log& log) { return log.retention_done(job); });
  if (!went) {
    shard_.log(log_level::error, fmt::format("Log retention failed (partition={}): {}", log::directory_name(p.name()),
                                             to_string(went.error())));
  }
  if (const offset gap = log::gap_before_retention(p.log()); gap != no_offset) p.report_corrupt(gap);
  return went && *went;
}

// Names first: a crash leaves no gap then, and the round ends without waiting for the removals.
task<> log_housekeeping::drop_files(std::vector<partition_key> logs) {
  auto paths = co_await rename_files(std::move(logs));
  remove_unused(shard_, std::move(paths));
}

task<std::vector<std::string>> log_housekeeping::rename_files(std::vector<partition_key> logs) {
  constexpr timestamp_ms names_only{INT64_MIN};
  std::vector<leased_job<log::removal_job>> to_rename;
  for (const auto& key : logs) {
    auto* p = table_.find(key);
    if (p == nullptr || !p->log().has_removable_files() || !p->may_start(operation::retention)) continue;
    p->maintain([&](log::partition_log& log) {
      auto job = log.prepare_removal(names_only);
      if (job.empty()) return log.removal_done(std::move(job));
      to_rename.push_back({log_lease(*p, operation::retention), std::move(job)});
    });
  }
  co_await run_jobs(&to_rename);
  for (auto& one : to_rename) {
    if (one.lease) one.lease->maintain([&](log::partition_log& log) { log.removal_done(std::move(one.job)); });
  }
  to_rename.clear();
  std::vector<std::string> dropped;
  for (const auto& key : logs) {
    auto* p = table_.find(key);
    if (p == nullptr || !p->may_start(operation::retention)) continue;
    auto paths = p->maintain([this](log::partition_log& log) { return log.take_removable_files(shard_.now.wall); });
    std::ranges::move(paths, std::back_inserter(dropped));
  }
  co_return dropped;
}

}  // namespace jackdaw::broker
