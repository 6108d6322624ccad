// Which part of a log is on the disk for sure, and how the rest gets there.
#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "log_state.hpp"
#include "recovery.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {
namespace {

// The repair truncates the log at the first invalid batch, so it must not read the synced ones. If corrupt headers
// hide where they end, the place is invalid, and only the unsynced batches are truncated.
result<batch_place> first_unsynced(const segment_view& v, offset recovery_point) {
  if (recovery_point <= v.base) return batch_place{0, 0, v.base};
  if (recovery_point >= v.end) return batch_place{v.size_bytes, 0, v.end};
  const auto place = find_batch(v, recovery_point, wait_mode::may_wait);
  if (place) return batch_place{(*place)->position, 0, std::min((*place)->base, recovery_point)};
  const auto from =
      place.error().code == errc::corrupt ? scan_start_for(v, recovery_point - 1, wait_mode::may_wait) : place.error();
  if (!from) return from.error();
  const auto before = std::max<std::uint64_t>(**from, 1) - 1;
  const auto last_synced = find_valid_batch(*v.log_file, before, v.size_bytes, v.base, recovery_point);
  if (!last_synced) return last_synced.error();
  if (*last_synced) return batch_place{(*last_synced)->position + (*last_synced)->size_bytes, 0, recovery_point};
  const auto next = find_valid_batch(*v.log_file, before, v.size_bytes, recovery_point);
  if (!next) return next.error();
  return *next && (*next)->base == recovery_point ? **next : batch_place{0, 0, recovery_point};
}

}  // namespace

bool partition_log::wants_flush() const noexcept { return state_ && state_->wants_flush && !state_->suspect; }

flush_job partition_log::prepare_flush() {
  flush_job job;
  job.directory = directory_;
  JD_ASSERT(recovery_point_ <= log_end_, recovery_point_.value(), log_end_.value(), directory_);
  job.end = job.recovery_end = log_end_;
  job.truncations = truncations_;
  if (away_) job.end = job.recovery_end = recovery_point_;
  if (!state_) return job;
  state& s = *state_;
  s.wants_flush = false;
  job.mark = s.end_mark();
  s.journal.flush_prepared(job);
  // Entries that can't be written to the indexes must be found again by recovery.
  const bool indexed = bool(write_unwritten_aborts()) && bool(write_index_page());
  job.recovery_end = indexed ? log_end_ : recovery_point_;
  job.sequence = s.sequence;
  const auto add = [&job](const std::shared_ptr<file>& f) {
    if (std::find(job.files.begin(), job.files.end(), f) == job.files.end()) job.files.push_back(f);
  };
  for (const auto& one : s.unsynced) add(one.f);
  // The file is opened only here: else the log would keep it open until its first flush.
  if (!metadata_synced_) {
    if (auto metadata = disk_.open(directory_ + "/partition.metadata", open_mode::write_existing)) {
      add(*metadata);
      job.has_metadata = true;
    }
  }
  const auto add_opened = [&](const result<std::shared_ptr<file>>& f) {
    if (f) add(*f);
    // A deleted file has nothing to sync.
    if (!f && f.error().code != errc::not_found) job.failure = f.error();
  };
  for (std::size_t i = s.segment_of(recovery_point_); recovery_point_ < log_end_ && i < s.segments.size(); ++i) {
    if (s.segments[i].size_bytes() != 0) add_opened(s.segments[i].log_file(disk_, directory_));
  }
  if (s.arrivals_changed > s.synced)
    add_opened(disk_.open(arrival_table::path_in(directory_), open_mode::write_existing));
  if (s.epochs_changed > s.synced) {
    job.replacements.push_back({directory_ + "/leader-epoch-checkpoint", epochs_.encode()});
    s.names_changed();
    job.sequence = s.sequence;
  }
  if (s.directory_changed > s.synced) job.directories.push_back(directory_);
  if (s.parent_changed > s.synced) job.directories.push_back(parent_directory(directory_));
  return job;
}

