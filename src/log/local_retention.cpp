#include "jackdaw/log/local_retention.hpp"

#include <algorithm>

#include "jackdaw/log/arrivals.hpp"
#include "jackdaw/log/compaction.hpp"
#include "log_tiering.hpp"
#include "producer_replay.hpp"
#include "tiered_marker.hpp"

namespace jackdaw::log {

namespace {

constexpr timestamp_ms never_due{INT64_MAX};

local_segment describe_local(const log_upkeep::state& s, std::size_t index) {
  const segment& one = s.segments[index];
  const bool is_active = index + 1 == s.segments.size();
  local_segment out{one.base(),        is_active ? one.end() : s.segments[index + 1].base(),
                    one.size_bytes(),  is_active,
                    std::nullopt,      one.first_arrival(),
                    one.last_arrival()};
  out.late_arrival = s.arrivals.latest(out.base, out.end);
  if (one.knows_times())
    out.retention_timestamp = retention_time(one.known_max_timestamp(), out.late_arrival, false, one.last_arrival());
  return out;
}

// `later_bytes` is the size of the segments after this one.
timestamp_ms expiry_of(const local_segment& s, std::uint64_t later_bytes, std::int64_t ms, std::int64_t bytes) {
  if (bytes >= 0 && later_bytes >= static_cast<std::uint64_t>(bytes)) return timestamp_ms{INT64_MIN};
  return ms < 0 ? never_due : add_ms(add_ms(newest_arrived(s), ms), 1);
}

timestamp_ms local_expiry_of(const local_segment& s, std::uint64_t later_bytes, const log_config& config) {
  return expiry_of(s, later_bytes, config.effective_local_retention_ms(), config.effective_local_retention_bytes());
}

local_reason why_local(const partition_log& log, const local_segment& s, std::uint64_t later_bytes,
                       const local_limits& limits) {
  if (s.is_active) return local_reason::active;
  if (s.end <= log.log_start_offset()) return local_reason::deletable;
  if (s.end > limits.tiered_end) return local_reason::not_uploaded;
  if (s.end > limits.high_watermark) return local_reason::not_replicated;
  // The flush also writes the segment's leader epochs, which can't be recovered without its batches.
  if (s.end > log.recovery_point()) return local_reason::not_flushed;
  if (!limits.has_store) return local_reason::store_missing;
  if (s.end <= limits.evict_to) return local_reason::deletable;
  if (log.config().remote_log_copy_disable) return local_reason::copy_disabled;
  const bool has_expired = local_expiry_of(s, later_bytes, log.config()) <= limits.now;
  return has_expired ? local_reason::deletable : local_reason::local_retention;
}

// The base of the first segment that stays.
offset first_retained(const partition_log& log, const local_limits& limits) {
  std::uint64_t later_bytes = log.size_bytes();
  for (std::size_t i = 0;; ++i) {
    const auto s = describe_local(*log_upkeep::state_of(log), i);
    later_bytes -= s.size_bytes;
    if (why_local(log, s, later_bytes, limits) != local_reason::deletable) return s.base;
  }
}

tiered_marker current_marker(const partition_log& log) {
  const auto& s = *log_upkeep::state_of(log);
  tiered_marker marker{std::max(log.config().remote_generation, s.marked_generation.value_or(0)),
                       log.log_start_offset(), s.segments.front().base(), log.epochs()};
  marker.epochs.truncate_from_end(marker.epochs_end);
  return marker;
}

}  // namespace

timestamp_ms newest_arrived(const local_segment& s) noexcept {
  return std::min(s.retention_timestamp.value_or(s.last_arrival), s.last_arrival);
}

std::vector<local_segment> local_segments(const partition_log& log, offset from) {
  std::vector<local_segment> all;
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return all;
  for (std::size_t i = s->segment_of(from); i < s->segments.size(); ++i) {
    const auto one = describe_local(*s, i);
    if (one.end > from && (!one.is_active || one.size_bytes != 0)) all.push_back(one);
  }
  return all;
}

timestamp_ms upload_due(const log_config& config, timestamp_ms first_arrival) noexcept {
  constexpr std::int64_t upload_allowance_ms = 120'000;
  const auto limit_ms = config.remote_max_local_only_ms;
  return limit_ms < 0 ? never_due : add_ms(first_arrival, limit_ms - std::min(limit_ms / 2, upload_allowance_ms));
}

std::vector<retained_segment> retained_segments(const partition_log& log, const local_limits& limits) {
  std::vector<retained_segment> all;
  std::uint64_t later_bytes = log.size_bytes();
  for (const auto& s : local_segments(log, no_offset)) {
    later_bytes -= s.size_bytes;
    auto reason = why_local(log, s, later_bytes, limits);
    if (reason == local_reason::deletable && !all.empty() && all.back().reason != reason)
      reason = local_reason::earlier_segment;
    all.push_back({s, reason, newest_arrived(s)});
  }
  return all;
}

timestamp_ms roll_due(const partition_log& log, offset tiered_end, bool is_leader, std::int64_t min_age_ms) {
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr || s->last().size_bytes() == 0) return never_due;
  const auto active = describe_local(*s, s->segments.size() - 1);
  if (active.end <= log.log_start_offset()) return active.first_arrival;
  const auto& config = log.config();
  const bool uploads = !config.remote_log_copy_disable;
  auto due = never_due;
  // While earlier segments wait for the store, closing this one would only add files.
  if (std::max(tiered_end, log.log_start_offset()) >= active.base) {
    if (config.cleanup_delete) due = expiry_of(active, 0, config.retention_ms, config.retention_bytes);
    if (uploads) due = std::min(due, local_expiry_of(active, 0, config));
    due = std::max(due, add_ms(active.first_arrival, min_age_ms));
  }
  if (uploads && is_leader && active.end > tiered_end) due = std::min(due, upload_due(config, active.first_arrival));
  return due;
}

