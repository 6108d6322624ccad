#include "jackdaw/log/verified_read.hpp"

#include <algorithm>
#include <utility>

#include "log_upkeep.hpp"

namespace jackdaw::log {
namespace {

trusted_bytes::range range_of_slice(const log_upkeep::state& s, const read_slice& slice) {
  return {s.segments[s.segment_of(slice.end - 1)].base(), slice.position, slice.position + slice.size_bytes};
}

bool is_verified(const log_upkeep::state& s, const read_slice& slice) {
  return slice.content == slice_content::records && s.trusted.was_verified(range_of_slice(s, slice));
}

const log_upkeep::state::skipped_run* current_skipped_run(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr || !s->skipped) return nullptr;
  const bool is_current = s->skipped->truncations == log.truncations() && s->skipped->compactions == s->compactions;
  return is_current ? s->skipped.get() : nullptr;
}

}  // namespace

result<read_outcome> read_verified(partition_log& log, timestamp_ms now, offset from, std::uint32_t max_bytes,
                                   offset upper_bound, bool min_one_batch) {
  auto found = log.read(from, max_bytes, upper_bound, min_one_batch);
  auto* s = log_upkeep::state_of(log);
  if (!found || s == nullptr) return found;
  s->trusted.expire(now, log.log_end_offset());
  if (s->trusted.was_written(from)) {
    // The kernel has evicted recent appends, and its read-ahead would hide the next cache misses.
    if (found->cold) s->trusted.forget_appends(log.log_end_offset());
  } else if (!found->cold && !found->slice.empty() && !is_verified(*s, found->slice)) {
    auto checked = log.read_checked(from, max_bytes, upper_bound, min_one_batch);
    if (checked) checked->slice = std::move(found->slice);
    found = std::move(checked);
  }
  return found;
}

void read_cache::note_verified(const read_slice& slice) {
  auto* s = log_upkeep::state_of(log_);
  if (s == nullptr || slice.empty() || !log_.is_current(slice)) return;
  if (slice.content != slice_content::records || slice.compactions != s->compactions) return;
  if (slice.end <= s->segments.front().base()) return;  // retention has deleted the segment
  s->trusted.note_verified(range_of_slice(*s, slice));
}

void read_cache::note_skipped(offset from, const read_slice& slice) {
  auto* s = log_upkeep::state_of(log_);
  if (s == nullptr || !log_.is_current(slice) || slice.compactions != s->compactions) return;
  log_upkeep::state::skipped_run run{from, slice.end, slice.truncations, slice.compactions};
  if (const auto* known = current_skipped_run(log_); known != nullptr && known->end >= run.first) {
    if (known->first > run.end) return;
    run.first = std::min(run.first, known->first);
    run.end = std::max(run.end, known->end);
  }
  s->skipped = std::make_unique<log_upkeep::state::skipped_run>(run);
}

offset end_of_skipped(const partition_log& log, offset from) noexcept {
  const auto* run = current_skipped_run(log);
  return run != nullptr && run->first <= from && from < run->end ? run->end : no_offset;
}

void read_cache::note_verified(const aborted_lookup& lookup) {
  auto* s = log_upkeep::state_of(log_);
  if (s == nullptr || !log_.is_current(lookup)) return;
  for (const auto& verified : std::span(lookup.unverified_).first(lookup.verified_count_)) {
    segment& own = s->segments[s->segment_of(verified.base)];
    if (own.base() == verified.base) own.end_verified();
  }
  for (const auto& verified : std::span(lookup.unverified_indexes_).first(lookup.verified_index_count_)) {
    segment& own = s->segments[s->segment_of(verified.base)];
    if (own.base() == verified.base)
      own.set_txn_index_verified_from(std::min(own.txn_index_verified_from(), verified.from));
  }
}

void read_cache::release_newest_batch() noexcept {
  if (auto* s = log_upkeep::state_of(log_)) s->tail.newest.release();
}

}  // namespace jackdaw::log
