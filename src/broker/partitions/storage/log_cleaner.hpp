// Compacts the logs of one shard (cleanup.policy=compact): the one with the largest share of uncleaned bytes first, in
// pieces that a worker does while the log stays in use. An unfinished cleaning begins anew some other time.
//
//   look -> piece, piece, ... -> new segment: the log takes it, housekeeping names its file -> piece ... -> checkpoint
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "context/shard_context.hpp"

#include "jackdaw/log/compaction.hpp"
#include "log_housekeeping.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/replication/partition_progress.hpp"

namespace jackdaw::broker {

// log.cleaner.threads, as far as more of them make sense.
inline std::int32_t cleaner_threads(const cleaner_config& config) noexcept { return std::clamp(config.threads, 0, 32); }

class log_cleaner {
 public:
  log_cleaner(shard_context& shard, partition_table& table, partition_progress& progress,
              log_housekeeping& housekeeping)
      : shard_(shard), table_(table), progress_(progress), housekeeping_(housekeeping) {}

  // Cleans one log, if one is due, as one of log.cleaner.threads. Gives whether a log was cleaned.
  task<bool> clean_one();

  // Why a log can't be cleaned; empty if it can.
  std::string why_not(const partition& p) const;

  // How many logs why_not() gives a reason for.
  std::size_t uncleanable_count() const noexcept { return uncleanable_.size(); }

  // The partition is deleted.
  void forget(const partition_key& key) { uncleanable_.erase(key); }
  // The shard closes: cleanings end after their current piece, and no new one begins.
  void close();

 private:
  struct choice {
    std::optional<log_lease> lease;  // nothing: no log is due
    log::cleanable_range range;
  };
  struct obstacle {
    std::string why;
    std::uint32_t truncations = 0;
    std::int64_t buffer_bytes = 0;
  };

  static bool is_busy(const partition& p);
  bool may_clean(const partition& p) const;
  void consider(partition& p, const log::cleanable_range& range, choice& best) const;
  task<choice> choose();
  task<bool> compact(const log_lease* lease, log::compaction_job* job);
  task<bool> store_removals(const log_lease* lease, offset removed_end);
  offset removal_limit(const partition& p) const;
  log::compaction_limits limits(const partition& p);

  void record_success(partition& p, log::compaction_job& job);
  void record_failure(partition& p, const error& why);

  shard_context& shard_;
  partition_table& table_;
  partition_progress& progress_;
  log_housekeeping& housekeeping_;
  std::map<partition_key, obstacle> uncleanable_;

  bool is_closed_ = false;
};

}  // namespace jackdaw::broker
