// Repairs the corrupt logs of one shard. Each has a task that repeats, with a backoff, until nothing is left to do:
//
//   report --> scan the segment --> fetch and verify each range (copy_fetcher) --> rewrite it (segment_rewriter)
//          --> rebuild the producer state, if a replay had to skip the range (log/producer_rebuild.hpp)
//
// If the first segments are missing, the log start offset advances to the earliest copy, and the rest is such a range.
//
// Invariants:
//   - Bytes leave a segment only for a verified copy of their offsets, or by discard(). Only a corrupt leader epoch
//     is corrected without a copy.
//   - A replica is truncated only if it has diverged or no copy can be written into its segment, and only after one
//     in-sync replica has served all the records intact.
//   - The partition's corrupt ranges (replica/missing_ranges.hpp) are those of the latest scans.
//
// The replica keeps its role, unless another leader would help. If one attempt does not restore records that exist
// elsewhere, the log is incomplete (replica/health.hpp), and the replica avoids the next election.
#pragma once

#include <map>
#include <optional>

#include "jackdaw/base/backoff.hpp"
#include "jackdaw/events/event.hpp"
#include "partitions/replication/copy_fetcher.hpp"
#include "partitions/replication/partition_roles.hpp"
#include "segment_rewriter.hpp"

namespace jackdaw::broker {

struct discard_request {
  log::offset_range offsets;
  bool allows_partial_transactions = false;
  events::origin from{};
  bool has_accepted_copy = false;  // for an earlier part of the range, and no repair would have used it
};

class log_repairer {
 public:
  log_repairer(shard_context& shard, partition_table& table, partition_roles& roles, copy_fetcher fetcher,
               segment_rewriter rewriter)
      : shard_(shard), table_(table), roles_(roles), fetcher_(fetcher), rewriter_(rewriter) {}

  // The batch at that offset is corrupt, unreadable or missing, or it has been reported as diverged.
  void report(partition& p, offset at);
  // Replaces the corrupt ranges within the offsets, all of one segment, with empty batches, which the other replicas
  // then copy. A range that has a copy is repaired instead. Succeeds if the ranges were discarded before.
  //   errc::invalid_argument  the offsets do not match the ranges, or all of these have a safe copy
  //   errc::unreachable       a range may have a copy
  //   errc::unsupported       a range may contain a part of a transaction
  task<result<void>> discard(partition* p, discard_request request);
  // Calls f(partition, range) for each known corrupt range.
  template <class F>
  void for_each_range(F f) const {
    for (const auto& entry : logs_) {
      const auto* p = table_.find(entry.first);
      if (p == nullptr) continue;
      for (const auto& range : p->health().missing().all(missing_range::cause::corrupt)) f(*p, range);
    }
  }
  void close();

 private:
  struct damaged_segment {
    log::segment_damage damage;
    bool is_suspect = false;  // see log::should_rewrite()
    bool is_durable = false;
    int failed_attempts = 0;
  };
  struct damaged_log {
    std::optional<log_lease> scanned;  // `segments` holds until this log is truncated or replaced
    std::map<offset, bool> to_scan;    // true: a reader failed there
    std::map<offset, damaged_segment> segments;
    time_point may_resign_at{};
    time_point may_fill_gap_at{};
    int start_searches = 0;  // that a source has left undecided
    bool has_found_start = false;
    backoff verifications{std::chrono::seconds(1), std::chrono::minutes(10)};  // each can read a replica's whole log
  };

  damaged_log& state_of(partition& p);
  task<> run(partition_key key);
  task<> scan_reported(const log_lease* lease);
  void note(partition& p, log::segment_damage damage);
  void publish(partition& p, const damaged_log& state);
  static bool is_incomplete(const partition& p, const damaged_log& state);
  // True if it has restored records.
  task<bool> repair(const log_lease* lease, damaged_segment segment);
  task<std::vector<log::range_copy>> fetch_copies(const log_lease* lease, const damaged_segment* segment);
  task<result<void>> rewrite(const log_lease* lease, const log::segment_damage* damage,
                             std::vector<log::range_copy> copies);
  task<> rebuild_producers(const log_lease* lease);
  task<> find_lost_start(const log_lease* lease);
  void resign(partition& p);
  void on_failure(partition& p, const damaged_segment& tried, bool could_not_write);
  task<bool> fetch_again(const log_lease* lease, offset from);
  task<result<void>> discard_ranges(const log_lease* lease, const log::segment_damage* damage,
                                    const discard_request* request);

  shard_context& shard_;
  partition_table& table_;
  partition_roles& roles_;
  copy_fetcher fetcher_;
  segment_rewriter rewriter_;
  std::map<partition_key, damaged_log> logs_;  // an entry lives as long as its run()
  // The segments that were recently rewritten only because a reader failed. A flaky disk would cause that endlessly.
  std::map<std::pair<partition_key, offset>, time_point> rebuilt_at_;
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
