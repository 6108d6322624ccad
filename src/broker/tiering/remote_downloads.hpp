// Runs the downloads that the node's cache admits, and wakes this shard's readers. Any shard can start any download, so
// a stalled shard holds no slots.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "context/partition_key.hpp"
#include "context/waits.hpp"
#include "remote_cache.hpp"

namespace jackdaw::broker {

class partition_store;

class remote_downloads {
 public:
  // `on_poll` runs periodically while the cache is in use.
  remote_downloads(shard_context& shard, partition_store& partitions, unique_function<void()> on_poll);

  // Call after using the cache. Downloads start in a later turn, when the whole fetch has activated its cached chunks.
  void schedule();
  // The list and the partition's waiting fetches are woken when one of its downloads ends, or by the next poll.
  wait_list& watch(const partition_key& key) { return waiting_[key]; }
  void wake(const partition_key& key);
  // A cached chunk is unreadable. The next read downloads it again.
  void discard(const tier::object_ref& ref, const error& why);
  // Logs at most one line a minute for each subject.
  void log(log_level level, const std::string& subject, const std::string& line);
  void stop();
  bool is_stopped() const noexcept { return is_stopped_; }

 private:
  task<> dispatch_later();
  task<> poll();
  void wake_all();
  void dispatch();
  task<> run(tier::read_cache::download job, tier::log_location where);
  void report_failure(const tier::object_ref& ref, const tier::log_location& where, const error& why);
  bool exists(const tier::object_ref& ref) const;

  shard_context& shard_;
  partition_store& partitions_;
  remote_cache& cache_;
  unique_function<void()> on_poll_;
  std::map<partition_key, wait_list> waiting_;
  bool is_scheduled_ = false;
  bool is_polling_ = false;
  bool is_stopped_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
