// The next segment: when one is due, and what it begins with.
#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/random.hpp"
#include "log_state.hpp"
#include "log_upkeep.hpp"

namespace jackdaw::log {

namespace {

// segment.ms counts by the records' timestamps if they have any, else by the clock.
bool is_old(const partition_log& log, const segment& s, timestamp_ms largest, timestamp_ms now) {
  const bool by_records = s.first_timestamp() && s.first_timestamp()->value >= 0 && largest.value >= 0;
  const std::int64_t age = by_records ? largest.value - s.first_timestamp()->value : now.value - s.created().value;
  return age > roll_age_ms(log, s);
}

}  // namespace

bool partition_log::must_roll(std::size_t size_bytes, offset last, timestamp_ms largest, timestamp_ms now) const {
  const segment& s = state_->last();
  if (s.size_bytes() == 0) return false;
  if (state_->must_roll || state_->has_stray_segment) return true;
  if (last - s.base() > std::int64_t{INT32_MAX}) return true;
  if (s.size_bytes() + size_bytes > static_cast<std::size_t>(config_->segment_bytes)) return true;
  if (s.index_full(config_->segment_index_bytes)) return true;
  return is_old(*this, s, largest, now);
}

std::int64_t roll_age_ms(const partition_log& log, const segment& s) {
  const log_config& config = log.config();
  const std::int64_t longest_ms =
      config.cleanup_compact ? std::min(config.segment_ms, config.max_compaction_lag_ms) : config.segment_ms;
  const std::int64_t jitter_ms = std::min(config.segment_jitter_ms, longest_ms);
  if (jitter_ms <= 0) return longest_ms;
  random_source of_partition(std::hash<uuid>{}(log.topic_id()) + static_cast<std::uint64_t>(log.partition().value()));
  random_source of_segment(of_partition.next() + static_cast<std::uint64_t>(s.base().value()));
  return longest_ms - static_cast<std::int64_t>(of_segment.below(static_cast<std::uint64_t>(jitter_ms)));
}

result<void> partition_log::make_state(timestamp_ms now) {
  JD_ASSERT(!state_ && !away_ && size_bytes_ == 0, size_bytes_, directory_);
  auto made = std::make_unique<state>();
  made->segments.emplace_back(log_end_, now);
  if (auto created = made->segments.back().create(disk_, directory_); !created) return created;
  made->segments.back().create_blank_indexes(disk_, directory_);
  made->names_changed();
  made->parent_changed = made->sequence;
  if (!epochs_.empty()) made->epochs_changed = made->sequence;
  made->tail.restart(0);
  state_ = std::move(made);
  return {};
}

result<void> partition_log::roll_if_old(timestamp_ms now) {
  if (!state_ || state_->last().size_bytes() == 0) return {};
  const segment& s = state_->last();
  if (now.value - s.created().value <= roll_age_ms(*this, s)) return {};
  return roll(now);
}

result<void> partition_log::roll(timestamp_ms now) {
  if (!state_ || state_->last().size_bytes() == 0) return {};
  // Else the new segment's file would be the old one, emptied.
  JD_ASSERT(log_end_ > state_->last().base(), log_end_.value(), state_->last().base().value(), directory_);
  segment next(log_end_, now);
  if (auto created = next.create(disk_, directory_); !created) return created;
  segment& old = state_->last();
  auto finished = give_back_reserve();
  if (finished) finished = old.finish_index(disk_, directory_);
  if (!finished) {
    state_->has_stray_segment = !disk_.remove(segment_path(directory_, log_end_, ".log"));
    state_->names_changed();  // the next flush makes sure that the file doesn't come back
    return finished;
  }
  if (auto f = old.log_file(disk_, directory_)) state_->must_sync(std::move(*f));
  for (auto& f : old.index_files()) state_->must_sync(std::move(f));
  next.create_blank_indexes(disk_, directory_);
  write_producer_snapshot();
  state_->names_changed();
  state_->wants_flush = true;
  state_->must_roll = state_->has_stray_segment = false;
  JD_ASSERT(old.end() <= next.base() && next.base() == log_end_, old.end().value(), log_end_.value(), directory_);
  state_->segments.push_back(std::move(next));
  state_->producers.segment_begins(log_end_);
  state_->tail.restart(0);
  return {};
}

// Recovery begins at the newest snapshot; if this one can't be written, it has more to replay.
void partition_log::write_producer_snapshot() {
  if (!state_->snapshots.empty() && state_->snapshots.back() == log_end_) return;
  if (state_->needs_replay(recovery_point_)) return;
  JD_ASSERT(state_->snapshots.empty() || state_->snapshots.back() < log_end_, log_end_.value(), directory_);
  auto opened = disk_.open(segment_path(directory_, log_end_, ".snapshot"), open_mode::truncate);
  if (!opened) return;
  const auto bytes = state_->producers.encode_snapshot();
  const bytes_view parts[] = {bytes};
  if (!(*opened)->write_at(parts, 0)) return;
  state_->snapshots.push_back(log_end_);
  state_->must_sync(std::move(*opened));
}

}  // namespace jackdaw::log
