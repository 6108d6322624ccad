#include "producer_replay.hpp"

#include <algorithm>

#include "log_upkeep.hpp"
#include "marker.hpp"

namespace jackdaw::log {

result<void> replay_segment(const segment_view& v, const std::string& directory, offset from, timestamp_ms now,
                            const foreign_producers& foreign, producer_table& producers,
                            const std::function<void(const aborted_transaction&)>& on_abort) {
  protocol::record_reader reader;
  std::vector<std::byte> buffer;
  auto start = scan_start_for(v, std::max(from, v.base), wait_mode::may_wait);
  if (!start) return start.error();
  header_scanner headers(*v.log_file, **start, v.size_bytes, wait_mode::may_wait);
  while (true) {
    auto step = headers.next();
    if (!step) return step.error();
    if (*step == scan_step::end) return {};
    if (*step != scan_step::found) return fail(errc::corrupt, directory + ": a segment is corrupt");
    const auto& header = headers.header();
    if (header.last_offset() < from || !header.has_producer_id()) continue;
    if (!header.is_control()) {
      producers.apply_data(header, now, foreign);
      continue;
    }
    auto batch = whole_batch(*v.log_file, headers, buffer);
    if (!batch) return batch.error();
    auto marker = parse_marker(*batch, reader);
    if (!marker) return marker.error();
    if (!*marker) continue;
    if (const auto aborted = producers.apply_marker(**marker, now, foreign)) on_abort(*aborted);
  }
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
    : directory_(log.directory()), foreign_(log.config().foreign) {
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
  for (segment& s : segments_) {
    if (s.base() >= at) break;
    if (s.end() <= from) continue;
    const auto v = s.view(d, directory_);
    if (!v) return v.error();
    const auto replayed =
        replay_segment(*v, directory_, from, s.last_arrival(), foreign_, producers, [](const aborted_transaction&) {});
    if (!replayed) return replayed.error();
    s.release_files();
  }
  return found{producers.encode_snapshot(), from != at};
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
