#include "log_tiering.hpp"

#include <algorithm>

#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/log/tiered.hpp"
#include "producer_replay.hpp"
#include "tiered_marker.hpp"

namespace jackdaw::log {

namespace {

std::optional<leader_epochs> epochs_of_prefix(const remote_prefix& prefix, offset end) {
  leader_epochs epochs;
  for (const epoch_start& e : prefix.epochs) {
    if (e.start_offset < offset{0} || epochs.latest() >= e.epoch) return std::nullopt;
    epochs.assign(e.epoch, e.start_offset);
  }
  epochs.truncate_from_start(prefix.log_start);
  epochs.truncate_from_end(end);
  return epochs;
}

// The directory has no segments. Creating the first is the commit point: without it, opening discards the other files.
result<void> install_prefix(disk& d, const std::string& directory, const tiered_marker& marker, bytes_view snapshot,
                            segment& first) {
  auto done = d.sync_directory(directory);
  if (done) done = replace_file(d, segment_path(directory, first.base(), ".snapshot"), snapshot, false);
  if (done) done = marker.write(d, directory);
  if (done) done = first.create(d, directory);
  return done;
}

}  // namespace

void partition_log::set_config(std::shared_ptr<const log_config> config) {
  config_ = std::move(config);
  log_tiering::end_old_generation(*this);
}

// The marker stays on the disk until the next retention check: opening ignores it for the same reason.
void log_tiering::end_old_generation(partition_log& log) {
  if (log.remote_until_ <= log.log_start_ || !log.state_ || !log.state_->marked_generation) return;
  if (log.state_->marked_generation < log.config_->remote_generation) log.start_moved(log.remote_until_);
}

void log_tiering::drop_local(partition_log& log, offset to, timestamp_ms now) {
  auto& s = *log.state_;
  const std::size_t count = s.segment_of(to);
  if (count == 0) return;
  log.remote_until_ = s.segments[count].base();
  JD_ASSERT(log.remote_until_ <= log.log_start_ || s.marked_generation >= log.config_->remote_generation, to.value(),
            log.directory_);
  log.drop_oldest_segments(count, now);
}

result<void> log_tiering::lower_start(partition_log& log, offset start, timestamp_ms now) {
  if (start >= log.log_start_) return {};
  if (log.away_ || log.needs_repair()) return fail(errc::busy, log.directory_ + " is being truncated or repaired");
  // The first segment's base records the local log start offset.
  if (auto made = log.state_ ? result<void>() : log.make_state(now); !made) return made;
  auto& s = *log.state_;
  // Local retention writes the marker before it deletes an uploaded segment.
  s.marked_generation = log.config_->remote_generation;
  s.is_marker_outdated = true;
  log.remote_until_ = s.segments.front().base();
  log.log_start_ = start;
  log.check();
  return {};
}

result<void> log_tiering::unmark(partition_log& log) {
  if (!log.state_->marked_generation) return {};
  // Old segments that came back without the marker would raise the log start offset.
  auto done = log.disk_.sync_directory(log.directory_);
  if (done) done = tiered_marker::remove(log.disk_, log.directory_);
  if (done) log.state_->marked_generation.reset();
  return done;
}

result<void> log_tiering::restart(partition_log& log, offset start, const remote_prefix& prefix, timestamp_ms now) {
  producer_table producers;
  const auto snapshot = prefix.producer_snapshot.empty() ? producers.encode_snapshot() : prefix.producer_snapshot;
  const auto epochs = epochs_of_prefix(prefix, start);
  if (!epochs || prefix.log_start < offset{0} || prefix.log_start > start ||
      !producers.decode_snapshot(snapshot, now, log.config_->producer_id_expiration_ms)) {
    return fail(errc::invalid_argument, "invalid replica state for offset " + std::to_string(start.value()));
  }
  producers.limit_transactions_end(start);
  const offset fallback = std::min(log.log_start_, prefix.log_start);
  auto done = log.state_ ? result<void>() : log.make_state(now);
  if (done) done = log_upkeep::drop_all_segments(log, fallback);
  if (!done) return done;

  auto& s = *log.state_;
  // Recorded first, so that a repair removes what a failure leaves.
  s.marked_generation = log.config_->remote_generation;
  s.snapshots.push_back(start);
  const tiered_marker marker{log.config_->remote_generation, prefix.log_start, start, *epochs};
  segment first(start, now);
  done = install_prefix(log.disk_, log.directory_, marker, snapshot, first);
  if (!done) return log_upkeep::leave_unfinished(log, fallback, done.error());

  first.create_blank_indexes(log.disk_, log.directory_);
  s.last() = std::move(first);
  s.producers = std::move(producers);
  s.producers.segment_begins(start);
  log.epochs_ = *epochs;
  log.log_start_ = prefix.log_start;
  log.remote_until_ = log.log_end_ = start;
  done = log.disk_.sync_directory(log.directory_);
  if (!done) return log_upkeep::leave_unfinished(log, start, done.error());
  log.recovery_point_ = start;
  log.check();
  return {};
}

truncation_job partition_log::prepare_restart(offset start, remote_prefix prefix, timestamp_ms now) {
  auto job = lend(start, true);
  job.prefix_ = std::move(prefix);
  job.now_ = now;
  return job;
}

bool has_lost_start(const partition_log& log) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s != nullptr && log.log_start_offset() < log.local_log_start_offset() && !s->marked_generation &&
         !log.config().remote_storage_enable;
}

offset log_tiering::transactions_end(const partition_log& log) noexcept {
  return log.state_ ? log.state_->producers.transactions_end() : offset{0};
}

offset transactions_end(const partition_log& log) noexcept { return log_tiering::transactions_end(log); }

prefix_copy::prefix_copy(const partition_log& source)
    : directory_(source.directory()),
      start_(source.local_log_start_offset()),
      log_start_(has_lost_start(source) ? start_ : source.log_start_offset()) {
  if (log_start_ < start_) epochs_ = source.epochs().entries();
}

result<void> prefix_copy::put_into(partition_log& copy, disk& d, timestamp_ms now) const {
  if (log_start_ == start_) return {};
  producer_table producers;
  if (auto loaded = load_snapshot(d, directory_, start_, producers); !loaded) return loaded.error();
  return log_tiering::restart(copy, start_, {log_start_, epochs_, producers.encode_snapshot()}, now);
}

}  // namespace jackdaw::log
