// Schedules the backups (tier/backup.hpp) of the partitions that this shard leads.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/base/config.hpp"
#include "jackdaw/base/store_problems.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/tier/checkpoint.hpp"

namespace jackdaw::broker {

class partition_store;
class remote_commits;
class partition;
struct led_backup;

// Whether these settings select a backup for a topic that is not tiered.
bool selects_backup(std::string_view topic, const config_layers& layers);
// False for tiered and internal topics, and below level 4. Looks up settings, so call it once per topic. Brokers can
// disagree, because a default can be static.
bool is_backed_up(const metadata::image& image, const broker_config& config, const metadata::topic& topic);

class backup_leaders {
 public:
  backup_leaders(shard_context& shard, partition_store& partitions, remote_commits& commits)
      : shard_(shard), partitions_(partitions), commits_(commits) {}

  void apply(const metadata::delta& change);
  void stop();

  // Call it in the same event in which the log's part of `sample` was read (topic, partition, epoch, start, end). Sets
  // `is_backup`, `has_objective`, `stored_from`, `stored_to` and `cleaned_to`, and starts the upload of [start, end).
  // The stored range is empty if it is not known yet. Returns false, and changes nothing, unless this shard leads and
  // backs up the partition. `restorable` is the newest complete checkpoint, or negative.
  bool sample(tier::log_sample& sample, tier::checkpoint_id id, tier::checkpoint_id restorable);

  // Starts an upload without waiting for a checkpoint, if the backup ends below `end`.
  void upload_until(const partition_key& key, offset end);

  // The log directory is low on space, and pinned segments may have been deleted.
  void release_pins(std::size_t directory);

  // An upper bound for the age of the oldest committed record that is not backed up.
  duration lag() const;
  void add_failing_uploads(store_problems& out) const;
  void add_delayed_uploads(delayed_uploads& out) const;

 private:
  using led_backup_ptr = std::shared_ptr<led_backup>;

  void update_topic(const metadata::topic* topic);
  void update_partition(const partition_key& key, bool is_selected);
  led_backup_ptr make_backup(const partition_key& key, leader_epoch epoch);

  void check_within(duration delay);
  void check_all();
  partition* observe(led_backup_ptr& led);
  void start_steps(const led_backup_ptr& led);
  void check_restored_tail(const partition_key& key, offset end);
  task<> remove_restored_tail(partition_key key);

  shard_context& shard_;
  partition_store& partitions_;
  remote_commits& commits_;
  std::map<partition_key, led_backup_ptr> led_;
  std::set<partition_key> removing_tails_;
  timer_queue::handle timer_;
  bool has_started_ = false;
  bool is_stopped_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