void skip_delete_delay(partition_log& log) noexcept {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return;
  for (auto& f : s->doomed) f.due = timestamp_ms{0};
}

result<void> lower_log_start(partition_log& log, offset start, timestamp_ms now) {
  return log_tiering::lower_start(log, start, now);
}

struct local_retention_job::work {
  std::string directory;
  offset wanted;                // the new first segment
  std::vector<segment> unread;  // copies
  std::optional<tiered_marker> marker;
  // A crash during the deletion can leave any of these segments as the first, so each needs its snapshot.
  struct boundary {
    offset base;
    bool is_flushed = false;
  };
  std::vector<boundary> boundaries;
  std::optional<snapshot_lookup> snapshot;
  std::size_t persisted = 0;
  bool is_marked = false;
  bool is_marker_outdated = false;
};

local_retention_job::local_retention_job(const partition_log& log, const local_limits& limits)
    : drop_to_(no_offset),
      now_(limits.now),
      truncations_(log.truncations()),
      generation_(log.config().remote_generation) {
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr || s->unfinished_cut || has_unplaced_segment(log)) return;
  const offset start = log.log_start_offset();
  const bool is_marked = s->marked_generation >= generation_;
  work todo;
  todo.is_marked = is_marked;
  todo.wanted = first_retained(log, limits);
  const bool drops = todo.wanted > s->segments.front().base();
  // The marker is written with the first closed segment, so that losing a file never raises the log start offset. It
  // must then record that offset before records are deleted that the store doesn't have.
  if (is_marked ? s->is_marker_outdated || (drops && todo.wanted > limits.tiered_end) : s->segments.size() > 1)
    todo.marker = current_marker(log);
  drop_to_ = is_marked ? std::min(start, limits.tiered_end) : start;
  if (drops && todo.wanted > start) todo.snapshot.emplace(log, todo.wanted);
  for (const segment& one : s->segments) {
    const offset base = one.base();
    if (todo.snapshot && base > s->segments.front().base() && base <= todo.wanted)
      todo.boundaries.push_back(
          {base, base > s->found_until && (base < log.recovery_point() || s->synced == s->sequence)});
    if (!one.knows_times() && one.size_bytes() != 0) todo.unread.push_back(one);
  }
  if (!todo.marker && !todo.snapshot && todo.unread.empty()) return;
  todo.directory = log.directory();
  work_ = std::make_unique<work>(std::move(todo));
}

local_retention_job::local_retention_job(local_retention_job&&) noexcept = default;
local_retention_job& local_retention_job::operator=(local_retention_job&&) noexcept = default;
local_retention_job::~local_retention_job() = default;

result<void> local_retention_job::run(disk& d) {
  if (!work_) return {};
  work& w = *work_;
  auto done = w.marker ? w.marker->write(d, w.directory) : result<void>();
  // A full disk must not prevent the deletion that frees it. The next job writes the marker.
  w.is_marker_outdated = !done && done.error().code == errc::no_space;
  if (w.is_marker_outdated) done = w.is_marked ? result<void>() : tiered_marker::write_empty(d, w.directory);
  w.is_marked = done.has_value();
  for (const auto& [base, is_flushed] : w.boundaries) {
    if (done && w.snapshot) done = w.snapshot->persist(d, base, is_flushed);
    if (!done) break;
    drop_to_ = std::max(drop_to_, base);
    ++w.persisted;
  }
  if (done) drop_to_ = w.wanted;
  for (segment& s : w.unread) {
    if (auto largest = s.max_timestamp(d, w.directory); !largest) done = largest.error();
    s.release_files();
  }
  return done;
}

std::uint64_t local_retention_job::finish(partition_log& log) const {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return 0;
  // Even a failed write can leave the file, which a full truncation must remove.
  if (work_ && work_->marker) s->marked_generation = s->marked_generation.value_or(-1);
  if (log.truncations() != truncations_) return 0;
  if (work_) {
    const work& w = *work_;
    if (w.marker && w.is_marked) {
      s->marked_generation = w.marker->generation;
      s->is_marker_outdated = w.is_marker_outdated;
    }
    s->take_times(w.unread);
    for (std::size_t i = 0; i < w.persisted; ++i) add_snapshot(s->snapshots, w.boundaries[i].base);
  }
  if (log.config().remote_generation != generation_) return 0;
  const auto size_before = log.size_bytes();
  log_tiering::drop_local(log, drop_to_, now_);
  return size_before - log.size_bytes();
}

}  // namespace jackdaw::log
