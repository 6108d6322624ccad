#include "jackdaw/log/segment_insertion.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/log/lost_start.hpp"
#include "log_upkeep.hpp"
#include "recovery.hpp"

namespace jackdaw::log {

// Without the snapshot, the repair of each later part would replay all earlier ones.
segment_insertion::segment_insertion(const partition_log& log, offset base) : directory_(log.directory()), base_(base) {
  const auto& s = *log_upkeep::state_of(log);
  first_base_ = s.segments.front().base();
  if (base > first_base_ && !s.needs_replay(log.recovery_point()))
    snapshot_ = std::make_unique<snapshot_lookup>(log, base);
}

segment_insertion::~segment_insertion() = default;

result<void> segment_insertion::run(disk& d) {
  if (snapshot_ && !snapshot_->persist(d, base_, false)) snapshot_.reset();
  if (base_ > first_base_) return {};
  const auto marker = d.open(segment_path(directory_, first_base_, restoring_suffix), open_mode::truncate);
  return marker ? d.sync_directory(directory_) : marker.error();
}

result<void> segment_insertion::put_into(partition_log& log, timestamp_ms now) {
  auto& s = *log_upkeep::state_of(log);
  if (snapshot_) add_snapshot(s.snapshots, base_);
  const bool is_first = base_ < first_base_;
  const auto next = std::ranges::upper_bound(s.segments, base_, {}, &segment::base);
  JD_ASSERT(next != s.segments.end() && is_first == (next == s.segments.begin()), base_.value(), directory_);
  if (is_first) s.restoring_until = std::max(s.restoring_until, first_base_);
  if (is_first && !has_lost_start(log)) return fail(errc::busy, directory_ + " has changed during the repair");
  auto& d = log_upkeep::disk_of(log);
  // An operator may have moved the files back. adopt_returned_segments() then finds them.
  if (const auto size = d.file_size(segment_path(directory_, base_, ".log")); !size || *size == 0) {
    for (const char* suffix : {".index", ".timeindex", ".log"}) {
      const auto created = d.open(segment_path(directory_, base_, suffix), open_mode::truncate);
      if (!created) return created.error();
    }
    // Recovery must scan a .log that an operator restores. It would delete a first segment without an index.
    if (!is_first) static_cast<void>(d.remove(segment_path(directory_, base_, ".index")));
  }
  segment empty(base_, now);
  empty.set_found(next->base(), 0);
  empty.expect_no_gap();
  if (is_first) {
    log_upkeep::lower_local_start(log, base_);
  } else {
    std::prev(next)->end_before_gap(base_);
  }
  if (s.old_in_use < s.segments.size()) s.segments[s.old_in_use].release_files();
  s.old_in_use = SIZE_MAX;
  s.segments.insert(next, std::move(empty));
  s.names_changed();
  log.check();
  return {};
}

void log_upkeep::end_restore(partition_log& log) {
  const offset until = std::exchange(log.state_->restoring_until, no_offset);
  if (until != no_offset) delete_later(log, segment_path(log.directory_, until, restoring_suffix));
}

bool has_open_transaction(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s != nullptr && s->producers.first_open();
}

segment_damage split_off_gap(segment_damage& damage) {
  corrupt_range gap = damage.ranges.back();
  JD_ASSERT(gap.lacks_aborts && gap.size_bytes == 0, gap.offsets.first.value());
  damage.ranges.pop_back();
  damage.offsets.end = gap.offsets.first;
  gap.position = 0;
  return {gap.offsets, 0, false, damage.has_transactions, {gap}};
}

}  // namespace jackdaw::log
