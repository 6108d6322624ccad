#include "segment_rewriter.hpp"

#include "disk_trial.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/log/deleted_segments.hpp"
#include "jackdaw/log/orphans.hpp"
#include "jackdaw/log/producer_rebuild.hpp"
#include "jackdaw/log/segment_insertion.hpp"
#include "jackdaw/placement/volumes.hpp"

namespace jackdaw::broker {
namespace {

// Per worker job, so that other jobs, a truncation or a shutdown wait only milliseconds.
constexpr std::uint64_t rewrite_step_bytes = 8 << 20;
constexpr duration prerequisite_timeout = std::chrono::seconds(30);

error interrupted_repair() { return fail(errc::busy, "the log changed during the repair"); }

constexpr std::int32_t restore_limit_percent = placement::plan_goal{}.disk_limit_percent;

// The limit of a reassignment, which allows small copies even if other files fill the volume.
bool is_within_usage_limit(log::disk& d, const std::string& data_directory, std::uint64_t bytes) {
  const auto free = d.free_bytes(data_directory);
  const auto total = d.total_bytes(data_directory);
  const auto entries = d.list(data_directory);
  if (!free || !total || !entries) return false;
  const auto used = static_cast<double>(*total - *free);
  const auto fits = [&](double others) {
    return used + static_cast<double>(bytes) <=
           placement::usage_limit(static_cast<double>(*total), others, restore_limit_percent);
  };
  if (fits(0)) return true;
  double others = used;
  for (auto entry = entries->begin(); entry != entries->end() && fits(others); ++entry) {
    if (entry->is_directory && log::parse_directory_name(entry->name))
      others -= static_cast<double>(log::size_of(d, data_directory + '/' + entry->name));
  }
  return fits(others);
}

// The segments may have been deleted to free space, so the limit applies to the bytes that the log gains. A discard
// writes only a few empty batches, and eviction limits the disk usage of a tiered log.
task<result<void>> check_space(shard_context& shard, const partition* p, const log::range_copy* copy) {
  const std::string data_directory = shard.storage().directory_path(p->directory());
  const std::uint64_t bytes = copy->size_bytes();
  const std::uint64_t added = bytes - std::min<std::uint64_t>(bytes, copy->range().size_bytes);
  const bool is_limited = added != 0 && !copy->has_discarded() && !p->log().config().remote_storage_enable;
  const bool fits = co_await on_worker(shard, work_class::bulk, [&, &disk = shard.disk()] {
    return bytes == 0 || (has_room_to_spare(disk, data_directory, bytes) &&
                          (!is_limited || is_within_usage_limit(disk, data_directory, added)));
  });
  if (fits) co_return result<void>{};
  if (!is_limited) co_return fail(errc::no_space, "the disk has no space for the repaired records");
  co_return fail(errc::no_space, "restoring the missing segments would fill more than " +
                                     std::to_string(restore_limit_percent) +
                                     "% of the disk. Free space, or give up the oldest records with "
                                     "kafka-delete-records or a lower retention.bytes");
}

}  // namespace

task<result<log::segment_damage>> segment_rewriter::scan(const log_lease* lease, offset at) {
  auto job = log::corruption_scan::prepare((*lease)->log(), shard_.disk(), at);
  if (!job) co_return job.error();
  for (;;) {
    const auto is_done = co_await on_worker(shard_, work_class::bulk, [&] { return job->run(rewrite_step_bytes); });
    if (!may_continue(*lease) || !log::is_current((*lease)->log(), job->damage())) co_return interrupted_repair();
    if (!is_done) co_return is_done.error();
    if (*is_done) co_return job->damage();
  }
}

task<result<void>> segment_rewriter::make_durable(const log_lease* lease, const log::segment_damage* damage) {
  using enum log::repair_prerequisite;
  auto retries = backoff::up_to(std::chrono::milliseconds(100));
  const auto deadline = shard_.now.steady + prerequisite_timeout;
  while (may_continue(*lease) && log::is_current((*lease)->log(), *damage) && shard_.now.steady < deadline) {
    auto& p = **lease;
    const auto needed = log::prerequisite_for(p.log(), *damage);
    if (needed == none || needed == swap) {
      progress_.note_checkpoints(p, true);
      co_return result<void>{};
    }
    if (needed == roll && p.may_start(operation::roll)) {
      auto rolled = p.maintain([this](log::partition_log& log) { return log.roll(shard_.now.wall); });
      if (!rolled) co_return rolled;
    }
    if (needed == flush) flushes_.want(p);
    co_await pause(shard_, retries.next());
  }
  co_return interrupted_repair();
}

task<result<std::vector<log::segment_damage>>> segment_rewriter::rewrite(const log_lease* lease,
                                                                         const log::segment_damage* damage,
                                                                         std::vector<log::range_copy> copies) {
  auto prepared = co_await make_durable(lease, damage);
  if (prepared && !copies.empty() && copies.back().range().lacks_aborts)
    prepared = co_await check_space(shard_, &**lease, &copies.back());
  if (prepared) prepared = co_await prepare(lease, damage);
  result<std::vector<log::segment_damage>> remaining = prepared ? interrupted_repair() : prepared.error();
  if (prepared) remaining = co_await write(&**lease, damage, std::move(copies));
  co_return remaining;
}

// Polls instead of waiting for the lease, because a move that starts meanwhile would never end. `damage` is null if no
// segment will be replaced.
task<result<void>> segment_rewriter::prepare(const log_lease* lease, const log::segment_damage* damage) {
  using enum log::repair_prerequisite;
  auto retries = backoff::up_to(std::chrono::milliseconds(100));
  const auto deadline = shard_.now.steady + prerequisite_timeout;
  while (may_continue(*lease) && shard_.now.steady < deadline) {
    auto& p = **lease;
    if (damage != nullptr && !log::is_current(p.log(), *damage)) break;
    mover_.suspend(p, "a segment is being rewritten");
    const auto needed = damage != nullptr ? log::prerequisite_for(p.log(), *damage) : none;
    if (needed == none && p.may_start(operation::repair)) co_return result<void>{};
    if (needed == swap) co_await place_segment(p.key());
    co_await pause(shard_, retries.next());
  }
  co_return interrupted_repair();
}

task<result<std::vector<log::segment_damage>>> segment_rewriter::write(partition* p, const log::segment_damage* damage,
                                                                       std::vector<log::range_copy> copies) {
  const log_lease lease(*p, operation::repair);
  log::segment_repair job(p->log(), *damage, std::move(copies));
  auto& disk = shard_.disk();
  result<bool> is_done = false;
  while (is_done && !*is_done && may_continue(lease))
    is_done = co_await on_worker(shard_, work_class::bulk, [&] { return job.run(disk, rewrite_step_bytes); });
  const bool is_current = may_continue(lease) && lease.is_undisturbed();
  const auto put = [&](log::partition_log& log) {
    return !log::adopt_returned_segments(log) && job.put_into(log, shard_.now.wall);
  };
  if (is_current && is_done && *is_done && p->maintain(put)) {
    cleaner_.forget(p->key());
    co_await place_segment(p->key());
    std::vector remaining(1, job.remaining());
    const auto& ranges = job.remaining().ranges;
    if (ranges.empty() || !ranges.back().lacks_aborts || job.remaining().size_bytes == 0) co_return remaining;
    if (!may_continue(lease) || !log::is_current(lease->log(), job.remaining())) co_return remaining;
    const auto inserted = co_await insert_segment(&lease, ranges.back().offsets.first);
    if (inserted) remaining.push_back(log::split_off_gap(remaining.front()));
    co_return remaining;
  }
  co_await on_worker(shard_, work_class::bulk, [&] { job.clear(disk); });
  co_return is_current && !is_done ? is_done.error() : interrupted_repair();
}

task<result<void>> segment_rewriter::prepend_segment(const log_lease* lease, offset base) {
  // The opening has requested this flush. Recovery will trust everything before the present first segment.
  if ((*lease)->log().recovery_point() < (*lease)->log().local_log_start_offset()) co_return interrupted_repair();
  auto outcome = co_await prepare(lease, nullptr);
  if (outcome && !log::has_lost_start((*lease)->log())) outcome = interrupted_repair();
  if (outcome) {
    const log_lease repair(**lease, operation::repair);
    outcome = co_await insert_segment(&repair, base);
  }
  co_return outcome;
}

// The second lease excludes truncations and deletions.
task<result<void>> segment_rewriter::insert_segment(const log_lease* repair, offset base) {
  if (!(*repair)->may_start(operation::retention)) co_return interrupted_repair();
  const log_lease lease(**repair, operation::retention);
  log::segment_insertion job(lease->log(), base);
  const auto prepared = co_await on_worker(shard_, work_class::bulk, [&] { return job.run(shard_.disk()); });
  if (!prepared) co_return prepared;
  if (!may_continue(lease) || !repair->is_undisturbed()) co_return interrupted_repair();
  co_return lease->maintain([&](log::partition_log& log) { return job.put_into(log, shard_.now.wall); });
}

task<result<void>> segment_rewriter::rebuild_producers(const log_lease* lease) {
  log::producer_rebuild job((*lease)->log(), shard_.now.wall);
  while (may_continue(*lease)) {
    auto& p = **lease;
    const auto is_done = p.maintain([&](log::partition_log& log) {
      auto advanced = job.advance(log);
      log.high_watermark_moved(p.high_watermark());
      return advanced;
    });
    if (!is_done) co_return is_done.error();
    if (*is_done) {
      progress_.cursors().wake(p);  // the last stable offset can have moved
      co_return result<void>{};
    }
    const auto ran = co_await on_worker(shard_, work_class::bulk, [&] { return job.run(shard_.disk()); });
    if (!ran) co_return ran;
  }
  co_return interrupted_repair();
}

task<> segment_rewriter::place_segment(partition_key key) {
  const std::vector<partition_key> logs(1, key);
  co_await housekeeping_.as_round(housekeeping_.drop_files(logs));
}

}  // namespace jackdaw::broker
