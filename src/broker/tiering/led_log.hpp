// The tiering state of a partition for one leader epoch, generation and root, and the steps that change its remote log.
// remote_leaders decides which steps run. Each makes one attempt, and stays safe if the leadership ends meanwhile.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/tier/retention.hpp"
#include "remote_commits.hpp"
#include "store_jobs.hpp"
#include "upload_slots.hpp"

namespace jackdaw::broker {

class partition_store;
class partition;

// A segment whose .log object is in the store.
struct copied_segment {
  tier::segment_index index;
  tier::replica_state state;
  bool may_have_index = false;
  std::optional<metadata::remote_range> to_commit{};  // once the index is stored
};

struct pending_upload {
  remote_step step;
  bool has_slot = false;
  std::unique_ptr<copied_segment> copied;
  std::string last_error;
};

struct led_log {
  led_log(shard_context& owner, partition_store& logs, remote_commits& controller)
      : shard(owner), partitions(logs), commits(controller) {}

  // Null unless the leadership continues and the log is open and ready.
  broker::partition* partition() const;
  // Valid until the next wait.
  const metadata::remote_log& remote() const;
  tier::local_view view_of(const broker::partition& p) const;
  tier::log_location location() const { return {shard.image->remote_roots(), key.topic_id, generation, key.partition}; }
  metadata::upload_id new_upload_id() const {
    return metadata::upload_id{static_cast<std::int64_t>(shard.random.next())};
  }
  task<commit_outcome> commit(metadata::remote_change change) const {
    return commits.commit({key.topic_id, key.partition, generation, epoch, change});
  }
  // Orphans may end above `from`. The sweep is delayed, so that it finds late writes and covers many uploads.
  void request_sweep(offset from);
  // Deletes the objects of a range that will never be committed, in the background. Failures are left to the sweep.
  void discard(const metadata::remote_range& range) const;

  shard_context& shard;
  partition_store& partitions;
  remote_commits& commits;
  task_scope* background = nullptr;
  partition_key key;
  std::string subject;  // for the server log
  metadata::remote_generation generation;
  leader_epoch epoch;
  std::size_t root_count = 0;
  std::atomic<bool> has_ended = false;  // workers read it
  timer_queue::handle timer;
  timestamp_ms began = shard.now.wall;

  remote_step opening, expiry, manifest_load, spill, recovery, deletion, sweep, tail_removal, search_mark, transfer;
  std::map<offset, pending_upload> uploads;                   // by the segment's end
  std::vector<std::pair<offset, time_point>> eligible_since;  // for the pending offsets below each of these
  std::string recovery_error;
  offset missing_until{0};  // recovery has found no segment between the tiered end and this offset
  tier::manifest_path manifests;
  time_point next_retention = time_point::min();
  time_point next_transfer = time_point::min();
  tier::segment_totals undeleted;  // expired in this leader epoch
  offset inherited_deleted_to{0};
  std::size_t roots_when_queued = 0;  // 0 unless this leader has queued a deletion since the last move
  offset marked_start{0};  // a retry of the commit must not store a start mark again, because the topic may be deleted
  time_point sweep_at = time_point::max();
  std::optional<offset> sweep_from;
  time_point late_writes_until{};  // a failed write can still create its object
};

using led_log_ptr = std::shared_ptr<led_log>;

// ---- upload_steps.cpp
// Stores the .log object of the offsets from `from` to the end of their segment.
task<result<void>> copy_segment(led_log* led, pending_upload* upload, offset from, upload_demand demand);
// Stores the index of a copied segment that starts at the tiered end, and commits it.
task<result<void>> commit_segment(led_log* led, pending_upload* upload);

// ---- upkeep_steps.cpp
task<result<void>> commit_expiry(led_log* led, metadata::advance_start change, const char* reason);
task<result<void>> load_oldest_manifest(led_log* led, metadata::remote_range manifest);
task<result<void>> spill_to_manifest(led_log* led);
// Commits the segments between the tiered end and the local log again, after a quorum recovery lost their commits.
task<result<void>> recommit_segments(led_log* led);
// Has an in-sync follower elected whose local log includes `gap_start`. Succeeds without a change if there is none.
task<result<void>> transfer_leadership(led_log* led, offset gap_start);
task<result<void>> commit_search_mark(led_log* led);
task<result<void>> remove_uploaded_tail(led_log* led);
task<result<void>> delete_expired_objects(led_log* led);
task<result<void>> sweep_orphans(led_log* led, offset local_start, offset high_watermark);

}  // namespace jackdaw::broker
