#include "log_cleaner.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "jackdaw/log/removals.hpp"

namespace jackdaw::broker {
namespace {

// How much a worker compacts at a time: a few milliseconds of work, so that other jobs of its class come in between.
constexpr std::uint64_t piece_bytes = 8 << 20;

constexpr offset nothing_removed{0};

// Up to this number all logs are looked at.
constexpr std::size_t few_logs = 1000;

// Calls `f` with each open log of a compacted topic. With very many partitions, few of which are compacted, it costs
// the number of topics: all partitions of a topic have the same policy.
template <class F>
void for_each_compacted(partition_table& table, const metadata::image& image, F f) {
  const auto is_compacted = [](const partition& p) { return p.log().config().cleanup_compact; };
  if (table.size() <= few_logs) {
    return table.for_each([&](partition& p) {
      if (is_compacted(p)) f(p);
    });
  }
  for (const auto& [id, topic] : image.topics()) {
    if (topic->allocated_count() == 0) continue;
    for (std::int32_t i = 0; i < topic->partition_count(); ++i) {
      auto* p = table.find({id, partition_id{i}});
      if (p != nullptr && !is_compacted(*p)) break;
      if (p != nullptr) f(*p);
    }
  }
}

// Throttled partitions take turns, so a copy can pause for much longer than delete.retention.ms. If each pause allowed
// a removal, the copy would restart forever.
bool is_being_copied(const partition& p, const metadata::image& image, time_point now) {
  constexpr duration pause_max = std::chrono::hours(1);
  const auto& leader = p.as_leading()->core;
  const offset mark = log::removals(p.log()).mark.end;
  const auto* state = image.find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr || leader.slowest_active_end(now, pause_max).value_or(mark) >= mark) return false;
  return std::any_of(state->replicas.begin(), state->replicas.end(), [&](broker_id id) {
    const auto* broker = image.find_broker(id);
    return broker != nullptr && !broker->fenced && leader.follower_end(id).value_or(mark) < mark;
  });
}

std::int64_t map_bytes_per_thread(const shard_context& shard) {
  const auto& settings = shard.dynamic.cleaner;
  return std::max<std::int64_t>(settings.dedupe_buffer_bytes, 0) / std::max(cleaner_threads(settings), 1);
}

}  // namespace

// ---- which

bool log_cleaner::is_busy(const partition& p) {
  return !p.may_start(operation::compaction) || p.limits().keeps_segments;
}

bool log_cleaner::may_clean(const partition& p) const {
  return p.log().segment_count() >= 2 && !is_busy(p) && !log::has_unplaced_segment(p.log()) && why_not(p).empty();
}

std::string log_cleaner::why_not(const partition& p) const {
  const auto found = uncleanable_.find(p.key());
  if (found == uncleanable_.end()) return {};
  const auto& o = found->second;
  const bool holds = o.truncations == p.log().truncations() && o.buffer_bytes == map_bytes_per_thread(shard_);
  return holds ? o.why : std::string();
}

void log_cleaner::consider(partition& p, const log::cleanable_range& range, choice& best) const {
  if (!range.is_due(p.log().config(), shard_.pools().cluster_time.read(shard_.now))) return;
  if (best.lease && best.range.dirty_ratio() >= range.dirty_ratio()) return;
  best.lease.emplace(p, operation::read);
  best.range = range;
}

// A log that couldn't be read is looked at another time.
task<log_cleaner::choice> log_cleaner::choose() {
  struct unread_log {
    log_lease lease;
    log::log_survey survey;
    bool is_read = false;
  };
  choice best;
  std::vector<unread_log> unread;
  for_each_compacted(table_, *shard_.image, [&](partition& p) {
    if (!may_clean(p)) return;
    const auto now = shard_.pools().cluster_time.for_expiry(shard_.now, p.log().config().min_compaction_lag_ms);
    log::log_survey survey(p.log(), p.high_watermark(), now);
    if (!survey.needs_disk()) return consider(p, survey.range(), best);
    unread.push_back({log_lease(p, operation::read), std::move(survey)});
  });
  if (unread.empty()) co_return best;
  co_await on_worker(shard_, work_class::upkeep, [&unread, &disk = shard_.disk()] {
    for (auto& one : unread) one.is_read = one.survey.run(disk).has_value();
  });
  for (auto& one : unread) {
    if (!one.lease || !one.is_read || !may_clean(*one.lease)) continue;
    one.lease->maintain([&](log::partition_log& log) { one.survey.tell(log); });
    consider(*one.lease, one.survey.range(), best);
  }
  co_return best;
}

