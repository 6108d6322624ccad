// The parts of a log that compaction, truncation and a move to another data directory may use.
#pragma once

#include <string>

#include "handed_over.hpp"
#include "log_state.hpp"

namespace jackdaw::log {

// The age at which a segment gets a successor: segment.ms, or max.compaction.lag.ms if that is less, since only what
// lies in older segments is compacted. It is reduced by a share of segment.jitter.ms, which is fixed for each segment
// and differs between segments and partitions.
std::int64_t roll_age_ms(const partition_log& log, const segment& s);

// The segment's late_arrival(). A stored time can be in the future, because it is rounded up or came from a wrong
// clock. The last local write then replaces it. `now` is by this node's clock.
std::optional<timestamp_ms> arrival_of(const partition_log& log, const segment& s, timestamp_ms now,
                                       timestamp_ms cluster_time) noexcept;

struct log_upkeep {
  using state = partition_log::state;

  static state* state_of(partition_log& log) noexcept { return log.state_.get(); }
  static const state* state_of(const partition_log& log) noexcept { return log.state_.get(); }
  static disk& disk_of(const partition_log& log) noexcept { return log.disk_; }
  // Whether a truncation job has the log, or it needs a repair.
  static bool is_away(const partition_log& log) noexcept { return log.away_ || log.needs_repair(); }
  static std::shared_ptr<const log_config> config_of(const partition_log& log) noexcept { return log.config_; }
  static void replace_size(partition_log& log, std::uint64_t before, std::uint64_t after) noexcept {
    JD_ASSERT(log.size_bytes_ >= before, log.size_bytes_, before, log.directory_);
    log.size_bytes_ = log.size_bytes_ - before + after;
  }
  static void lower_local_start(partition_log& log, offset start) noexcept { log.remote_until_ = start; }
  static result<void> ensure_state(partition_log& log, timestamp_ms now) {
    return log.state_ ? result<void>{} : log.make_state(now);
  }
  // Removes the file soon.
  static void delete_later(partition_log& log, std::string path) { log.doom_later(std::move(path), {INT64_MIN}); }

  // Records that the batches in [first, end) had arrived by `time`. errc::io, errc::no_space.
  static result<void> store_arrival(partition_log& log, offset first, offset end, timestamp_ms time);

  // Removes the file of restoring_suffix soon, if there is one.
  static void end_restore(partition_log& log);

  // Makes a replay that has reached the log end offset the producer state, and corrects the transaction indexes. Their
  // entries from `rebuild_from` on are written again in any case.
  static result<void> adopt(partition_log& log, producer_replay replay, offset rebuild_from);

  // Cutting (log_truncate.cpp).
  static result<void> drop_newest(partition_log& log, std::size_t keep);
  static result<void> truncate_within(partition_log& log, std::size_t keep, std::uint64_t size, offset end);
  static result<void> truncate_all(partition_log& log, offset end);
  static result<void> drop_all_segments(partition_log& log, offset start);
  static void end_at(partition_log& log, offset end);
  static result<void> leave_unfinished(partition_log& log, offset end, const error& why);

  // handover.hpp
  static result<void> take_handover(partition_log& copy, const handed_over& handed, leader_epochs epochs,
                                    bool has_files, timestamp_ms now);
  static void inherit(partition_log& copy, partition_log& log);
};

}  // namespace jackdaw::log
