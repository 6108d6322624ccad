// Forgetting at the end: truncation, by this thread or by a worker.
#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "log_tiering.hpp"
#include "recovery.hpp"

namespace jackdaw::log {
namespace {

// The offset at which the batches before `position` end, or no_offset if the last of them is corrupt.
result<offset> end_before(const segment_view& v, std::uint64_t position) {
  if (position == 0) return v.base;
  const auto start = boundary_at_or_before(v, position - 1, wait_mode::may_wait);
  if (!start) return start.error();
  for (batch_stream batches(*v.log_file, **start, position);;) {
    const auto step = batches.skim();
    if (!step) return step.error();
    if (*step != scan_step::found) return no_offset;
    if (batches.next_position() != position) continue;
    const auto& last = batches.batch();
    if (!batches.validate() || last.base_offset() < v.base) return no_offset;
    // A base offset that is too low leads to an earlier batch.
    const auto found = find_batch(v, last.base_offset(), wait_mode::may_wait);
    if (!found) return found.error().code == errc::corrupt ? result<offset>(no_offset) : found.error();
    return (*found)->position == batches.position() ? last.next_offset() : no_offset;
  }
}

}  // namespace

// Segments go from the last one on: if a crash or the disk stops it, the rest has no gap.
result<void> log_upkeep::drop_newest(partition_log& log, std::size_t keep) {
  state& s = *log.state_;
  s.old_in_use = SIZE_MAX;
  while (s.segments.size() > keep) {
    segment& last = s.segments.back();
    const auto path = segment_path(log.directory_, last.base(), ".log");
    auto renamed = log.disk_.rename(path, path + ".deleted");
    if (!renamed && renamed.error().code != errc::not_found) return renamed;
    if (renamed) log.doom_later(path + ".deleted", timestamp_ms{0});
    log.doom_segment(last, timestamp_ms{0});
    s.segments.pop_back();
    s.reserved_to = 0;
    if (!s.segments.empty()) end_at(log, s.last().end());
  }
  return {};
}

void log_upkeep::end_at(partition_log& log, offset end) {
  state& s = *log.state_;
  log.log_end_ = end;
  log.log_start_ = std::min(log.log_start_, end);
  log.recovery_point_ = std::min(log.recovery_point_, end);
  s.cleaned_to = std::min(s.cleaned_to, end);
  s.tail.restart(end - s.last().base());
}

// The files may differ from the log's memory: the log refuses records until a repair has cut it again.
result<void> log_upkeep::leave_unfinished(partition_log& log, offset end, const error& why) {
  log.state_->unfinished_cut = end;
  log.state_->suspect = why;
  return why;
}

result<void> partition_log::truncate_to(offset end) {
  JD_ASSERT(!away_, directory_);
  const bool is_unfinished = state_ && state_->unfinished_cut;
  if (is_unfinished) end = std::min(end, *state_->unfinished_cut);
  if (end >= log_end_ && !is_unfinished) {
    // An epoch that was assigned here and has no records is dropped: the next batch may be of an earlier one.
    if (epochs_.truncate_from_end(log_end_) && state_) state_->epochs_changed = ++state_->sequence;
    return {};
  }
  if (auto renamed = rename_doomed(); !renamed) return renamed;  // new files may take the names
  if (auto left = leave_journal(*this); !left) return left;
  if (!state_ || end <= state_->segments.front().base()) return log_upkeep::truncate_all(*this, end);
  state& s = *state_;
  std::size_t keep = s.segment_of(end);
  auto v = s.segments[keep].view(disk_, directory_);
  if (!v) return v.error();
  // The segment may be empty until a repair.
  auto place = end == v->base ? std::optional(batch_place{0, 0, end}) : find_batch(*v, end, wait_mode::may_wait);
  if (!place) return place.error();
  std::uint64_t size = (*place)->position;
  offset new_end = std::min(end, (*place)->base);
  // No checksum covers a base offset. Unless this log's compaction made it, the gap before a truncated batch may
  // therefore be records that must be fetched again.
  const auto kept_end = new_end <= s.cleaned_to ? result<offset>(no_offset) : end_before(*v, size);
  if (!kept_end) return kept_end.error();
  if (*kept_end != no_offset) new_end = std::min(new_end, std::max(*kept_end, log_start_));
  if (size == 0) {
    // No record of that segment stays: the one before it becomes the last.
    if (keep == 0) return log_upkeep::truncate_all(*this, new_end);
    // Appends to an empty segment would hide that its records are missing.
    const segment& previous = s.segments[keep - 1];
    if (previous.is_missing()) return log_upkeep::truncate_within(*this, keep, 0, previous.end());
    size = s.segments[--keep].size_bytes();
  }
  JD_ASSERT(new_end <= end && size <= s.segments[keep].size_bytes(), new_end.value(), end.value(), size, directory_);
  return log_upkeep::truncate_within(*this, keep, size, new_end);
}

// No local record stays. Remote ones do, and only the first segment's base has the producer state to continue them.
result<void> log_upkeep::truncate_all(partition_log& log, offset end) {
  if (log.remote_until_ <= log.log_start_) return log.truncate_fully_and_start_at(end);
  if (end >= log.remote_until_) return truncate_within(log, 0, 0, log.remote_until_);
  return log.truncate_fully_and_start_at(std::min(end, log.log_start_));
}

result<void> log_upkeep::truncate_within(partition_log& log, std::size_t keep, std::uint64_t size, offset end) {
  state& s = *log.state_;
  ++log.truncations_;
  auto cut = log.cut_segments(keep, size, end);
  const timestamp_ms created = s.last().created();
  if (cut) {
    if (log.epochs_.truncate_from_end(log.log_end_)) s.epochs_changed = ++s.sequence;
    s.wants_flush = true;
    cut = log.reload_producers(created, log.log_end_);
  }
  s.unfinished_cut.reset();
  // Rewriting the unsynced records would not help a corrupt batch.
  if (!cut && cut.error().code != errc::corrupt) return leave_unfinished(log, end, cut.error());
  if (!cut) return cut;
  // The next batches go into a segment of their own. In the same file a power failure could bring back the cut batches,
  // while later segments keep their records: recovery couldn't tell.
  s.must_roll = !log.roll(created);
  log.check();
  return {};
}

namespace {

// Checks which batches and index entries are left in a cut segment.
result<segment_check> walk_again(disk& d, const partition_log& log, segment& s, std::uint64_t size, offset end) {
  if (auto rewound = s.rewind(d, log.directory(), end, size, true); !rewound) return rewound.error();
  leader_epochs found;
  const auto interval = static_cast<std::uint32_t>(log.config().index_interval_bytes);
  auto checked = check_segment(d, log.directory(), s, size, {end}, interval, found, {}, true);
  if (checked && checked->fault == batch_fault::unreadable) return fail(errc::io, checked->damage);
  if (!checked || checked->damage.empty() || s.end() >= end) return checked;
  // A corrupt batch stays, with those after it, until a repair replaces it and rebuilds the indexes.
  s.note_batch({s.end(), end - 1, static_cast<std::uint32_t>(size - s.size_bytes()), timestamp_ms{-1}}, UINT32_MAX);
  return segment_check{};
}

}  // namespace

// Makes the segment `keep`, cut to `size` bytes, the last one; the log then ends at `end`.
result<void> partition_log::cut_segments(std::size_t keep, std::uint64_t size, offset end) {
  state& s = *state_;
  auto f = s.segments[keep].log_file(disk_, directory_);
  if (!f) return f.error();
  const offset synced_end = recovery_point_;
  if (auto limited = s.limit_recovery(disk_, directory_, synced_end, end); !limited) return limited;
  if (auto dropped = log_upkeep::drop_newest(*this, keep + 1); !dropped) return dropped;
  segment& kept = s.last();
  if (auto cut = (*f)->truncate(size); !cut) return cut;
  s.reserved_to = 0;
  JD_ASSERT(size <= kept.size_bytes() && kept.size_bytes() <= size_bytes_, size, kept.size_bytes(), size_bytes_,
            directory_);
  const bool may_precede_gap = kept.gap() != gap_state::none && size == kept.size_bytes();
  const offset required_end = may_precede_gap ? std::min(kept.end(), end) : no_offset;
  size_bytes_ -= kept.size_bytes() - size;
  kept.set_found(end, size);
  log_upkeep::end_at(*this, end);
  // Recovery trusts what lies below the recovery point: cut batches must not come back there. If the sync fails, the
  // log is cut all the same, since its file is, and refuses appends until a repair has brought the cut to the disk.
  if (end <= synced_end) {
    auto synced = (*f)->sync();
    if (synced) synced = disk_.sync_directory(directory_);
    if (!synced) {
      note_failed_sync(disk_, directory_);
      s.suspect = synced.error();
    }
  }
  auto checked = walk_again(disk_, *this, kept, size, end);
  if (!checked || !checked->damage.empty()) {
    kept.set_found(end, size);
    return checked ? fail(errc::corrupt, directory_ + ": " + checked->damage) : checked.error();
  }
  s.forget_aborts_from(end);
  JD_ASSERT(kept.end() <= end && kept.size_bytes() == size, kept.end().value(), end.value(), size, directory_);
  if (kept.end() < required_end) kept.expect_no_gap();
  store_truncated_gap(disk_, *this, {kept.end() < required_end ? end : kept.end(), end});
  kept.set_end(end);
  s.must_sync(*f);
  for (auto& index : kept.index_files()) s.must_sync(std::move(index));
  return {};
}

// Leaves an empty log at `start`, whose segment has no file yet.
result<void> log_upkeep::drop_all_segments(partition_log& log, offset start) {
  JD_ASSERT(!log.away_, log.directory_);
  if (auto renamed = log.rename_doomed(); !renamed) return renamed;
  if (auto left = leave_journal(log); !left) return left;
  if (log.state_) {
    if (auto limited = log.state_->limit_recovery(log.disk_, log.directory_, log.recovery_point_, start); !limited)
      return limited;
  } else if (start < log.log_start_) {
    if (auto forgotten = forget_handed_over(log.disk_, log.directory_); !forgotten) return forgotten;
  }
  ++log.truncations_;
  if (log.state_) {
    state& s = *log.state_;
    segment next(start, s.last().created());
    if (auto dropped = drop_newest(log, 0); !dropped) return leave_unfinished(log, log.log_end_, dropped.error());
    for (const offset at : s.snapshots) log.doom(segment_path(log.directory_, at, ".snapshot"), timestamp_ms{0});
    s.snapshots.clear();
    s.producers.clear();
    end_restore(log);
    s.gap.reset();
    s.unwritten_aborts.clear();
    s.unsynced_aborts.clear();
    s.unsynced.clear();
    s.unfinished_cut.reset();
    s.reserved_to = 0;
    s.cleaned_to = offset{0};
    s.segments.push_back(std::move(next));
    s.tail.restart(0);
    s.names_changed();
    s.epochs_changed = ++s.sequence;
    s.wants_flush = true;
  }
  JD_ASSERT(log.size_bytes_ == 0, log.size_bytes_, log.directory_);
  log.epochs_.clear();
  log.log_start_ = log.log_end_ = start;
  log.remote_until_ = offset{0};
  log.recovery_point_ = std::min(log.recovery_point_, start);
  return {};
}

result<void> partition_log::truncate_fully_and_start_at(offset start) {
  if (auto dropped = log_upkeep::drop_all_segments(*this, start); !dropped || !state_) return dropped;
  auto created = log_tiering::unmark(*this);
  if (created) created = state_->last().create(disk_, directory_);
  if (!created) return log_upkeep::leave_unfinished(*this, start, created.error());
  state_->last().create_blank_indexes(disk_, directory_);
  return {};
}

// ---- by a worker

truncation_job::truncation_job(std::unique_ptr<partition_log> log, offset to, bool restarts) noexcept
    : log_(std::move(log)), to_(to), restarts_(restarts) {}
truncation_job::truncation_job(truncation_job&&) noexcept = default;
truncation_job& truncation_job::operator=(truncation_job&&) noexcept = default;
truncation_job::~truncation_job() = default;

result<void> truncation_job::run() {
  if (prefix_) return log_tiering::restart(*log_, to_, *prefix_, now_);
  return restarts_ ? log_->truncate_fully_and_start_at(to_) : log_->truncate_to(to_);
}

void partition_log::move_content(partition_log& from) {
  state_ = std::move(from.state_);
  epochs_ = from.epochs_;
  truncations_ = from.truncations_;
  log_start_ = from.log_start_;
  remote_until_ = from.remote_until_;
  log_end_ = from.log_end_;
  recovery_point_ = from.recovery_point_;
  size_bytes_ = from.size_bytes_;
}

// The worker gets a log of its own with everything that this one has; this one keeps only what it needs for answers
// meanwhile.
truncation_job partition_log::lend(offset to, bool restarts) {
  JD_ASSERT(!away_ && !needs_repair(), directory_);
  JD_ASSERT(!state_ || !state_->is_removing, directory_);
  if (state_) state_->suspend_journal();  // entries that complete meanwhile are not noticed
  open_options same;
  same.directory = directory_;
  same.topic_id = topic_id_;
  same.partition = partition_;
  same.config = config_;
  std::unique_ptr<partition_log> other(new partition_log(disk_, same));
  other->move_content(*this);
  away_ = true;
  return {std::move(other), to, restarts};
}

truncation_job partition_log::prepare_truncation(offset end) { return lend(end, false); }

truncation_job partition_log::prepare_restart(offset start) { return lend(start, true); }

result<void> partition_log::truncation_done(truncation_job job, const result<void>& outcome) {
  JD_ASSERT(away_ && !state_ && job.log_ != nullptr, directory_);
  JD_ASSERT(job.log_->directory_ == directory_, directory_, job.log_->directory_);
  JD_ASSERT(job.restarts_ || job.log_->log_end_ <= log_end_, job.log_->log_end_.value(), log_end_.value(), directory_);
  JD_ASSERT(job.log_->truncations_ >= truncations_, job.log_->truncations_, truncations_, directory_);
  move_content(*job.log_);
  away_ = false;
  log_tiering::end_old_generation(*this);
  const auto failed = std::exchange(failed_while_away_, std::nullopt);
  if (!failed || !state_) return outcome;
  state_->suspect = failed;
  return outcome ? result<void>(*failed) : outcome;
}

}  // namespace jackdaw::log
