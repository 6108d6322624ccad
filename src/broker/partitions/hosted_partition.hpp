// A partition whose log is open here, and what this broker is to it:
//
//   leading    appends and answers, knows which requests wait for which high watermark
//   following  copies the leader's log; clients are sent to the leader
//   offline    holds the log; there is no leader, or this replica can't have a role yet
//
// The role follows the cluster's state (partition_roles), nothing else.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "ack_queue.hpp"
#include "context/partition_key.hpp"
#include "follower_position.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/log/outlook.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/replica/partition_follower.hpp"
#include "jackdaw/replica/partition_leader.hpp"
#include "log_lease.hpp"
#include "offset_trail.hpp"
#include "partition_activity.hpp"
#include "partition_jobs.hpp"
#include "pending_bytes.hpp"
#include "sequence_gaps.hpp"

namespace jackdaw::broker {

// A fetch, or a fetch session, that is told of new records in a partition: a replica's when the log's end moves, a
// client's when the high watermark does, or the last stable offset if it reads committed records. A fetch is told as
// long as it waits; a session until it heard of `wanted_bytes`, and anew when it has read to the end.
struct partition_watcher {
  fetch_key fetch;
  bool is_replica = false;
  bool read_committed = false;
  bool is_session = false;
  bool is_due = false;     // the session was told that it has to read the partition again
  std::uint32_t slot = 0;  // the partition's place in the session
  std::int64_t wanted_bytes = 0;
  bool is_remote = false;  // waits for tiered storage, not for new records
};

struct leading {
  replica::partition_leader core;
  ack_queue for_all{};   // appends with acks=all, until the high watermark reaches their end
  ack_queue for_sync{};  // other appends, until this broker holds them, synced where the topic asks for that
  sequence_gaps gaps{};
  timer_queue::handle isr_timer{};
  bool is_recovering = false;  // elected unclean: the controller waits for this leader's word that it serves (KIP-704)
};

struct following {
  broker_id leader;
  replica::partition_follower core;
  std::uint64_t number = 0;      // unique among the roles of this shard's partitions
  replica::follower_step out{};  // the last step that was begun
  timer_queue::handle pause{};
  bool waits_for_move = false;  // `held` has a callback for it
  shard_id fetch_host{0};
  std::optional<partition_fetch> fetch{};  // as last sent to `fetch_host`; its ID is 0 once a response has ended it
  bool has_appended = false;
  leader_epoch unlisted_epoch{};  // an epoch of replicated batches that the leader's history lacks
};

struct offline {};

// What single parts keep for each partition, closed to all others.

class flush_notes {
  friend class flush_rounds;
  friend struct hosted_partition;
  timer_queue::handle timer{};  // flush.ms
  bool is_wanted = false;       // as soon as a worker is free, and the log's last sync has ended
  bool is_syncing = false;
  bool is_repairing = false;
};

class file_notes {
  friend class file_budget;
  budget_lease slot;      // held if used since its files were last let go of: some may be open
  bool was_used = false;  // since the file budget last looked
};

class checkpoint_notes {
  friend class partition_progress;
  bool recovery_point_due = false;  // it moved since the last checkpoint
  bool high_watermark_due = false;
};

class comparison_notes {
  friend class replica_comparisons;
  offset compared_to{0};    // up to where the log was compared with the logs of the other replicas
  leader_epoch unclear_in;  // in which this broker logged that the replicas differ, and no majority decides
};

class append_notes {
  friend class partition_appends;
  std::optional<time_point> failure_logged;  // when the broker's log last had a line about a failed write
};

struct hosted_partition {
  hosted_partition(log::topic_partition tp, const uuid& id, std::size_t in_directory,
                   std::unique_ptr<log::partition_log> opened)
      : name(std::move(tp)), topic_id(id), directory(in_directory), log(std::move(opened)) {}

  log::topic_partition name;
  uuid topic_id;
  std::size_t directory = 0;    // index into the storage's data directories
  bool is_moving = false;       // the cluster's state is to say that the log may be in any directory
  bool is_balancing = false;    // automatic balancing is adding this replica
  bool is_placeholder = false;  // see partition_opener::placeholder()
  std::unique_ptr<log::partition_log> log;
  log_leases leases;
  topic_counters_ptr traffic;           // of the topic; set when the partition is added to the table
  std::unique_ptr<offset_trail> trail;  // of the high watermark; null until that is first needed

  std::variant<offline, following, leading> role;
  leader_epoch epoch;         // the leader epoch of the role
  offset committed_before;    // the high watermark as it was known when this broker didn't lead
  leader_epoch served_epoch;  // the latest whose leader is known to have no lost uploads left to recover

