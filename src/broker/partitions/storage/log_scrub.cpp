#include "log_scrub.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "context/waits.hpp"
#include "deleted_segments.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {
namespace {

// Retention opens the same logs soon after startup, and they stay open.
task<> open_for_scrub(shard_context& shard, partition_store* store, partition_key key) {
  co_await wait_for<>([&](resumer<> done) {
    store->with_held(key, [done = std::move(done)](const open_outcome&) mutable { done(); });
  });
  co_await next_turn(shard);
}

// On a worker. Corruption must show twice, so that a transient error or a concurrent repair is not taken for it. The
// read errors of a failed disk are no corruption either: its directory goes offline instead.
log::scrub_result run_and_confirm(const storage::data_directories& data, const log::scrub_step& step,
                                  const scrub_request& request) {
  auto found = step.run(data.disk(), request.max_bytes);
  if (found.corrupt.empty()) return found;
  const auto first = std::move(found.corrupt);
  found = step.run(data.disk(), request.max_bytes);
  std::erase_if(found.corrupt, [&first](const log::scrub_finding& range) {
    return std::ranges::find(first, range.from, &log::scrub_finding::from) == first.end();
  });
  if (!found.disk_error) return found;
  const auto failures = data.check_directories({request.directory});
  if (std::ranges::find(failures, request.directory, &storage::directory_failure::directory) != failures.end())
    found.corrupt.clear();
  return found;
}

void report_scrub_result(shard_context& shard, const log_lease& lease, const log::scrub_result& found) {
  if (found.disk_error) {
    shard.log(log_level::error, fmt::format("Scrub failed to read a log (partition={}): {}",
                                            log::directory_name(lease->name()), to_string(*found.disk_error)));
  }
  if (found.disk_error && found.disk_error->code == errc::not_found)
    shard.tasks.spawn(check_segment_files(shard, log_lease(*lease, operation::read)));
  for (const auto& range : found.corrupt) {
    if (!lease.is_uncut()) return;
    const offset start = lease->log().local_log_start_offset();
    if (range.end > start) lease->report_corrupt(std::max(range.from, start));
  }
}

}  // namespace

std::optional<std::vector<log::topic_partition>> logs_to_scrub(partition_store& store, std::size_t directory) {
  if (store.is_closed()) return std::nullopt;
  std::vector<log::topic_partition> names;
  store.for_each([&](const partition& p) {
    if (p.directory() == directory && p.log().size_bytes() != 0) names.push_back(p.name());
  });
  return names;
}

task<std::optional<log::scrub_result>> scrub_log(shard_context& shard, partition_store* store, scrub_request request) {
  if (store->find_open(request.key) == nullptr && store->found_in(request.name) == request.directory)
    co_await open_for_scrub(shard, store, request.key);
  if (store->is_closed()) co_return std::nullopt;
  auto* p = store->find_open(request.key);
  if (p == nullptr || p->directory() != request.directory) co_return log::scrub_result{};
  if (!p->may_start(operation::read) || p->log().is_truncating()) co_return std::nullopt;
  const auto step = log::scrub_step::prepare(p->log(), request.cursor);
  if (!step) co_return log::scrub_result{};
  const log_lease lease(*p, operation::read);
  const auto data = shard.server().storage;
  auto found = co_await on_worker(shard, work_class::upkeep, [&] { return run_and_confirm(*data, *step, request); });
  // The next step validates the cursor, so only findings depend on an unchanged log.
  if (found.corrupt.empty() && !found.disk_error) co_return found;
  if (store->is_closed() || !lease.is_undisturbed() || !step->is_current(lease->log())) co_return std::nullopt;
  if (found.disk_error && found.disk_error->code == errc::busy) co_return std::nullopt;  // no file descriptor
  report_scrub_result(shard, lease, found);
  co_return found;
}

}  // namespace jackdaw::broker
