#include <algorithm>

#include "compaction_round.hpp"
#include "jackdaw/base/assert.hpp"
#include "log_upkeep.hpp"
#include "swap_names.hpp"
#include "txn_index_check.hpp"

namespace jackdaw::log {

namespace {

// Whether segments that were cleaned by the settings `then` may be put into a log with the settings `now`: they may
// lack records that these keep.
bool still_holds(const log_config& then, const log_config& now) noexcept {
  return now.cleanup_compact && now.delete_retention_ms <= then.delete_retention_ms &&
         now.min_compaction_lag_ms <= then.min_compaction_lag_ms;
}

}  // namespace

compaction_job::compaction_job(std::unique_ptr<round> begun) noexcept : round_(std::move(begun)) {}
compaction_job::compaction_job(compaction_job&&) noexcept = default;
compaction_job& compaction_job::operator=(compaction_job&&) noexcept = default;
compaction_job::~compaction_job() = default;

compaction_job compaction_job::prepare(const partition_log& log, const cleanable_range& range,
                                       const compaction_limits& limits, timestamp_ms now) {
  const auto* s = log_upkeep::state_of(log);
  JD_ASSERT(s != nullptr && range.from < range.to, log.directory(), range.from.value(), range.to.value());
  // The files of an unplaced segment have the names that a new one would get.
  JD_ASSERT(!has_unplaced_segment(log), log.directory());
  auto r = std::make_unique<round>(range.from, range.to, limits);
  r->directory = log.directory();
  r->config = log_upkeep::config_of(log);
  r->truncations = log.truncations();
  r->now = now;
  r->unverified = unverified_ends(s->segments);
  r->unverified_indexes = unverified_txn_indexes(s->segments, s->segments.front().base(), s->segments.front().base());
  for (const segment& one : s->segments) {
    if (one.has_txn_index()) r->txn_indexes.push_back(one.base());
    if (one.end() > range.to || &one == &s->last()) continue;
    r->sources.push_back(one);
    r->sources.back().release_files();
  }
  r->aborted = s->unwritten_aborts;
  r->last_of_producers = s->producers.last_batches();
  return compaction_job(std::move(r));
}

result<compaction_job::step> compaction_job::run(disk& d, std::uint64_t bytes_max) {
  return round_->run_slice(d, bytes_max);
}

offset compaction_job::corrupt_at() const noexcept {
  if (round_->corrupt_index != no_offset) return round_->corrupt_index;
  return round_->rewrite ? round_->rewrite->corrupt_at() : round_->keys.corrupt_at();
}

offset compaction_job::removed_end() const noexcept { return round_->removed_end; }

bool replace_segments(partition_log& log, segment made, std::span<const segment> replaced, timestamp_ms due) {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr || log_upkeep::is_away(log) || has_unplaced_segment(log)) return false;
  // Retention may have removed some segments.
  auto& all = s->segments;
  const auto same = [](const segment& a, const segment& b) {
    return a.base() == b.base() && a.size_bytes() == b.size_bytes();
  };
  const auto first = std::search(all.begin(), all.end() - 1, replaced.begin(), replaced.end(), same);
  if (first == all.end() - 1) return false;

  std::uint64_t before = 0;
  segment_swap swap;
  swap.directory = log.directory();
  swap.due = due;
  for (const segment& old : replaced) {
    before += old.size_bytes();
    swap.replaced.push_back(old.base());
  }
  log_upkeep::replace_size(log, before, made.size_bytes());
  std::erase_if(s->snapshots, [&](offset at) {
    const bool is_inside = made.base() < at && at < made.end();
    if (is_inside) log_upkeep::delete_later(log, segment_path(log.directory(), at, ".snapshot"));
    return is_inside;
  });
  if (s->old_in_use < all.size()) all[s->old_in_use].release_files();
  s->old_in_use = SIZE_MAX;
  s->trusted.restart_at(made.end());
  *first = std::move(made);
  all.erase(first + 1, first + static_cast<std::ptrdiff_t>(replaced.size()));
  s->swap = std::move(swap);
  ++s->compactions;
  return true;
}

bool compaction_job::put_into(partition_log& log) {
  round& r = *round_;
  JD_ASSERT(r.ready && !r.replaced.empty(), r.directory);
  segment made = std::move(*r.ready);
  r.ready.reset();
  if (log.truncations() != r.truncations || log.directory() != r.directory || !still_holds(*r.config, log.config()))
    return false;
  if (!replace_segments(log, std::move(made), r.replaced, add_ms(r.now, r.config->file_delete_delay_ms))) return false;
  r.unfinished.reset();
  return true;
}

void compaction_job::finish(partition_log& log) const {
  if (log.truncations() == round_->truncations) set_cleaned_to(log, end());
}

void compaction_job::clear(disk& d) {
  round_->rewrite.reset();
  round_->ready.reset();
  round_->keys.release();
  if (!round_->unfinished) return;
  for (const char* suffix : segment_suffixes) {
    static_cast<void>(d.remove(segment_path(round_->directory, *round_->unfinished, suffix) + cleaned_suffix));
  }
  round_->unfinished.reset();
}

const compaction_job::totals& compaction_job::so_far() const noexcept { return round_->done; }

std::uint64_t compaction_job::memory_bytes() const noexcept { return round_->keys.map().memory_bytes(); }

offset compaction_job::end() const noexcept { return round_->keys.end(); }

// ---- the log's side

offset cleaned_to(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s == nullptr ? offset{0} : s->cleaned_to;
}

void set_cleaned_to(partition_log& log, offset to) noexcept {
  if (auto* s = log_upkeep::state_of(log)) s->cleaned_to = std::min(to, log.log_end_offset());
}

bool has_unplaced_segment(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s != nullptr && (s->swap || s->is_swapping);
}

std::uint32_t compactions(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s == nullptr ? 0 : s->compactions;
}

}  // namespace jackdaw::log
