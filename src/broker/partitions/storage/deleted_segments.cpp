#include "deleted_segments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "jackdaw/log/deleted_segments.hpp"
#include "jackdaw/log/journal_format.hpp"
#include "jackdaw/log/journaled_log.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {
namespace {

// Only a suspicion, because the log can change meanwhile.
bool lacks_log_files(log::disk& d, const std::string& directory, std::size_t expected, log::journal_id journal) {
  if (journal != log::journal_id{} && !d.exists(directory + '/' + log::journal_id_file_name(journal))) return true;
  const auto is_segment = [](const log::directory_entry& e) { return e.name.size() == 24 && e.name.ends_with(".log"); };
  const auto entries = d.list(directory);
  return !entries || std::cmp_less(std::ranges::count_if(*entries, is_segment), expected);
}

// Also after a failed sync, because the recovery cannot succeed while files or the directory are missing.
bool may_replace_segments(const partition& p) {
  auto active = p.active_operations();
  active.set(operation::failed_sync, false);
  const auto is_blocked = [active](operation one) { return active.intersects(replica::blockers_of(one)); };
  return !active.contains(operation::recovery) &&
         std::ranges::none_of(std::array{operation::repair, operation::retention, operation::roll}, is_blocked);
}

}  // namespace

task<> find_deleted_segments(shard_context& shard, std::vector<log_lease> logs) {
  // Short jobs, because a shutdown waits for the running one.
  constexpr std::size_t logs_per_job = 128;
  struct listing {
    log_lease* lease;
    std::string directory;
    std::size_t segments;
    log::journal_id journal;
    bool is_suspect = false;
  };
  for (auto next = logs.begin(); next != logs.end();) {
    std::vector<listing> job;
    for (; next != logs.end() && job.size() < logs_per_job; ++next) {
      if (*next)
        job.push_back(
            {&*next, (*next)->log().directory(), (*next)->log().segment_count(), log::journal_id_of((*next)->log())});
    }
    if (job.empty()) break;
    co_await on_worker(shard, work_class::bulk, [&job, &disk = shard.disk()] {
      for (auto& one : job) one.is_suspect = lacks_log_files(disk, one.directory, one.segments, one.journal);
    });
    for (const auto& one : job) {
      if (one.is_suspect) co_await check_segment_files(shard, std::move(*one.lease));
    }
  }
}

void check_returned_files(const shard_context& shard, partition& p) {
  if (!may_replace_segments(p) || !p.maintain(log::adopt_returned_segments)) return;
  shard.log(log_level::warning,
            fmt::format("Missing log segments have returned (partition={})", log::directory_name(p.name())));
}

task<> check_segment_files(shard_context& shard, log_lease lease) {
  co_await next_turn(shard);
  if (!lease) co_return;
  auto& p = *lease;
  if (!may_replace_segments(p)) co_return;
  // The files of a volume that was unmounted are not deleted.
  if (shard.storage().is_failed(p.directory()) || !shard.storage().check_place(p.directory())) co_return;
  std::vector<offset> missing;
  const auto replaced =
      p.maintain([&](log::partition_log& log) { return log::replace_deleted_segments(log, shard.now.wall, missing); });
  if (!replaced || !missing.empty()) {
    shard.log(log_level::error,
              fmt::format("Log segments are missing (partition={} path={}): their files were deleted while the broker "
                          "was running. {}",
                          log::directory_name(p.name()), p.log().directory(),
                          replaced ? "To free disk space, lower the retention instead" : to_string(replaced.error())));
  }
  for (const offset base : missing) p.report_corrupt(std::max(base, log::required_start_offset(p.log())));
}

}  // namespace jackdaw::broker
