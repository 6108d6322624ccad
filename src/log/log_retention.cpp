// Forgetting at the start: DeleteRecords, retention, and removing the files of dropped segments.
#include <algorithm>
#include <iterator>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/arrivals.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "log_upkeep.hpp"
#include "tiered_marker.hpp"

namespace jackdaw::log {

namespace {

constexpr timestamp_ms never{INT64_MAX};

timestamp_ms later(timestamp_ms t, std::int64_t ms) noexcept {
  return t.value > INT64_MAX - ms ? never : timestamp_ms{t.value + ms};
}

bool is_expired(timestamp_ms newest, timestamp_ms cluster_time, std::int64_t retention_ms) noexcept {
  return retention_ms >= 0 && add_ms(newest, retention_ms) < cluster_time;
}

// An empty segment has no timestamps, so it expires with the next records.
const segment& dating_segment(const std::vector<segment>& segments, std::size_t index) noexcept {
  return *std::find_if(segments.begin() + static_cast<std::ptrdiff_t>(index), segments.end() - 1,
                       [](const segment& s) { return s.size_bytes() != 0; });
}

// Whether the oldest remaining segment may go; nothing if its times have to be read first.
std::optional<bool> may_go(const partition_log& log, std::size_t index, offset end, std::uint64_t bytes_left,
                           timestamp_ms now, timestamp_ms cluster_time) {
  const log_config& config = log.config();
  const auto& segments = log_upkeep::state_of(log)->segments;
  const segment& s = segments[index];
  JD_ASSERT(bytes_left >= s.size_bytes(), bytes_left, s.size_bytes(), log.directory());
  if (config.remote_storage_enable) return false;
  if (end <= log.log_start_offset()) return true;
  if (!config.cleanup_delete) return false;
  if (config.retention_bytes >= 0 &&
      bytes_left - s.size_bytes() >= static_cast<std::uint64_t>(config.retention_bytes)) {
    return true;
  }
  if (config.retention_ms < 0) return false;
  const segment& dated = dating_segment(segments, index);
  if (!dated.knows_times()) return std::nullopt;
  // The copies of lost records would be deleted too, although they can be as recent as the opening of this log.
  const bool has_lost_records = s.gap() != gap_state::none || has_lost_start(log);
  if (has_lost_records && log_upkeep::state_of(log)->may_have_copies &&
      now.value - s.last_arrival().value <= config.retention_ms)
    return false;
  const auto newest = retention_time(dated.known_max_timestamp(), arrival_of(log, dated, now, cluster_time),
                                     config.retention_from_arrival, dated.created());
  return is_expired(newest, cluster_time, config.retention_ms);
}

// It would make the next start take missing first segments for remote ones that were deleted.
bool has_obsolete_marker(const partition_log& log) {
  const auto marked = log_upkeep::state_of(log)->marked_generation;
  return marked && *marked < log.config().remote_generation && !log.config().remote_storage_enable;
}

}  // namespace

// ---- files that are on their way out: renamed first, removed later, because a reader may be sending from them

void partition_log::doom_later(std::string path, timestamp_ms due) {
  JD_ASSERT(path.starts_with(directory_), path, directory_);
  std::string deleted = path + (path.ends_with(".deleted") ? "" : ".deleted");
  state_->doomed.push_back({std::move(path), std::move(deleted), due});
}

void partition_log::doom(const std::string& path, timestamp_ms due) {
  if (!disk_.rename(path, path + ".deleted")) return;
  doom_later(path + ".deleted", due);
  state_->names_changed();
}

void partition_log::doom_segment(segment& s, timestamp_ms due) {
  for (const auto& name : s.file_names(directory_)) {
    if (disk_.exists(name)) doom(name, due);
  }
  JD_ASSERT(size_bytes_ >= s.size_bytes(), size_bytes_, s.size_bytes(), directory_);
  size_bytes_ -= s.size_bytes();
}

result<void> removal_job::run(disk& d) {
  if (swap_) {
    if (auto swapped = swap_->run(d); !swapped) return swapped;
  }
  // In the order in which they were dropped: a crash in between must leave no gap.
  for (file& f : files_) {
    if (f.present == f.deleted) continue;
    auto renamed = d.rename(f.present, f.deleted);
    if (!renamed && renamed.error().code != errc::not_found) return renamed;
    f.present = renamed ? f.deleted : std::string();  // an index that the segment never had
  }
  for (file& f : files_) {
    if (f.present.empty() || f.due > now_) continue;
    auto removed = d.remove(f.present);
    if (!removed && removed.error().code != errc::not_found) return removed;
    f.present.clear();
  }
  return {};
}

removal_job partition_log::prepare_removal(timestamp_ms now) {
  removal_job job;
  job.now_ = now;
  if (!state_ || state_->is_removing) return job;
  auto& all = state_->doomed;
  const auto waits = [now](const state::doomed_file& f) { return f.present == f.deleted && f.due > now; };
  const auto taken = std::stable_partition(all.begin(), all.end(), waits);
  job.files_.assign(std::make_move_iterator(taken), std::make_move_iterator(all.end()));
  all.erase(taken, all.end());
  job.swap_ = std::exchange(state_->swap, std::nullopt);
  state_->is_swapping = job.swap_.has_value();
  state_->is_removing = !job.empty();
  return job;
}

void partition_log::removal_done(removal_job job) {
  if (job.empty()) return;
  JD_ASSERT(state_ && state_->is_removing, directory_);
  state& s = *state_;
  s.is_removing = s.is_swapping = false;
  s.names_changed();
  std::erase_if(job.files_, [](const state::doomed_file& f) { return f.present.empty(); });
  // The job's files were dropped before those that were dropped meanwhile.
  s.doomed.insert(s.doomed.begin(), std::make_move_iterator(job.files_.begin()),
                  std::make_move_iterator(job.files_.end()));
  if (job.swap_) s.swap_ended(std::move(*job.swap_));
}

result<void> partition_log::rename_doomed() {
  if (!state_) return {};
  if (state_->is_removing) return fail(errc::busy, "old files of " + directory_ + " are being removed");
  if (state_->has_stray_segment) {
    auto removed = disk_.remove(segment_path(directory_, log_end_, ".log"));
    if (!removed && removed.error().code != errc::not_found) return removed;
    state_->has_stray_segment = false;
    state_->names_changed();
  }
  auto job = prepare_removal({INT64_MIN});
  auto renamed = job.run(disk_);
  removal_done(std::move(job));
  return renamed;
}

std::vector<std::string> partition_log::take_removable_files(timestamp_ms now) {
  std::vector<std::string> taken;
  if (!state_) return taken;
  std::erase_if(state_->doomed, [&](const state::doomed_file& f) {
    if (f.due > now || f.present != f.deleted) return false;
    taken.push_back(f.present);
    return true;
  });
  return taken;
}

bool partition_log::has_removable_files() const noexcept { return state_ && (!state_->doomed.empty() || state_->swap); }

// ---- the log's start

result<void> partition_log::move_log_start(offset start) {
  if (away_) return fail(errc::busy, directory_ + " is being truncated");
  if (start > log_end_) {
    return fail(errc::out_of_range, "offset " + std::to_string(start.value()) + " is beyond the log end offset " +
                                        std::to_string(log_end_.value()));
  }
  if (start > log_start_) start_moved(start);
  return {};
}

void partition_log::start_moved(offset start) {
  JD_ASSERT(start > log_start_ && start <= log_end_, start.value(), log_start_.value(), log_end_.value(), directory_);
  log_start_ = start;
  const bool changed = epochs_.truncate_from_start(start);
  if (!state_) return;
  if (changed) state_->epochs_changed = ++state_->sequence;
  state_->producers.log_start_moved(start);
}

// ---- retention

struct retention_job::unread {
  std::vector<segment> segments;  // copies: the log goes on with its own
  std::string directory;
  std::int64_t retention_ms = -1;
  bool removes_marker = false;  // still true after run() if the file is gone
};

retention_job::retention_job() noexcept = default;
retention_job::retention_job(retention_job&&) noexcept = default;
retention_job& retention_job::operator=(retention_job&&) noexcept = default;
retention_job::~retention_job() = default;

result<void> retention_job::run(disk& d) {
  if (!unread_) return {};
  if (unread_->removes_marker) unread_->removes_marker = tiered_marker::remove(d, unread_->directory).has_value();
  for (segment& s : unread_->segments) {
    if (auto largest = s.max_timestamp(d, unread_->directory); !largest) return largest.error();
    s.release_files();
    // The segments behind it stay, too.
    if (!is_expired(s.known_max_timestamp(), cluster_time_, unread_->retention_ms)) break;
  }
  return {};
}

offset gap_before_retention(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  const bool has_gap = s != nullptr && s->segments.front().gap() == gap_state::confirmed;
  return has_gap && s->segments.front().end() > log.log_start_offset() ? s->segments.front().end() - 1 : no_offset;
}

offset partition_log::end_of(std::size_t index) const {
  const auto& segments = state_->segments;
  return index + 1 == segments.size() ? log_end_ : segments[index + 1].base();
}

retention_job partition_log::prepare_retention(offset high_watermark, timestamp_ms now,
                                               std::optional<timestamp_ms> cluster_time) const {
  retention_job job;
  job.high_watermark_ = high_watermark;
  job.now_ = now;
  job.cluster_time_ = cluster_time.value_or(now);
  job.truncations_ = truncations_;
  if (!state_) return job;
  const auto unread = [&]() -> retention_job::unread& {
    if (!job.unread_)
      job.unread_ =
          std::make_unique<retention_job::unread>(retention_job::unread{{}, directory_, config_->retention_ms});
    return *job.unread_;
  };
  if (has_obsolete_marker(*this)) unread().removes_marker = true;
  std::uint64_t left = size_bytes_;
  for (std::size_t i = 0; i < state_->segments.size(); ++i) {
    const segment& s = state_->segments[i];
    if ((s.size_bytes() == 0 && &s == &state_->last()) || end_of(i) > high_watermark) break;
    const auto goes = may_go(*this, i, end_of(i), left, now, job.cluster_time_);
    if (goes == false) break;
    left -= s.size_bytes();
    if (!goes) unread().segments.push_back(dating_segment(state_->segments, i));
  }
  return job;
}

result<bool> partition_log::retention_done(const retention_job& job) {
  if (!state_ || job.truncations_ != truncations_) return false;
  auto& segments = state_->segments;
  if (job.unread_) state_->take_times(job.unread_->segments);
  if (job.unread_ && job.unread_->removes_marker && has_obsolete_marker(*this)) state_->marked_generation.reset();
  std::uint64_t left = size_bytes_;
  std::size_t count = 0;
  for (; count < segments.size(); ++count) {
    const segment& s = segments[count];
    if ((s.size_bytes() == 0 && &s == &state_->last()) || end_of(count) > job.high_watermark_) break;
    if (!may_go(*this, count, end_of(count), left, job.now_, job.cluster_time_).value_or(false)) break;
    left -= s.size_bytes();
  }
  // The last segment may go once a new one follows it; on a full disk that must wait, and the others go first.
  if (count != 0 && count == segments.size() && !roll(job.now_)) --count;
  if (count == 0) return false;
  drop_oldest_segments(count, job.now_);
  return true;
}

result<bool> partition_log::apply_retention(offset high_watermark, timestamp_ms now) {
  auto job = prepare_retention(high_watermark, now);
  const auto looked = job.run(disk_);
  auto went = retention_done(job);
  if (!looked) return looked.error();
  if (!went || !*went) return went;
  if (auto renamed = rename_doomed(); !renamed) return renamed.error();
  return true;
}

void partition_log::drop_oldest_segments(std::size_t count, timestamp_ms now) {
  state& s = *state_;
  JD_ASSERT(count < s.segments.size(), count, s.segments.size());
  JD_ASSERT(s.segments[count].base() <= log_end_, s.segments[count].base().value(), log_end_.value());
  const timestamp_ms due = later(now, config_->file_delete_delay_ms);
  for (std::size_t i = 0; i < count; ++i) {
    for (auto& name : s.segments[i].file_names(directory_)) doom_later(std::move(name), due);
    JD_ASSERT(size_bytes_ >= s.segments[i].size_bytes(), size_bytes_, s.segments[i].size_bytes(), directory_);
    size_bytes_ -= s.segments[i].size_bytes();
  }
  s.segments.erase(s.segments.begin(), s.segments.begin() + static_cast<std::ptrdiff_t>(count));
  s.old_in_use = SIZE_MAX;
  const offset first = s.segments.front().base();
  drop_snapshots_below(first);
  if (first > local_log_start_offset()) start_moved(first);
}

void partition_log::drop_snapshots_below(offset start) {
  auto& all = state_->snapshots;
  while (!all.empty() && all.front() < start) {
    doom_later(segment_path(directory_, all.front(), ".snapshot"), {INT64_MIN});
    all.erase(all.begin());
  }
}

}  // namespace jackdaw::log
