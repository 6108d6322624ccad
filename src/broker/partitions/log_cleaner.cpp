#include "log_cleaner.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "log_mover.hpp"

namespace jackdaw::broker {
namespace {

// How much a worker compacts at a time: a few milliseconds of work, so that other jobs of its class come in between.
constexpr std::uint64_t piece_bytes = 8 << 20;

// Up to this number all logs are looked at.
constexpr std::size_t few_logs = 1000;

// Calls `f` with each open log of a compacted topic. With very many partitions, few of which are compacted, it costs
// the number of topics: all partitions of a topic have the same policy.
template <class F>
void for_each_compacted(partition_table& table, const metadata::image& image, F f) {
  const auto is_compacted = [](const hosted_partition& p) { return p.log->config().cleanup_compact; };
  if (table.size() <= few_logs) {
    return table.for_each([&](hosted_partition& p) {
      if (is_compacted(p)) f(p);
    });
  }
  for (const auto& [id, topic] : image.topics()) {
    for (std::int32_t i = 0; i < topic->partition_count(); ++i) {
      auto* p = table.find({id, partition_id{i}});
      if (p != nullptr && !is_compacted(*p)) break;
      if (p != nullptr) f(*p);
    }
  }
}

}  // namespace

struct log_cleaner::cleaning {
  partition_key key;
  const log::partition_log* log = nullptr;
  std::uint32_t truncations = 0;  // of the log when the cleaning began
  log::compaction_job job;
  done_function done;
  std::uint64_t paid_bytes = 0;  // that pauses were made for
  bool has_worker = false;
  result<log::compaction_job::step> next = log::compaction_job::step::more;
  std::vector<unique_function<void()>> dropped{};
  timer_queue::handle timer{};
};

struct log_cleaner::survey {
  struct one {
    partition_key key;
    const log::partition_log* log;
    log::log_survey look;
    result<void> outcome{};
  };
  std::vector<one> all;
  choice best;
  done_function done;
};

void log_cleaner::run_on_worker(unique_function<void()> work, unique_function<void()> done) {
  ++running_;
  shard_.env.run_on_worker(work_class::upkeep, std::move(work), [this, done = std::move(done)]() mutable {
    JD_ASSERT(running_ != 0);
    --running_;
    done();
    ended_();
  });
}

// ---- which

bool log_cleaner::may_clean(const hosted_partition& p) const {
  const auto& log = *p.log;
  if (log.segment_count() < 2) return false;
  // A log that moves to another directory is cleaned after the move.
  if (log.is_truncating() || log.needs_repair() || log::has_unplaced_segment(log) || mover_.find(p)) return false;
  return !cleanings_.contains(p.key()) && why_not(p).empty();
}

std::string log_cleaner::why_not(const hosted_partition& p) const {
  const auto found = uncleanable_.find(p.key());
  if (found == uncleanable_.end()) return {};
  const auto& o = found->second;
  const bool holds =
      o.truncations == p.log->truncations() && o.buffer_bytes == shard_.dynamic.cleaner.dedupe_buffer_bytes;
  return holds ? o.why : std::string();
}

void log_cleaner::consider(const hosted_partition& p, const log::cleanable_range& range, choice& best) const {
  if (!range.is_due(p.log->config(), shard_.now.wall)) return;
  if (best.is_any && best.range.dirty_ratio() >= range.dirty_ratio()) return;
  best = {p.key(), range, true};
}

void log_cleaner::clean_one(done_function done) {
  if (is_closed_) return;
  auto s = std::make_shared<survey>();
  s->done = std::move(done);
  for_each_compacted(table_, *shard_.image, [&](hosted_partition& p) {
    if (!may_clean(p)) return;
    log::log_survey look(*p.log, p.high_watermark(), shard_.now.wall);
    if (!look.needs_disk()) return consider(p, look.range(), s->best);
    s->all.push_back({p.key(), p.log.get(), std::move(look)});
  });
  if (s->all.empty()) return begin(s->best, std::move(s->done));
  run_on_worker(
      [s, &disk = shard_.disk()] {
        for (auto& one : s->all) one.outcome = one.look.run(disk);
      },
      [this, s] { looked(s); });
}

// A log that couldn't be read is looked at another time.
void log_cleaner::looked(const std::shared_ptr<survey>& s) {
  for (auto& one : s->all) {
    auto* p = table_.find(one.key);
    if (p == nullptr || p->log.get() != one.log || !one.outcome || !may_clean(*p)) continue;
    one.look.tell(*p->log);
    consider(*p, one.look.range(), s->best);
  }
  begin(s->best, std::move(s->done));
}

// ---- cleaning

void log_cleaner::begin(const choice& chosen, done_function done) {
  if (is_closed_) return;
  if (!chosen.is_any) return done(false);
  auto& p = *table_.find(chosen.key);
  const auto& settings = shard_.dynamic.cleaner;
  log::compaction_limits limits;
  limits.map_bytes = static_cast<std::uint64_t>(std::max<std::int64_t>(settings.dedupe_buffer_bytes, 0)) /
                     static_cast<std::uint64_t>(std::max(cleaner_threads(settings), 1));
  limits.load_factor = settings.io_buffer_load_factor;
  for (auto& word : limits.secret) word = shard_.random.next();
  auto c = std::make_shared<cleaning>(
      cleaning{p.key(), p.log.get(), p.log->truncations(),
               log::compaction_job::prepare(*p.log, chosen.range, limits, shard_.now.wall), std::move(done)});
  const bool added = cleanings_.try_emplace(c->key, c).second;
  JD_ASSERT(added, p.name.topic, p.name.partition.value());
  go_on(c);
}

hosted_partition* log_cleaner::still_here(const cleaning& c) const {
  auto* p = table_.find(c.key);
  return p != nullptr && p->log.get() == c.log && !is_closed_ ? p : nullptr;
}

void log_cleaner::go_on(const cleaning_ptr& c) {
  if (still_here(*c) == nullptr) return give_up(c);
  c->has_worker = true;
  run_on_worker([c, &disk = shard_.disk()] { c->next = c->job.run(disk, piece_bytes); }, [this, c] { stepped(c); });
}

void log_cleaner::stepped(const cleaning_ptr& c) {
  using step = log::compaction_job::step;
  c->has_worker = false;
  auto* p = still_here(*c);
  if (p == nullptr || !c->dropped.empty()) return give_up(c);
  // The records that the job read may have been cut meanwhile.
  if (p->log->is_truncating() || p->log->truncations() != c->truncations) return give_up(c);
  if (!p->log->config().cleanup_compact) return give_up(c);
  if (!c->next) {
    failed(*p, c->next.error());
    return give_up(c);
  }
  switch (*c->next) {
    case step::more: return go_on_after(c, pause_after(*c));
    case step::segment_ready: return put(c, *p);
    case step::done: return finish(c, *p);
  }
}

duration log_cleaner::pause_after(cleaning& c) const {
  const auto& settings = shard_.dynamic.cleaner;
  const auto& totals = c.job.so_far();
  const auto bytes = static_cast<double>(totals.read_bytes + totals.written_bytes - c.paid_bytes);
  c.paid_bytes = totals.read_bytes + totals.written_bytes;
  const double rate = settings.io_max_bytes_per_second >= 1 ? settings.io_max_bytes_per_second : 1;
  const double seconds = bytes * std::max(cleaner_threads(settings), 1) / rate;
  return std::chrono::microseconds(static_cast<std::int64_t>(std::min(seconds, 3600.0) * 1e6));
}

void log_cleaner::go_on_after(const cleaning_ptr& c, duration pause) {
  if (pause < std::chrono::milliseconds(1)) return go_on(c);
  c->timer = shard_.timers.schedule(shard_.now.steady + pause, [this, c] { go_on(c); });
}

// Readers get the new segment at once. The next segment waits until the directory has this one, too.
void log_cleaner::put(const cleaning_ptr& c, hosted_partition& p) {
  if (mover_.find(p) || !c->job.put_into(*p.log)) return give_up(c);
  housekeeping_.settle(c->key, [this, c] {
    auto* placed = still_here(*c);
    if (placed == nullptr || log::has_unplaced_segment(*placed->log)) return give_up(c);
    go_on_after(c, pause_after(*c));
  });
}

void log_cleaner::finish(const cleaning_ptr& c, hosted_partition& p) {
  c->job.finish(*p.log);
  progress_.note_checkpoints(p);
  const auto& totals = c->job.so_far();
  auto& counted = table_.activity().changes;
  counted.add<metrics::metric::compactions>();
  counted.add<metrics::metric::compaction_read_bytes>(totals.read_bytes);
  counted.add<metrics::metric::compaction_freed_bytes>(totals.size_before_bytes - totals.size_after_bytes);
  shard_.log(log_level::info,
             fmt::format("{} is compacted up to offset {}: {} bytes of it became {}", log::directory_name(p.name),
                         c->job.end().value(), totals.size_before_bytes, totals.size_after_bytes));
  end(c, true);
}

void log_cleaner::failed(hosted_partition& p, const error& why) {
  if (why.code == errc::not_found) return;  // the log's files have changed meanwhile
  const auto name = log::directory_name(p.name);
  if (why.code == errc::io || why.code == errc::no_space) {
    shard_.log(log_level::error, fmt::format("cannot compact {} now: {}", name, to_string(why)));
    return progress_.note_disk_error(p, why.code);
  }
  shard_.log(log_level::error, fmt::format("{} can't be compacted any more: {}", name, to_string(why)));
  uncleanable_[p.key()] = {why.detail, p.log->truncations(), shard_.dynamic.cleaner.dedupe_buffer_bytes};
}

// ---- the end

// Removes the files that this cleaning wrote and no segment uses.
void log_cleaner::give_up(const cleaning_ptr& c) {
  if (is_closed_ || !c->dropped.empty()) return end(c, false);  // a start removes them, or the directory is deleted
  c->has_worker = true;
  run_on_worker([c, &disk = shard_.disk()] { c->job.clear(disk); }, [this, c] { end(c, false); });
}

void log_cleaner::end(const cleaning_ptr& c, bool cleaned) {
  c->has_worker = false;
  cleanings_.erase(c->key);
  for (auto& dropped : std::exchange(c->dropped, {})) dropped();
  if (!is_closed_) std::exchange(c->done, nullptr)(cleaned);
}

bool log_cleaner::drop(const partition_key& key, unique_function<void()> dropped) {
  uncleanable_.erase(key);
  const auto found = cleanings_.find(key);
  if (found == cleanings_.end() || !found->second->has_worker) return false;
  found->second->dropped.push_back(std::move(dropped));
  return true;
}

void log_cleaner::close() {
  is_closed_ = true;
  for (const auto& [key, c] : cleanings_) shard_.timers.cancel(c->timer);
}

}  // namespace jackdaw::broker
