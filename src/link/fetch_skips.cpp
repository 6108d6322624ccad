// A source that deletes records before they are copied. The mirror continues at the source's log start offset, but only
// after the range has been recorded, so that no crash can hide it.
#include <algorithm>
#include <utility>

#include "jackdaw/link/fetch_state.hpp"

namespace jackdaw::link {

void fetch_state::on_later_start(const mirror_key& key, partition& p, offset start,
                                 const metadata::mirror_skips& stored, time_point now) {
  offset first = p.fetch_offset();
  if (p.position->log_end == offset{0} && !std::exchange(p.has_begun, true)) {
    // A new mirror starts wherever the source does, unless an earlier leader began the copy.
    first = p.source_start = stored.is_recorded() ? std::min(stored.end, start) : start;
    if (first == start) return schedule(key, p, now);
  }
  // The partition keeps retrying, so that the range is current when it is recorded.
  p.skip = {key, first, start};
  p.error = "the source deleted records before they were copied; waiting for the controller to record that";
  unrecorded_.insert(key);
}

std::vector<start_check> fetch_state::plan_prefetches(std::span<const start_check> checks) {
  std::vector<start_check> prefetches;
  for (const auto& check : checks) {
    const auto* p = find(check.key);
    const offset start = check.reported.start;
    if (p != nullptr && p->position && p->fetch_offset() < start && start < check.reported.high_watermark)
      prefetches.emplace_back(check).fetch_offset = start;
  }
  return prefetches;
}

bool fetch_state::awaits_skip(const start_check& prefetch) {
  const auto* p = find(prefetch.key);
  return p != nullptr && p->skip && p->skip->end == prefetch.fetch_offset;
}

void fetch_state::on_prefetch(const start_check& prefetch, const row& data, fetch_effects& out,
                              time_point received_at) {
  const auto& key = prefetch.key;
  auto* p = find(key);
  if (p == nullptr || !p->position || !topics_.at(key.topic).source.is_active || out.stops.contains(key.topic)) return;
  if (p->source.leader != prefetch.source.leader || p->source.epoch != prefetch.source.epoch) return;
  if (p->skip || p->source_start != prefetch.fetch_offset || p->position->log_end >= p->source_start ||
      p->position->is_backlogged)
    return;
  p->is_backing_off = false;
  p->read_replica = {};
  place(key, *p);
  on_row(key, *p, data, out, received_at);
  p->is_confirmed = false;  // the session has not returned an entry yet
}

std::vector<skipped_range> fetch_state::take_skips() {
  std::vector<skipped_range> ranges;
  for (const auto& key : std::exchange(unrecorded_, {})) {
    const auto* p = find(key);
    if (p == nullptr || !p->position || !topics_.at(key.topic).source.is_active) continue;
    if (p->skip) {
      ranges.push_back(*p->skip);
    } else if (p->position->log_end == offset{0}) {
      ranges.push_back({key, p->source_start, p->source_start});
    }
  }
  return ranges;
}

void fetch_state::on_skip(const skipped_range& range, skip_outcome outcome, time_point now) {
  auto* p = find(range.key);
  if (p == nullptr || !topics_.at(range.key.topic).source.is_active) return;
  if (outcome == skip_outcome::retry) {
    unrecorded_.insert(range.key);
    return;
  }
  if (!p->skip || p->skip->first != range.first || range.end == range.first) return;
  p->source_start = range.end;
  p->skip.reset();
  p->error.clear();
  p->backoff = {};
  schedule(range.key, *p, now);
  place(range.key, *p);
}

}  // namespace jackdaw::link
