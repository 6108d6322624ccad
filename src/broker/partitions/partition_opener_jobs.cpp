// The worker jobs that open existing logs. Recovering a small log is mostly waiting for fsync, so a background job
// reads several logs in turn and then syncs them concurrently.
#include <algorithm>
#include <vector>

#include "partition_opener.hpp"

namespace jackdaw::broker {
namespace {

// A job opens no further log once it has checked this many bytes: requests may be waiting for the earlier ones.
constexpr std::uint64_t opening_job_bytes = 4 << 20;

std::size_t opening_job_size(std::size_t queued, std::size_t open_files_max) {
  constexpr std::size_t logs_max = 16;
  constexpr std::size_t jobs_min = 32;        // so that a few large logs are spread over all workers
  constexpr std::size_t files_per_log = 512;  // a log keeps its files open until the sync, outside the file budget
  return std::min({logs_max, queued / jobs_min + 1, open_files_max / files_per_log + 1});
}

}  // namespace

task<> partition_opener::open_logs(budget_lease slot) {
  const auto size =
      openings_.has_urgent() ? 1 : opening_job_size(openings_.background_size(), shard_.server().open_files_max);
  std::vector<made_log> logs;
  while (logs.size() < size) {
    const auto key = openings_.next();
    if (!key) break;
    const auto topic = held_here(*key);
    logs.push_back({*key, topic ? prepare(*key, **topic) : log_opening{}});
  }
  const auto storage = shard_.server().storage;
  std::size_t opened = 0;
  co_await on_worker(shard_, work_class::bulk, [&] {
    std::vector<log_opening*> unsynced;
    for (std::uint64_t bytes = 0; opened < logs.size() && bytes < opening_job_bytes; ++opened) {
      auto& o = logs[opened].opening;
      if (o.how.directory.empty()) continue;  // the replica is no longer here
      o.open(*storage);
      bytes += o.report.bytes_checked;
      if (o.needs_sync()) unsynced.push_back(&o);
    }
    storage->disk().do_together(unsynced.size(), [&](std::size_t i) { unsynced[i]->sync(*storage); });
    slot.reset();  // on the worker, so that a stalled shard can't keep it
  });
  for (std::size_t i = 0; i < logs.size(); ++i) {
    auto& [key, opening] = logs[i];
    if (i >= opened && held_here(key) && !openings_.is_dropped(key)) {
      openings_.postpone(key);
    } else {
      on_opened(key, opening);
    }
  }
  start();
}

}  // namespace jackdaw::broker
