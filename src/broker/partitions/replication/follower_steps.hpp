// The steps of a shard's followed partitions. Each partition does what its core says (replica::partition_follower), one
// step after the other, with the log, the disk and the leader.
//
//   fetch    by replica_fetcher. The fetch offset tells the leader which records this broker holds: if the topic wants
//            them on the disk first, the fetch waits for the sync
//   append   at once, from the answer's own bytes
//   cut      partition::truncate()
//   restart  a cut of everything, after the remote source has read the state for a remote segment boundary
//   pause    a timer
//
// Nothing of an earlier role counts for the next one: a cut has the number of its role, and a response has
// the ID of its fetch.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "context/shard_context.hpp"
#include "follower_removals.hpp"
#include "partition_progress.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/read_sources.hpp"
#include "replica_fetchers.hpp"
#include "replication_throttle.hpp"

namespace jackdaw::broker {

// Appends batches that another log already has, and logs a failure. Only if the partition may start to replicate.
bool append_replicated(const shard_context& shard, partition& p, mutable_bytes records, log::append_origin origin,
                       std::optional<timestamp_ms> source_arrival = std::nullopt);

class follower_steps {
 public:
  follower_steps(shard_context& shard, partition_events& events, partition_table& table, partition_progress& progress,
                 replication_throttle& throttle, const read_sources& sources);

  // The partition begins to follow `leader`. Its log isn't being cut.
  void begin(partition& p, broker_id leader);
  // The partition ceases to follow.
  void end(partition& p);
  // Takes the next step in a later turn. A fetch then reports the current log start offset.
  void resume_later(partition& p);
  // Acknowledges the records up to partition::stored_end().
  void stored(partition& p);
  void end_of_batch() { fetchers_.end_of_batch(); }
  replica_fetchers& fetchers() noexcept { return fetchers_; }
  std::optional<double> least_requests_per_second(time_point now) { return fetchers_.least_requests_per_second(now); }

  void close();

 private:
  using row = protocol::fetch_response::partition_data;

  static replica::follower_log log_of(const partition& p);
  bool must_wait(partition& p);
  bool must_load_tail(partition& p);
  void resume_steps(partition& p);
  fetch_quotas quotas_of(const partition& p, const following& f, bool is_new_fetch);
  bool is_in_sync(const partition& p) const;
  bool is_catching_up(const partition& p, const following& f) const;
  void charge_disk(partition& p, following& f, std::size_t bytes);
  bool must_wait_for_disk(partition& p, following& f);
  void fetch(partition& p, following& f);
  void stop_fetching(const partition& p, following& f);
  void follow_moved_fetchers();
  void on_fetched(const fetched_partition& fetched);
  replica::fetch_result to_result(const partition& p, const row& answer) const;
  bool skips_uploaded(const partition& p, offset leader_start) const;
  void step(partition& p, following& f);
  void append(partition& p, following& f, mutable_bytes records, std::optional<timestamp_ms> arrival);
  void resume_at(partition& p, following& f, time_point until);
  following* role_numbered(const partition_key& key, std::uint64_t number) const;
  task<> wait_for_intact_leader(partition_key key, std::uint64_t role, offset from);
  task<> truncate(partition_key key, std::uint64_t role, replica::follower_step step);
  void on_truncated(partition& p, following& f, const result<void>& outcome);
  void note_progress(partition& p, following& f);

  shard_context& shard_;
  partition_table& table_;
  partition_progress& progress_;
  replication_throttle& throttle_;
  const read_sources& sources_;
  follower_removals removals_{shard_, progress_};
  replica_fetchers fetchers_;
  std::uint64_t last_role_ = 0;
  std::uint64_t last_fetch_id_ = 0;
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
