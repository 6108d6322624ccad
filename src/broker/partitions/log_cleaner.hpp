// Compacts the logs of one shard (cleanup.policy=compact): the one with the largest share of uncleaned bytes first, in
// pieces that a worker does while the log stays in use. An unfinished cleaning begins anew some other time.
//
//   look -> piece, piece, ... -> new segment: the log takes it, housekeeping names its file -> piece ... -> checkpoint
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/log/compaction.hpp"
#include "log_housekeeping.hpp"
#include "partition_progress.hpp"
#include "partition_table.hpp"

namespace jackdaw::broker {

class log_mover;

// log.cleaner.threads, as far as more of them make sense.
inline std::int32_t cleaner_threads(const cleaner_config& config) noexcept { return std::clamp(config.threads, 0, 32); }

class log_cleaner {
 public:
  // `ended` is called after each job of a worker.
  log_cleaner(shard_context& shard, partition_table& table, partition_progress& progress,
              log_housekeeping& housekeeping, const log_mover& mover, unique_function<void()> ended)
      : shard_(shard),
        table_(table),
        progress_(progress),
        housekeeping_(housekeeping),
        mover_(mover),
        ended_(std::move(ended)) {}

  // Cleans one log, if one is due, as one of log.cleaner.threads. `done` says whether it did; it isn't called when the
  // shard closes meanwhile.
  using done_function = unique_function<void(bool cleaned)>;
  void clean_one(done_function done);

  bool is_cleaning(const partition_key& key) const { return cleanings_.contains(key); }
  // Why a log can't be cleaned; empty if it can.
  std::string why_not(const hosted_partition& p) const;

  // How many logs why_not() gives a reason for.
  std::size_t uncleanable_count() const noexcept { return uncleanable_.size(); }

  // The partition is deleted, and closed already. True if a worker may write to its directory: `dropped` is called when
  // the worker has ended.
  bool drop(const partition_key& key, unique_function<void()> dropped);
  // The shard closes: no new cleaning begins.
  void close();
  bool is_busy() const noexcept { return running_ != 0; }

 private:
  struct cleaning;
  using cleaning_ptr = std::shared_ptr<cleaning>;
  struct survey;
  struct choice {
    partition_key key;
    log::cleanable_range range;
    bool is_any = false;
  };
  struct obstacle {
    std::string why;
    std::uint32_t truncations = 0;
    std::int64_t buffer_bytes = 0;
  };

  bool may_clean(const hosted_partition& p) const;
  void consider(const hosted_partition& p, const log::cleanable_range& range, choice& best) const;
  void looked(const std::shared_ptr<survey>& s);
  void begin(const choice& chosen, done_function done);
  void go_on(const cleaning_ptr& c);
  void go_on_after(const cleaning_ptr& c, duration pause);
  duration pause_after(cleaning& c) const;
  hosted_partition* still_here(const cleaning& c) const;
  void stepped(const cleaning_ptr& c);
  void put(const cleaning_ptr& c, hosted_partition& p);
  void finish(const cleaning_ptr& c, hosted_partition& p);
  void failed(hosted_partition& p, const error& why);
  void give_up(const cleaning_ptr& c);
  void end(const cleaning_ptr& c, bool cleaned);
  void run_on_worker(unique_function<void()> work, unique_function<void()> done);

  shard_context& shard_;
  partition_table& table_;
  partition_progress& progress_;
  log_housekeeping& housekeeping_;
  const log_mover& mover_;
  unique_function<void()> ended_;
  std::map<partition_key, cleaning_ptr> cleanings_;
  std::map<partition_key, obstacle> uncleanable_;
  std::size_t running_ = 0;
  bool is_closed_ = false;
};

}  // namespace jackdaw::broker
