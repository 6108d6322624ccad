// Schedules uploads, retention and deletion for the tiered partitions that this shard leads.
//
// A partition is checked once per remote.log.manager.task.interval.ms, when its remote log or settings change, and when
// one of its steps ends. A check compares the local log with the image, does no I/O, and starts the steps that are due.
#pragma once

#include <map>

#include "jackdaw/metadata/image_builder.hpp"
#include "led_log.hpp"

namespace jackdaw::broker {

class remote_leaders {
 public:
  remote_leaders(shard_context& shard, partition_store& partitions, remote_commits& commits)
      : shard_(shard), partitions_(partitions), commits_(commits) {}

  void apply(const metadata::delta& change);
  void stop();
  // Checks the partition after the current event, if it is tiered and led here.
  void check_soon(const partition_key& key);
  // For DeleteRecords: see start_committer.
  task<result<void>> commit_start(partition_key key, offset start);

  const led_log* find(const partition_key& key) const;
  // Whether the cluster owns its root, and the marker is not known to be missing.
  bool may_use_store() const;

 private:
  void count_expired(const metadata::delta& change);
  void update_topic(const metadata::topic* topic);
  void update_partition(const partition_key& key);

  void check_by(led_log& led, time_point when);
  void check_within(led_log& led, duration period);
  void check(const led_log_ptr& led);
  void check_transfer(const led_log_ptr& led, offset gap_start);
  void check_waiting_leader(const led_log_ptr& led);
  void check_upkeep(const led_log_ptr& led, const tier::local_view& local, const tier::expiry_plan& expiry);
  void check_uploads(const led_log_ptr& led, std::span<const log::local_segment> eligible, offset position);
  void watch_recovery_point(led_log& led, std::span<const log::local_segment> waiting, const log::log_config& config);

  bool is_due(led_log& led, const remote_step& step);
  void start(const led_log_ptr& led, remote_step& step, const char* operation, task<result<void>> attempt,
             std::string* last_error = nullptr);
  task<result<void>> open_log(led_log* led);

  shard_context& shard_;
  partition_store& partitions_;
  remote_commits& commits_;
  std::map<partition_key, led_log_ptr> led_;
  bool has_started_ = false;
  bool is_stopped_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
