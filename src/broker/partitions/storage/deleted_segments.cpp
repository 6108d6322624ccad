#include "deleted_segments.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/log/deleted_segments.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {
namespace {

// Only a suspicion, because the log can change meanwhile.
bool lacks_segment_files(log::disk& d, const std::string& directory, std::size_t expected) {
  const auto is_segment = [](const log::directory_entry& e) { return e.name.size() == 24 && e.name.ends_with(".log"); };
  const auto entries = d.list(directory);
  return !entries || std::cmp_less(std::ranges::count_if(*entries, is_segment), expected);
}

}  // namespace

task<> find_deleted_segments(shard_context& shard, std::vector<log_lease> logs) {
  if (logs.empty()) co_return;
  std::vector<std::pair<std::string, std::size_t>> expected;
  expected.reserve(logs.size());
  for (const auto& lease : logs) expected.emplace_back(lease->log().directory(), lease->log().segment_count());
  std::vector<std::size_t> suspects;
  co_await on_worker(shard, work_class::bulk, [&, &disk = shard.disk()] {
    for (std::size_t i = 0; i < expected.size(); ++i) {
      if (lacks_segment_files(disk, expected[i].first, expected[i].second)) suspects.push_back(i);
    }
  });
  for (const auto i : suspects) co_await check_segment_files(shard, std::move(logs[i]));
}

task<> check_segment_files(shard_context& shard, log_lease lease) {
  co_await next_turn(shard);
  if (!lease) co_return;
  auto& p = *lease;
  if (!p.may_start(operation::repair) || !p.may_start(operation::retention) || !p.may_start(operation::roll)) co_return;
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