void partition_log::flush_done(const flush_job& job) {
  if (away_) return;  // the files of this job are synced once more after the truncation
  if (!state_) {
    recovery_point_ = std::max(recovery_point_, std::min(job.recovery_end, log_end_));
    return;
  }
  state& s = *state_;
  if (s.suspect || s.is_older_than_repair(job)) return;
  JD_ASSERT(job.sequence <= s.sequence, job.sequence, s.sequence, directory_);
  std::erase_if(s.unsynced, [&](const state::unsynced_file& f) { return f.sequence <= job.sequence; });
  std::erase_if(s.unsynced_aborts, [&](const state::unsynced_abort& a) { return a.sequence <= job.sequence; });
  s.synced = std::max(s.synced, job.sequence);
  metadata_synced_ = metadata_synced_ || job.has_metadata;
  if (job.truncations == truncations_) {
    JD_ASSERT(job.recovery_end <= job.end && job.end <= log_end_, job.recovery_end.value(), job.end.value(),
              log_end_.value(), directory_);
    recovery_point_ = std::max(recovery_point_, job.recovery_end);
    s.producers.synced_to(recovery_point_);
    s.journal.flush_done(job);
  }
  if (s.limited_until != offset{0} && recovery_point_ >= s.limited_until) {
    s.limited_until = offset{0};
    doom_later(directory_ + '/' + std::string(recovery_limit_name), timestamp_ms{0});
  }
  // Old segments that are on the disk needn't stay open.
  for (std::size_t i = 0; i + 1 < s.segments.size(); ++i) {
    if (i != s.old_in_use && s.segments[i].end() <= recovery_point_) s.segments[i].release_files();
  }
}

void partition_log::flush_failed(const flush_job& job, const error& why) {
  if (away_) failed_while_away_ = why;
  if (!state_ || state_->is_older_than_repair(job)) return;
  JD_ASSERT(job.sequence <= state_->sequence, job.sequence, state_->sequence, directory_);
  state_->suspect = why;
}

bool partition_log::needs_repair() const noexcept { return state_ && state_->suspect.has_value(); }

result<repair_job> partition_log::prepare_repair() {
  JD_ASSERT(needs_repair(), directory_);
  state& s = *state_;
  if (s.unfinished_cut) {
    if (auto cut = truncate_to(*s.unfinished_cut); !cut) return cut.error();
  }
  repair_job job;
  job.directory = directory_;
  job.end = log_end_;
  job.journal = s.journal.id;
  job.truncations = truncations_;
  job.directories = {directory_, parent_directory(directory_)};
  std::vector<std::shared_ptr<file>> others;
  for (const auto& one : s.unsynced) others.push_back(one.f);
  for (std::size_t i = s.segment_of(recovery_point_); i < s.segments.size(); ++i) {
    if (s.segments[i].size_bytes() == 0 && i + 1 < s.segments.size()) continue;  // its deleted file may return
    auto v = s.segments[i].view(disk_, directory_);
    if (!v) return v.error();
    const auto start = first_unsynced(*v, recovery_point_);
    if (!start) return start.error();
    JD_ASSERT(start->position <= v->size_bytes, start->position, v->size_bytes, directory_);
    const bool ends_file = i + 1 < s.segments.size() || s.reserved_to == 0;
    job.ranges.push_back({v->log_file, start->position, v->size_bytes, start->base, ends_file, {}});
    std::erase(others, v->log_file);
  }
  for (const auto& one : s.unsynced_aborts) {
    job.txn_entries.push_back(one.entry);
    std::erase(others, one.entry.index.entries);
    std::erase(others, one.entry.index.checksums);
  }
  JD_ASSERT(!job.ranges.empty(), directory_);
  job.ranges.back().synced_with_it = std::move(others);
  return job;
}

result<void> partition_log::repair_now() {
  while (needs_repair()) {
    auto job = prepare_repair();
    if (!job) return job.error();
    const auto outcome = job->run(disk_);
    if (!outcome) return outcome.error();
    if (auto done = repair_done(*job, *outcome); !done) return done;
  }
  return {};
}

result<void> partition_log::repair_done(const repair_job& job, const repair_job::outcome& outcome) {
  JD_ASSERT(needs_repair(), directory_);
  state& s = *state_;
  if (job.truncations != truncations_) {
    // The job may have written batches that had been cut meanwhile.
    auto f = s.last().log_file(disk_, directory_);
    s.reserved_to = 0;
    if (s.last().has_txn_index()) {
      auto cut = txn_index(disk_, directory_, s.last().base()).truncate(log_end_);
      if (!cut) return cut.error();
      for (auto& changed : cut->changed) s.must_sync(std::move(changed));
    }
    return f ? (*f)->truncate(s.last().size_bytes()) : result<void>(f.error());
  }
  if (!outcome.complete) return truncate_to(outcome.valid_end);
  s.suspect.reset();
  s.repaired_at = ++s.sequence;
  JD_ASSERT(outcome.valid_end == job.end, outcome.valid_end.value(), job.end.value(), directory_);
  // Local retention needs the epochs below the recovery point on the disk, and only the following flush writes them.
  if (!config_->remote_storage_enable) recovery_point_ = std::max(recovery_point_, std::min(job.end, log_end_));
  s.wants_flush = true;
  return {};
}

}  // namespace jackdaw::log
