#include "producer_replay.hpp"

#include <algorithm>

#include "jackdaw/log/range_copy.hpp"
#include "log_upkeep.hpp"
#include "marker.hpp"
#include "repair/segment_walk.hpp"

namespace jackdaw::log {

bool skipped_batches::may_concern(const protocol::batch_view& batch) const noexcept {
  return has_unknown_headers || std::ranges::any_of(identities, [&batch](const auto& one) {
           return one.id == batch.producer_id() ||
                  (one.timestamp == batch.base_timestamp() && one.sequence == batch.base_sequence());
         });
}

void producer_replay::recover_outcomes(std::span<const aborted_transaction> stored) {
  for (auto entry : stored) {
    const auto at = std::ranges::lower_bound(aborted, entry.last_offset, {}, &aborted_transaction::last_offset);
    const bool is_replayed = at != aborted.end() && at->last_offset == entry.last_offset;
    for (const auto& open : interrupted) {
      if (open.id != entry.id || entry.first_offset > entry.last_offset) continue;
      if (!is_replayed && open.discarded.contains(entry.last_offset)) {
        entry.first_offset = std::max(entry.first_offset, open.start);
        aborted.insert(at, entry);
        break;
      }
      const bool is_joined = is_replayed && at->first_offset == open.start && open.discarded.first < entry.first_offset;
      if (is_joined) at->first_offset = entry.first_offset;
    }
  }
}

void producer_replay::skip(file& f, const corrupt_range& range, offset log_start) {
  if (std::max({range.offsets.first, next, log_start}) >= range.offsets.end) return;
  if (!skipped) skipped = {std::max({range.offsets.first, next, log_start})};
  skipped->stable_end = std::min(skipped->stable_end, producers.first_open().value_or(skipped->stable_end));
  skipped->end = range.offsets.end;
  header_scanner headers(f, range.position, range.position + range.size_bytes, wait_mode::may_wait);
  if (const auto step = headers.next(); range.is_framed && step && *step == scan_step::found) {
    const auto& header = headers.header();
    skipped->identities.push_back({header.producer_id(), header.base_timestamp(), header.base_sequence()});
  } else {
    skipped->has_unknown_headers = true;
  }
}

result<void> producer_replay::apply(const segment_view& v, offset log_start, timestamp_ms now) {
  const auto start = scan_start_for(v, std::max(next, v.base), wait_mode::may_wait);
  if (!start) return start.error();
  std::size_t seen = 0;
  const auto skip_new = [&](std::span<const corrupt_range> ranges) {
    for (; seen < ranges.size(); ++seen) skip(*v.log_file, ranges[seen], log_start);
  };
  // A repair drops deleted batches, with any markers. The earlier records of their transactions are deleted too.
  offset end = next;
  const auto continue_at = [&](offset at) {
    if (at > end && end < log_start) producers.forget_open_transactions();
  };
  const auto ranges = walk_segment(v, **start, [&](const auto& batch, std::span<const corrupt_range> before) {
    if (batch.last_offset() >= next) continue_at(is_discarded(batch) ? batch.next_offset() : batch.base_offset());
    skip_new(before);
    if (batch.last_offset() < next) return;
    end = batch.next_offset();
    apply(batch, now);
  });
  if (!ranges) return ranges.error();
  // A failing disk could hide all recent batches. Another replica is then the better leader.
  if (std::ranges::any_of(*ranges, [](const corrupt_range& r) { return r.is_unreadable && !r.is_framed; }))
    return fail(errc::io, "batch headers of segment " + std::to_string(v.base.value()) + " are unreadable");
  continue_at(v.end);
  skip_new(*ranges);
  next = std::max(next, v.end);
  return {};
}

void producer_replay::apply(const protocol::batch_view& batch, timestamp_ms now) {
  if (is_discarded(batch)) {
    const offset_range discarded{batch.base_offset(), batch.next_offset()};
    for (const auto& [first, id] : producers.open()) interrupted.push_back({id, first, discarded});
  }
  if (!batch.has_producer_id()) return;
  if (!batch.is_control()) return producers.apply_data(batch, now, foreign);
  const auto marker = parse_marker(batch, reader);
  if (!marker || !*marker) return;  // an append ignores it too
  if (const auto ended = producers.apply_marker(**marker, now, foreign)) aborted.push_back(*ended);
}

result<bool> load_snapshot(disk& d, const std::string& directory, offset at, producer_table& into) {
  into.clear();
  const auto bytes = read_whole(d, segment_path(directory, at, ".snapshot"));
  if (!bytes && bytes.error().code != errc::not_found) return bytes.error();
  return bytes && into.decode_snapshot(*bytes, timestamp_ms{0}, INT64_MAX);
}

void add_snapshot(std::vector<offset>& snapshots, offset at) {
  const auto place = std::lower_bound(snapshots.begin(), snapshots.end(), at);
  if (place == snapshots.end() || *place != at) snapshots.insert(place, at);
}

snapshot_lookup::snapshot_lookup(const partition_log& log, offset last)
    : directory_(log.directory()), foreign_(log.config().foreign), log_start_(log.local_log_start_offset()) {
  const auto& s = *log_upkeep::state_of(log);
  snapshots_.assign(s.snapshots.begin(), std::upper_bound(s.snapshots.begin(), s.snapshots.end(), last));
  for (const segment& one : s.segments) {
    if (one.base() >= last) break;
    // Retention renames a segment before its snapshot. Opening by name therefore fails instead of replaying a segment
    // whose snapshot was just deleted.
    segments_.emplace_back(one).release_files();
  }
}

result<snapshot_lookup::found> snapshot_lookup::find(disk& d, offset at) {
  producer_table producers;
  offset from = no_offset;
  for (std::size_t i = snapshots_.size(); i-- > 0 && from == no_offset;) {
    if (snapshots_[i] > at) continue;
    const auto loaded = load_snapshot(d, directory_, snapshots_[i], producers);
    if (!loaded) return loaded.error();
    if (*loaded) from = snapshots_[i];
  }
  producer_replay replay{from, std::move(producers), foreign_};
  for (segment& s : segments_) {
    if (s.base() >= at) break;
    if (s.end() <= from) continue;
    const auto v = s.view(d, directory_);
    if (!v) return v.error();
    if (const auto replayed = replay.apply(*v, log_start_, s.last_arrival()); !replayed) return replayed.error();
    if (replay.skipped) {
      return fail(errc::corrupt, directory_ + ": the batch at offset " + std::to_string(replay.skipped->first.value()) +
                                     " is corrupt");
    }
    s.release_files();
  }
  return found{replay.producers.encode_snapshot(), from != at};
}

result<void> snapshot_lookup::persist(disk& d, offset at, bool is_flushed) {
  const auto snapshot = find(d, at);
  if (!snapshot) return snapshot.error();
  const auto path = segment_path(directory_, at, ".snapshot");
  add_snapshot(snapshots_, at);
  if (is_flushed && !snapshot->is_rebuilt) return {};
  // After a failed fsync, even in an earlier process, another one proves nothing. Only a full disk has to rely on it.
  auto replaced = replace_file(d, path, snapshot->bytes, true);
  if (replaced || snapshot->is_rebuilt || replaced.error().code != errc::no_space) return replaced;
  const auto opened = d.open(path, open_mode::write_existing);
  if (!opened) return opened.error();
  if (auto synced = (*opened)->sync(); !synced) return synced;
  return d.sync_directory(directory_);
}

}  // namespace jackdaw::log