  leader_epoch applied_fork_epoch;   // of the failback that the log has been checked for since it was opened
  bool must_abort_mirrored = false;  // this leader has not yet aborted the source's open transactions
  offset source_start{0};  // how far the log start offset has followed a mirror's source since the last truncation

  pending_bytes unseen;               // above the high watermark
  pending_bytes unstable;             // between the last stable offset and the high watermark
  offset counted_stable = no_offset;  // the last stable offset when the high watermark last moved

  // Until that time, the leader's cleaner keeps the tombstones and markers from that offset on for the backup.
  offset backup_removal_limit{0};
  time_point backup_holds_until = time_point::min();
  offset missing_before{0};  // the log started here when it was opened, above its checkpointed log start offset

  log::flush_state unflushed;
  offset must_sync_to;         // an append below it is held by this broker only once it is synced
  bool is_damaged = false;     // the log lacks records, or takes none, and the controller doesn't know yet
  bool lacks_records = false;  // is_damaged is set because the log lacks records
  bool is_unwritable = false;  // its disk refuses writes: other replicas lead and are in sync instead, if there are any
  bool is_storing_removals = false;  // a worker is writing the log's removal checkpoint
  std::optional<offset> damaged_at;  // of a batch that isn't what was written: to be copied again from a sound replica
  offset odd_from = no_offset;       // where it is only another one than most replicas have: see log::truncation_job
  // Appends wait: the log is about to switch to another data directory, or an earlier batch is being checked.
  bool is_held = false;
  std::shared_ptr<const void> check;          // of the earlier batch
  std::vector<unique_function<void()>> held;  // also by a handover
  std::vector<partition_watcher> watchers;

  flush_notes flushing;
  file_notes files;
  checkpoint_notes checkpoints;
  comparison_notes comparison;
  append_notes appends;

  partition_key key() const noexcept { return {topic_id, name.partition}; }
  // A promotion takes effect with its leader epoch, which the role gets just after the log gets its config.
  bool is_mirror() const noexcept { return epoch < log->config().foreign.below_epoch; }
  bool is_promoted() const noexcept { return !is_mirror() && log->config().foreign != log::foreign_producers{}; }
  // -1 if the log is empty.
  leader_epoch last_record_epoch() const noexcept {
    const offset end = log->log_end_offset();
    return end > log->log_start_offset() ? log->epochs().epoch_at(end - 1).value_or(leader_epoch{}) : leader_epoch{};
  }
  // As OffsetForLeaderEpoch returns it. A mirror's epoch history lacks the leader's epoch, so the last entry stands for
  // all epochs up to that one.
  log::epoch_end end_of_epoch(leader_epoch requested) const noexcept {
    const auto latest = log->epochs().latest();
    if (!is_mirror() || requested.value() < 0 || requested > epoch || latest >= requested)
      return log->end_offset_for(requested);
    return {latest.value_or(requested), log->log_end_offset()};
  }
  bool is_repairing() const noexcept { return flushing.is_repairing; }
  offset_trail& trail_of_high_watermark() {
    if (trail) return *trail;
    offset_trail::point_list known;
    for (const auto& [end, at] : log::segment_times(*log)) known.push_back({end, at});
    trail = std::make_unique<offset_trail>(std::move(known));
    return *trail;
  }
  leading* as_leading() noexcept { return std::get_if<leading>(&role); }
  const leading* as_leading() const noexcept { return std::get_if<leading>(&role); }
  following* as_following() noexcept { return std::get_if<following>(&role); }
  bool is_following() const noexcept { return std::holds_alternative<following>(role); }
  void hold_for(std::shared_ptr<const void> first) {
    is_held = true;
    check = std::move(first);
  }
  // Gives the appends that waited, which the caller runs in their order.
  std::vector<unique_function<void()>> resume_appends() {
    is_held = false;
    check.reset();
    return std::exchange(held, {});
  }
  offset high_watermark() const noexcept {
    const auto* l = as_leading();
    return l != nullptr ? l->core.high_watermark() : committed_before;
  }
  offset last_stable_offset() const noexcept { return log->last_stable_offset(high_watermark()); }
  // After the log was opened, cut or repaired. The log counts no replayed transaction as replicated until it is told
  // the high watermark, which may not move again for long.
  void log_was_replayed() {
    const auto end = log->log_end_offset();
    committed_before = std::min(committed_before, end);
    log->high_watermark_moved(std::min(high_watermark(), end));
    unseen.clear();
    unstable.clear();
    counted_stable = last_stable_offset();
  }
};

}  // namespace jackdaw::broker