// ---- cleaning

// A follower that misses a removal must copy the log again, so the leader waits for those that make progress. Any
// removal would invalidate a copy that has not yet passed the earlier ones. The same applies to a backup.
offset log_cleaner::removal_limit(const partition& p) const {
  const auto* l = p.as_leading();
  if (l != nullptr && is_being_copied(p, *shard_.image, shard_.now.steady)) return offset{0};
  const auto timeout = duration_of_ms(
      std::max<std::int64_t>(p.log().config().delete_retention_ms, shard_.config().replica_lag_time_max_ms));
  const auto slowest = l != nullptr ? l->core.slowest_active_end(shard_.now.steady, timeout) : std::nullopt;
  const offset limit = std::min(slowest.value_or(offset{INT64_MAX}), p.limits().removals_below);
  return limit < log::removals(p.log()).mark.end ? offset{0} : limit;
}

log::compaction_limits log_cleaner::limits(const partition& p) {
  const auto& settings = shard_.dynamic.cleaner;
  log::compaction_limits made;
  made.map_bytes = static_cast<std::uint64_t>(map_bytes_per_thread(shard_));
  made.load_factor = settings.io_buffer_load_factor;
  for (auto& word : made.secret) word = shard_.random.next();
  made.removal_limit = removal_limit(p);
  const auto& time = shard_.pools().cluster_time;
  made.horizons_start = time.read(shard_.now);
  made.expired_until = time.for_expiry(shard_.now, p.log().config().delete_retention_ms);
  return made;
}

task<bool> log_cleaner::clean_one() {
  if (is_closed_) co_return false;
  // Without a checkpoint, the next process would assume removals in the whole log.
  const auto needs_checkpoint = [](const partition& p) {
    return !log::removals(p.log()).is_stored && p.log().segment_count() != 0 && !p.health().is_unwritable() &&
           !is_busy(p);
  };
  std::vector<partition_key> unstored;
  for_each_compacted(table_, *shard_.image, [&](const partition& p) {
    if (needs_checkpoint(p)) unstored.push_back(p.key());
  });
  for (const auto& key : unstored) {
    auto* p = table_.find(key);
    if (p == nullptr || !needs_checkpoint(*p)) continue;
    const log_lease storing(*p, operation::read);
    co_await store_removals(&storing, nothing_removed);
    if (is_closed_) co_return false;
  }
  const choice chosen = co_await choose();
  if (is_closed_ || !chosen.lease || !*chosen.lease) co_return false;
  // While a worker read other logs, this one may have been cut, or taken by another cleaning.
  if (!chosen.lease->is_uncut() || !may_clean(**chosen.lease)) co_return false;
  const log_lease lease(**chosen.lease, operation::compaction);
  auto job = log::compaction_job::prepare(lease->log(), chosen.range, limits(*lease), shard_.now.wall);
  const bool is_cleaned = co_await compact(&lease, &job);
  if (is_cleaned) record_success(*lease, job);
  // Otherwise the next start removes the unused files, or their directory is deleted.
  if (!is_cleaned && lease && !is_closed_)
    co_await on_worker(shard_, work_class::upkeep, [&job, &disk = shard_.disk()] { job.clear(disk); });
  co_return is_cleaned;
}

