#include "jackdaw/log/deleted_segments.hpp"

#include <algorithm>

#include "jackdaw/log/compaction.hpp"
#include "log_upkeep.hpp"
#include "recovery.hpp"

namespace jackdaw::log {
namespace {

void reset_segment(partition_log& log, segment& old, std::uint64_t size_bytes) {
  segment found(old.base(), old.last_arrival());
  found.set_found(old.end(), size_bytes);
  found.expect_no_gap();
  auto& s = *log_upkeep::state_of(log);
  // Batches can return without their transaction index, or before it. A repair then rebuilds the index.
  const bool may_have_aborts = size_bytes != 0 && (s.gap || s.producers.transactions_end() > old.base());
  if (old.has_txn_index() || may_have_aborts) found.set_has_txn_index();
  log_upkeep::replace_size(log, old.size_bytes(), size_bytes);
  old = std::move(found);
  s.trusted.restart_at(old.end());
  ++s.compactions;  // invalidates the jobs that read the old segment
}

}  // namespace

// An open descriptor would keep the disk space in use, and would take appends that no restart could find.
result<void> replace_deleted_segments(partition_log& log, timestamp_ms now, std::vector<offset>& missing) {
  auto* s = log_upkeep::state_of(log);
  auto& d = log_upkeep::disk_of(log);
  const auto& directory = log.directory();
  const auto is_deleted = [&](const segment& one) {
    const auto size = d.file_size(segment_path(directory, one.base(), ".log"));
    return !size && size.error().code == errc::not_found;
  };
  check_journal_id(log);
  if (s == nullptr || s->swap || std::ranges::none_of(s->segments, is_deleted)) return {};
  log.release_files();
  s->epochs_changed = ++s->sequence;
  s->names_changed();
  s->wants_flush = true;
  auto done = d.create_directory(directory);
  if (const auto path = directory + "/partition.metadata"; done && !d.exists(path))
    done = replace_file(d, path, as_bytes(encode_partition_metadata(log.topic_id())), true);
  if (s->unfinished_cut) return done;  // the recovery has to complete that truncation first
  if (done && is_deleted(s->last())) {
    s->reserved_to = 0;
    done = s->last().size_bytes() == 0 ? s->last().create(d, directory) : log.roll(now);
  }
  if (!done) return done;
  const auto closed = std::span(s->segments).first(s->segments.size() - 1);
  // Recovery quarantines the segments after a gap above the recovery point, whose next checkpoint can be a minute away.
  if (const auto newest = std::find_if(closed.rbegin(), closed.rend(), is_deleted); newest != closed.rend()) {
    s->deleted_until = std::max(s->deleted_until, newest->end());
    if (done = raise_handed_over(d, directory, &handed_over::recovery_point, s->deleted_until); !done) return done;
  }
  bool is_oldest = true;
  for (segment& one : closed) {
    is_oldest = is_oldest && (one.size_bytes() == 0 || is_deleted(one));
    if (!is_deleted(one)) continue;
    // See plan_lost_segments() in log_survey.cpp.
    if (is_oldest) static_cast<void>(d.remove(segment_path(directory, one.base(), ".index")));
    const auto created = d.open(segment_path(directory, one.base(), ".log"), open_mode::create);
    if (!created) return created.error();
    reset_segment(log, one, 0);
    if (one.end() > log.local_log_start_offset()) missing.push_back(one.base());
  }
  log.check();
  return {};
}

bool adopt_returned_segments(partition_log& log) {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr || has_unplaced_segment(log)) return false;
  const auto before = s->compactions;
  for (segment& one : std::span(s->segments).first(s->segments.size() - 1)) {
    if (one.gap() == gap_state::none) continue;
    const auto size = log_upkeep::disk_of(log).file_size(segment_path(log.directory(), one.base(), ".log"));
    if (size && *size > one.size_bytes() && *size <= UINT32_MAX) reset_segment(log, one, *size);
  }
  return s->compactions != before;
}

}  // namespace jackdaw::log
