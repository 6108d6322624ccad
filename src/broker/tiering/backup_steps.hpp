// The backup of a partition in one leader epoch, and the steps that use the store. Each step makes one attempt.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/log/pinned_segment.hpp"
#include "jackdaw/tier/backup_state.hpp"
#include "store_jobs.hpp"

namespace jackdaw::broker {

class partition_store;
class partition;

// A segment that waits for its upload.
struct backup_pin {
  log::pinned_segment segment;
  tier::backup_extent plan;
  offset cleaned_to;  // if the segment has gaps
  std::uint32_t compactions = 0;
  time_point opened_at;
  std::optional<time_point> reached_high_watermark_at;
  budget_lease pin;
  budget_lease files;
};

struct led_backup {
  led_backup(shard_context& owner, partition_store& logs, const partition_key& led, leader_epoch current)
      : shard(owner), partitions(logs), key(led), epoch(current), state(current) {}

  // Null unless the leadership continues, and the log is ready and was not truncated since it was first seen.
  broker::partition* partition() const;
  tier::log_location location() const { return {shard.image->remote_roots(), key.topic_id, {}, key.partition}; }
  bool is_current(const broker::partition& p) const;
  // Pins the records up to the high watermark, as far as the limits allow. The rest is read when its turn comes.
  void request_upload(const broker::partition& p);
  // Closes the files of the segments that wait. They are read again when their turn comes, if the log still has them.
  void release_pins();
  // Tells the cleaner which tombstones and markers the copy still needs.
  void hold_removals() const;
  void report_problem(const std::string& message) const;
  bool has_upload_work() const;
  bool has_deletion_work() const { return state.due_deletion().has_value() && partition() != nullptr; }

  shard_context& shard;
  partition_store& partitions;
  partition_key key;
  leader_epoch epoch;
  std::string topic_name;
  std::atomic<bool> has_ended = false;  // workers read it

  // When the log was first seen in this epoch.
  std::optional<std::uint32_t> truncations;
  offset first_start{0};
  offset first_end{0};

  tier::backup_state state;
  std::vector<backup_pin> pins;
  bool is_behind = false;      // requested records are not pinned yet
  bool has_caught_up = false;  // in this epoch; until then, `stored_at` says nothing about the backlog
  remote_step upload, deletion;
  std::string upload_error;  // of the upload that is being retried

  time_point upload_at = time_point::min();  // unless a checkpoint comes first
  time_point deadline;                       // of the uploads in progress
  time_point verify_at = time_point::max();
  // The last times at which all committed records were requested, and were in the store.
  timestamp_ms requested_at = shard.now.wall;
  time_point stored_at = shard.now.steady;
  time_point uploaded_at = shard.now.steady;  // the last segment
};

// Opens the log, lists the backup or uploads one segment.
task<result<void>> advance_backup(led_backup* led);
task<result<void>> delete_replaced_backup(led_backup* led);

}  // namespace jackdaw::broker
