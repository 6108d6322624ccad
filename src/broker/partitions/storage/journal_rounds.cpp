#include "journal_rounds.hpp"

#include <fmt/format.h>

#include "context/journal_queue.hpp"
#include "context/node_pools.hpp"
#include "jackdaw/log/journaled_log.hpp"

namespace jackdaw::broker {
namespace {

// For all shards together. A cloud volume then keeps two thirds of its IOPS.
constexpr duration checkpoint_flush_interval = std::chrono::microseconds(3'300);

}  // namespace

journal_rounds::journal_rounds(shard_context& shard, partition_table& table, flush_rounds& flushes,
                               unique_function<void()> ended)
    : shard_(shard),
      table_(table),
      flushes_(flushes),
      ended_(std::move(ended)),
      directories_(shard.storage().directory_count()),
      wake_(std::make_shared<unique_function<void()>>(shard.pools().waker(shard.id(), [this] { on_woken(); }))) {}

void journal_rounds::want(partition& p) {
  if (has_unstored_records(p) && !std::exchange(p.notes().journal.is_wanted, true))
    directories_[p.directory()].wanted.push_back(p.key());
}

void journal_rounds::begin() {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!directories_[i].wanted.empty()) submit(i);
  }
}

void journal_rounds::submit(std::size_t directory) {
  auto& state = directories_[directory];
  const auto queue = shard_.pools().journals[directory];
  const auto status = queue->journal().current();
  auto submission = std::make_shared<journal_submission>();
  bool is_used = false;
  for (const auto& key : std::exchange(state.wanted, {})) {
    auto* p = table_.find(key);
    if (p == nullptr || !std::exchange(p->notes().journal.is_wanted, false)) continue;
    // Each of these ends by wanting the records again.
    if (!has_unstored_records(*p) || p->awaits_sync() || p->log().is_truncating()) continue;
    is_used = true;
    p->directory() == directory ? add(*p, status, *submission) : flush_instead(*p);
  }
  if (status.needs_file && is_used) grow(directory);
  if (submission->ranges.empty()) return;
  if (!std::exchange(state.is_subscribed, true)) queue->subscribe(wake_);
  submission->wake = wake_;
  state.submitted.push_back(submission);
  if (!queue->submit(std::move(submission), shard_.now.steady)) return;
  shard_.env.run_on_worker(
      work_class::sync, [queue, wake = wake_] { queue->write_rounds(wake); }, [this] { on_woken(); });
}

void journal_rounds::add(partition& p, const log::journal::status& status, journal_submission& to) {
  if (log::is_journaled(p.log())) return;
  auto range = p.maintain(
      [&](log::partition_log& log) { return log::take_journal_range(log, status.sizes.range_limit(), status.pin); });
  if (!range) return flush_instead(p);
  to.keys.push_back(p.key());
  to.ranges.push_back(std::move(*range));
  list_for_checkpoint(p);
}

// After a flush that is running, the rest may be small enough for the journal.
void journal_rounds::flush_instead(partition& p) {
  if (p.may_start(operation::sync)) flushes_.want(p);
}

void journal_rounds::grow(std::size_t directory) {
  const auto queue = shard_.pools().journals[directory];
  if (is_closed_ || !queue->begin_growth(shard_.now.steady)) return;
  auto outcome = std::make_shared<result<void>>();
  shard_.env.run_on_worker(
      work_class::bulk, [queue, outcome] { *outcome = queue->grow(); },
      [this, directory, queue, outcome] {
        if (!*outcome) return report(directory, *outcome);
        if (queue->journal().current().needs_file) grow(directory);
      });
}

void journal_rounds::on_woken() {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    auto& submitted = directories_[i].submitted;
    while (!submitted.empty() && submitted.front()->is_done.load(std::memory_order_acquire)) {
      const auto done = std::move(submitted.front());
      submitted.pop_front();
      complete(i, *done);
    }
  }
  if (!next_checkpoint_.is_set()) checkpoint();
  ended_();
}

void journal_rounds::complete(std::size_t directory, const journal_submission& done) {
  auto& counters = table_.activity().changes;
  if (!done.outcome) counters.add<metrics::metric::journal_failures>();
  report(directory, done.outcome);
  for (std::size_t i = 0; i < done.keys.size(); ++i) {
    const auto& range = done.ranges[i];
    if (range.is_durable) counters.add<metrics::metric::journal_bytes>(range.size_bytes);
    auto* p = table_.find(done.keys[i]);
    if (p != nullptr) p->end_journal_write(range) ? p->announce_stored() : want(*p);
  }
}

// A full journal or volume is no fault of the disk.
void journal_rounds::report(std::size_t directory, const result<void>& outcome) {
  const bool is_failing = !outcome && outcome.error().code != errc::busy && outcome.error().code != errc::no_space;
  if (std::exchange(directories_[directory].is_failing, is_failing) || !is_failing) return;
  shard_.log(log_level::warning,
             fmt::format("Journal write failed; flushing the partitions instead: {}", to_string(outcome.error())));
}

// ---- checkpoints

void journal_rounds::list_for_checkpoint(partition& p) {
  auto& listed = p.notes().journal.listed;
  const auto position = log::journal_pin_of(p.log());
  if (!position || (listed && listed->first == p.directory())) return;
  listed = {p.directory(), *position};
  directories_[p.directory()].pinning.emplace(*position, p.key());
  ++shard_.pools().journals[p.directory()]->pinning_logs;
}

// Returns whether it has asked for a flush.
bool journal_rounds::checkpoint_one(std::size_t directory) {
  auto& pinning = directories_[directory].pinning;
  if (pinning.empty()) return false;
  auto& queue = *shard_.pools().journals[directory];
  const auto status = queue.journal().current();
  // A journal that cannot grow must free the files that it has.
  const auto distance = status.has_free_file ? status.sizes.checkpoint_distance(queue.pinning_logs) : 1;
  const auto is_due = [&](std::uint64_t pinned) { return status.position >= pinned + distance; };
  while (!pinning.empty() && is_due(pinning.begin()->first)) {
    const auto oldest = pinning.extract(pinning.begin());
    --queue.pinning_logs;
    auto* p = table_.find(oldest.mapped());
    if (p == nullptr || p->notes().journal.listed != std::pair(directory, oldest.key())) continue;
    p->notes().journal.listed.reset();
    const auto pinned = log::journal_pin_of(p->log());
    if (pinned && is_due(*pinned)) {
      flushes_.want(*p);
      return true;
    }
    list_for_checkpoint(*p);
  }
  return false;
}

void journal_rounds::checkpoint() {
  bool has_flushed = false;
  for (std::size_t i = 0; i < directories_.size() && !is_closed_; ++i) has_flushed = checkpoint_one(i) || has_flushed;
  if (has_flushed)
    next_checkpoint_.set(shard_.now.steady + checkpoint_flush_interval * shard_.shard_count(),
                         [this] { checkpoint(); });
}

}  // namespace jackdaw::broker
