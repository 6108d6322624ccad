// Runs the log's scans and segment repairs on workers, and arranges what a repair needs: a closed and synced segment,
// and no move to another data directory, which could not get past the corruption anyway.
#pragma once

#include <optional>
#include <vector>

#include "flush_rounds.hpp"
#include "jackdaw/log/segment_repair.hpp"
#include "log_cleaner.hpp"
#include "log_housekeeping.hpp"
#include "log_mover.hpp"

namespace jackdaw::broker {

// All operations return errc::busy if the log was truncated, closed or otherwise changed meanwhile.
class segment_rewriter {
 public:
  segment_rewriter(shard_context& shard, flush_rounds& flushes, partition_progress& progress,
                   log_housekeeping& housekeeping, log_mover& mover, log_cleaner& cleaner)
      : shard_(shard),
        flushes_(flushes),
        progress_(progress),
        housekeeping_(housekeeping),
        mover_(mover),
        cleaner_(cleaner) {}

  task<result<log::segment_damage>> scan(const log_lease* lease, offset at);
  // Closes and syncs the segment, so that a recovery does not take its corrupt batches for a torn write.
  task<result<void>> make_durable(const log_lease* lease, const log::segment_damage* damage);
  // Returns the damage that remains. If the segment still ends with a gap, that becomes a second segment.
  task<result<std::vector<log::segment_damage>>> rewrite(const log_lease* lease, const log::segment_damage* damage,
                                                         std::vector<log::range_copy> copies);
  // Gives a log with a lost start an empty first segment.
  task<result<void>> prepend_segment(const log_lease* lease, offset base);
  // Only if the log has unreplayed batches.
  task<result<void>> rebuild_producers(const log_lease* lease);
  // A repair suspends the log's move to another data directory.
  void resume_move(partition& p) { mover_.resume(p); }
  void close() { is_closed_ = true; }
  bool may_continue(const log_lease& lease) const { return !is_closed_ && lease.is_uncut(); }

 private:
  task<result<void>> prepare(const log_lease* lease, const log::segment_damage* damage);
  task<result<std::vector<log::segment_damage>>> write(partition* p, const log::segment_damage* damage,
                                                       std::vector<log::range_copy> copies);
  task<result<void>> insert_segment(const log_lease* repair, offset base);
  task<> place_segment(partition_key key);

  shard_context& shard_;
  flush_rounds& flushes_;
  partition_progress& progress_;
  log_housekeeping& housekeeping_;
  log_mover& mover_;
  log_cleaner& cleaner_;
  bool is_closed_ = false;
};

}  // namespace jackdaw::broker
