// How the logs of a shard's partitions come to be open, all by workers: new logs are made, many at a time; logs that
// were there at start are opened when a request needs them, or in the background when they must be checked.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "context/shard_context.hpp"
#include "flush_rounds.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/storage/log_opening.hpp"
#include "log_search.hpp"
#include "opening_queue.hpp"
#include "partition_allocations.hpp"
#include "partitions/partition_events.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/replication/lost_replicas.hpp"
#include "partitions/replication/partition_roles.hpp"
#include "partitions/topic_configs.hpp"

namespace jackdaw::broker {

class partition_opener {
 public:
  // `discard_directory` takes the directory of a log that was opened in vain, since its partition was removed
  // meanwhile.
  partition_opener(
      partition_host& host, partition_events& events, partition_table& table, topic_configs& configs,
      partition_roles& roles, partition_progress& progress, flush_rounds& flushes, lost_replicas& lost,
      unique_function<void(std::size_t directory, const log::topic_partition&, const uuid& topic)> discard_directory);

  // Gives `then` the open log of a partition that this broker leads and this shard owns, or what is wrong: at once,
  // unless the log must be opened by a worker. Callbacks that wait for one partition are called in the order they came.
  // An unallocated partition is allocated first, so readers must try placeholder() before this.
  void with_led(const partition_key& key, opened_function then);
  // The same, whether this broker leads the partition or not. An unallocated partition yields its placeholder.
  void with_held(const partition_key& key, opened_function then);
  // If the partition is new to this broker, its log is made at the next begin_making(), together with others. Requests
  // for it wait meanwhile. Logs that aren't begun when this closes are made by the next start.
  void make(const partition_key& key, const metadata::topic& topic);
  void begin_making();
  // As opening_queue has them.
  void hold_back(const partition_key& key) { openings_.hold_back(key); }
  std::optional<std::vector<opened_function>> let_in(const partition_key& key) { return openings_.let_in(key); }
  // Opens in the background the log of a partition that another broker leads, or that is lost, if it was there at
  // start: no request would have it opened.
  void open_if_followed(const partition_key& key, const metadata::topic& topic);
  // After a start: opens, or makes, the logs of all partitions that this broker follows.
  void open_followed();

  // ---- unallocated partitions
  // Whether this broker serves a replica of the partition, and no replica has a log.
  bool is_unallocated(const partition_key& key) const;
  // If so, an empty partition without files to read from; else null. Valid until the next call.
  partition* placeholder(const partition_key& key);
  // Whether this broker leads a partition in this epoch. Its log may not exist yet.
  bool leads(const partition_key& key, leader_epoch epoch) const;
  partition_allocations& allocations() noexcept { return allocations_; }
  // Fetches that wait for a partition without an open log read it again.
  void wake_unopened(const partition_key& key);
  // The placeholder's log is to be created in this data directory.
  void prefer_directory(const partition& p, std::size_t directory) { preferred_[p.name()] = directory; }
  void forget_preferences(const std::string& topic);

  // ---- directories
  // Partitions whose logs were in this data directory at start, and haven't been opened.
  std::vector<partition_key> unopened_in(std::size_t directory) const;
  // Whether the partition's directory was there at start, and where; nothing if it wasn't, or has gone since.
  std::optional<std::size_t> found_in(const log::topic_partition& name) const;
  void prefer_directory(const log::topic_partition& name, std::size_t directory);
  // The data directory that has the partition's log, or is to get it; nothing if none is.
  std::optional<std::size_t> directory_of(const log::topic_partition& name) const;
  // The partition's directory has gone.
  void forget_directory(const log::topic_partition& name);

  // The partition was removed: callbacks that wait for its log get `why`. True if a worker is opening the log:
  // discard_directory() follows then.
  bool abandon(const partition_key& key, const log::topic_partition& name, const partition_problem& why);
  // After a start: checks, in the background, the logs that were not closed cleanly.
  void recover_found();
  // Opens the logs that hold records and weren't opened yet: retention applies to unused logs, too.
  void open_all_found();

  void close();
  // Waits until no worker opens or makes a log.
  task<> idle() { return opening_tasks_.idle(); }
  // No log is left that must be checked before it is used.
  bool is_all_trusted() const noexcept { return all_trusted_; }

 private:
  using topic_or_problem = basic_result<const metadata::topic*, partition_problem>;

  topic_or_problem held_here(const partition_key& key) const;
  bool is_lost(const partition_key& key, const metadata::topic& topic) const;
  struct made_log {
    partition_key key;
    storage::log_plan plan;  // empty if the replica is no longer here
    storage::opened_log opened{};
  };
  task<> make_logs(std::vector<made_log> logs, budget_lease slot);
  std::size_t place(const log::topic_partition& name, const metadata::partition_state& state);
  std::size_t nominal_directory(const partition_key& key, const log::topic_partition& name) const;
  storage::log_plan prepare(const partition_key& key, const metadata::topic& topic);
  void start();
  task<> open_logs(budget_lease slot);
  void on_opened(made_log& m);
  open_outcome host(const partition_key& key, const storage::log_plan& plan, storage::opened_log& o);
  std::vector<log_search::candidate> found_here(bool unclean_only) const;
  task<> open_found(bool unclean_only);
  void open_in_background(const std::vector<partition_key>& logs, bool unclean_only);
  void background_ended(bool succeeded, std::uint64_t bytes_checked);

  partition_host& host_;
  shard_context& shard_;
  partition_events& events_;
  partition_table& table_;
  topic_configs& configs_;
  partition_roles& roles_;
  partition_progress& progress_;
  flush_rounds& flushes_;
  lost_replicas& lost_;
  unique_function<void(std::size_t, const log::topic_partition&, const uuid&)> discard_directory_;
  opening_queue openings_;
  budget_waiter opening_slots_;
  budget_waiter creation_slots_;
  bool is_urgent_ = false;  // the priority that opening_slots_ waits with
  partition_allocations allocations_;
  std::optional<partition> placeholder_;
  std::deque<made_log> to_make_;
  std::set<log::topic_partition> gone_;                    // found at start, and put away since
  std::map<log::topic_partition, std::size_t> preferred_;  // directories of partitions that don't exist yet
  std::map<log::topic_partition, std::size_t> placed_;     // directories of logs that aren't made yet
  std::size_t to_check_ = 0;                               // logs that recover_found() still waits for
  bool recovery_failed_ = false;
  bool all_trusted_ = false;
  bool is_closed_ = false;
  task_scope opening_tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
