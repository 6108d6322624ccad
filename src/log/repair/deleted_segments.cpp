#include "jackdaw/log/deleted_segments.hpp"

#include <algorithm>

#include "log_upkeep.hpp"
#include "recovery.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {

// An open descriptor would keep the disk space in use, and would take appends that no restart could find.
result<void> replace_deleted_segments(partition_log& log, timestamp_ms now, std::vector<offset>& missing) {
  auto* s = log_upkeep::state_of(log);
  auto& d = log_upkeep::disk_of(log);
  const auto& directory = log.directory();
  const auto is_deleted = [&](const segment& one) {
    const auto size = d.file_size(segment_path(directory, one.base(), ".log"));
    return !size && size.error().code == errc::not_found;
  };
  if (s == nullptr || s->swap || std::ranges::none_of(s->segments, is_deleted)) return {};
  log.release_files();
  ++s->compactions;  // invalidates the jobs that read the old segments
  s->epochs_changed = ++s->sequence;
  s->names_changed();
  s->wants_flush = true;
  auto done = d.create_directory(directory);
  if (const auto path = directory + "/partition.metadata"; done && !d.exists(path))
    done = replace_file(d, path, as_bytes(encode_partition_metadata(log.topic_id())), true);
  if (done && is_deleted(s->last())) {
    s->reserved_to = 0;
    done = s->last().size_bytes() == 0 ? s->last().create(d, directory) : log.roll(now);
  }
  // Nothing would restore the lost start of a tiered log.
  const bool is_tiered = s->marked_generation || log.config().remote_storage_enable;
  const auto kept = std::find_if_not(s->segments.begin(), s->segments.end() - 1, is_deleted);
  if (done && !is_tiered && kept != s->segments.begin()) {
    if (kept->base() > log.log_start_offset()) missing.push_back(s->segments.front().base());
    done = log_upkeep::lose_start(log, static_cast<std::size_t>(kept - s->segments.begin()), now);
  }
  if (!done) return done;
  for (segment& one : std::span(s->segments).first(s->segments.size() - 1)) {
    if (!is_deleted(one)) continue;
    const auto created = d.open(segment_path(directory, one.base(), ".log"), open_mode::create);
    if (!created) return created.error();
    segment empty(one.base(), one.last_arrival());
    empty.set_found(one.end(), 0);
    empty.expect_no_gap();
    if (txn_index(d, directory, one.base()).exists()) empty.set_has_txn_index();
    log_upkeep::replace_size(log, one.size_bytes(), 0);
    one = std::move(empty);
    if (one.end() > log.local_log_start_offset()) missing.push_back(one.base());
  }
  log.check();
  return {};
}

// The remaining files are renamed immediately, because a repair reuses their names.
result<void> log_upkeep::lose_start(partition_log& log, std::size_t count, timestamp_ms now) {
  log.remote_until_ = log.state_->segments[count].base();
  log.drop_oldest_segments(count, now);
  return log.rename_doomed();
}

}  // namespace jackdaw::log