task<bool> log_cleaner::compact(const log_lease* lease, log::compaction_job* job) {
  using step = log::compaction_job::step;
  std::uint64_t paid_bytes = 0;
  while (*lease && !is_closed_) {
    const auto next = co_await on_worker(shard_, work_class::upkeep,
                                         [job, &disk = shard_.disk()] { return job->run(disk, piece_bytes); });
    if (is_closed_ || !lease->is_uncut() || !(*lease)->log().config().cleanup_compact) break;
    auto& p = **lease;
    if (!next) record_failure(p, next.error());
    if (!next && job->corrupt_at() != no_offset)
      p.report_corrupt(std::max(job->corrupt_at(), p.log().local_log_start_offset()));
    if (!next) break;
    if (*next == step::done) co_return true;
    if (*next == step::segment_ready) {
      // Readers get the new segment at once. The next segment waits until the directory has this one, too.
      const bool is_stored = co_await store_removals(lease, job->removed_end());
      if (!is_stored || !lease->is_undisturbed()) break;
      if (!p.maintain([&](log::partition_log& log) { return job->put_into(log); })) break;
      const std::vector<partition_key> compacted(1, p.key());
      co_await housekeeping_.as_round(housekeeping_.drop_files(compacted));
      if (is_closed_ || !lease->is_uncut() || log::has_unplaced_segment(p.log())) break;
    }
    const auto bytes = job->so_far().read_bytes + job->so_far().written_bytes;
    auto& rate = shard_.pools().cleaning;
    rate.charge(static_cast<std::int64_t>(bytes - std::exchange(paid_bytes, bytes)), shard_.now.steady);
    const auto time = std::min<duration>(rate.wait(shard_.now.steady), std::chrono::hours(1));
    if (time >= std::chrono::milliseconds(1)) co_await lease->pause(shard_, time);
  }
  co_return false;
}

// The caller must put the new segment into the log without waiting again: no follower may read the old segments under
// the new mark.
task<bool> log_cleaner::store_removals(const log_lease* lease, offset removed_end) {
  auto& p = **lease;
  const auto before = log::removals(p.log());
  if (removed_end == nothing_removed && before.is_stored) co_return true;
  if (!p.may_start(operation::removal_checkpoint) || removed_end > removal_limit(p)) co_return false;
  auto next = before;
  next.is_stored = true;
  // With an ID, even a mark without removals is sent to followers, which would otherwise assume some in every gap.
  if (removed_end != nothing_removed || before.mark.id == 0) {
    const auto id = static_cast<std::int64_t>(shard_.random.next() >> 1);
    const bool is_end_assumed = before.mark.id < 0 && removed_end < before.mark.end;
    next.mark = {std::max(before.mark.end, removed_end), is_end_assumed ? ~id : id};
  }
  const std::string directory = p.log().directory();
  auto& disk = shard_.disk();
  const log_lease storing(p, operation::removal_checkpoint);
  const auto stored = co_await on_worker(shard_, work_class::upkeep, [&] { return next.write(disk, directory); });
  if (is_closed_ || !lease->is_uncut()) co_return false;
  if (!stored) record_failure(p, stored.error());
  if (!stored || log::removals(p.log()) != before || removed_end > removal_limit(p)) co_return false;
  p.maintain([&](log::partition_log& log) { log::set_removals(log, next); });
  co_return true;
}

void log_cleaner::close() {
  is_closed_ = true;
  table_.for_each([](partition& p) { p.end_pauses(); });
}

void log_cleaner::record_success(partition& p, log::compaction_job& job) {
  p.maintain([&](log::partition_log& log) { job.finish(log); });
  progress_.note_checkpoints(p);
  const auto& totals = job.so_far();
  auto& counted = table_.activity().changes;
  counted.add<metrics::metric::compactions>();
  counted.add<metrics::metric::compaction_read_bytes>(totals.read_bytes);
  counted.add<metrics::metric::compaction_freed_bytes>(totals.size_before_bytes - totals.size_after_bytes);
  shard_.log(log_level::info, fmt::format("Log compacted (partition={} end_offset={} bytes_before={} bytes_after={})",
                                          log::directory_name(p.name()), job.end().value(), totals.size_before_bytes,
                                          totals.size_after_bytes));
}

void log_cleaner::record_failure(partition& p, const error& why) {
  if (why.code == errc::not_found) return;  // the log's files have changed meanwhile
  const auto name = log::directory_name(p.name());
  if (why.code == errc::io || why.code == errc::no_space) {
    shard_.log(log_level::error,
               fmt::format("Log compaction failed and will be retried (partition={}): {}", name, to_string(why)));
    return progress_.note_disk_error(p, why.code);
  }
  shard_.log(log_level::error, fmt::format("Log compaction failed; the partition is uncleanable (partition={}): {}",
                                           name, to_string(why)));
  uncleanable_[p.key()] = {why.detail, p.log().truncations(), map_bytes_per_thread(shard_)};
}

}  // namespace jackdaw::broker
