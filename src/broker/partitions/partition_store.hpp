// The partitions that one shard hosts, put together. Knows nothing of requests; jobs go in and come back filled. What
// other shards and the controller are told goes out by partition_events.
//
//   partition_table    the open ones, by key                  hosted_partition: a log and a role
//   file_budget        which of their logs have files open
//   topic_configs      settings of topics, made once for all partitions
//   replication_throttle  which replicas wait for Kafka's replication quotas, and how long
//   partition_roles    leading, following, offline            by the cluster's state (partition_changes)
//   lost_replicas      in failed directories, or damaged: other brokers lead
//   unwritable_logs    whose disk refuses writes; when it takes them again
//   partition_opener   how a log comes to be open             by need, in the background, or new
//   partition_allocations  the first appends to unallocated partitions, which wait for the controller
//   partition_appends  Produce                                validates, appends, asks for syncs
//   leader_handovers   hold appends before a planned move
//   mirror_appends     what cluster links append              and the aborts after a failover
//   fenced_transactions  completes them after a quorum recovery or a restore
//   flush_rounds       syncs, several of a disk beside each other; repairs
//   partition_progress high watermarks that rise: appends are acknowledged, fetches told, checkpoints
//   partition_reads    Fetch
//   record_deletions   DeleteRecords
//   follower_steps     what followed partitions do, one step after the other
//   replica_fetcher    asks the leaders for records; follower_session: what each leader is told
//   replica_comparisons  whether the replicas in sync have the same records
//   log_mover          moves between data directories
//   log_housekeeping   rolling, retention, removal of files
//   log_cleaner        compaction
#pragma once

#include <optional>

#include "context/shard_context.hpp"
#include "file_budget.hpp"
#include "flush_rounds.hpp"
#include "follower_steps.hpp"
#include "log_cleaner.hpp"
#include "log_housekeeping.hpp"
#include "log_mover.hpp"
#include "lost_replicas.hpp"
#include "mirror_appends.hpp"
#include "partition_appends.hpp"
#include "partition_changes.hpp"
#include "partition_events.hpp"
#include "partition_jobs.hpp"
#include "partition_opener.hpp"
#include "partition_progress.hpp"
#include "partition_reads.hpp"
#include "partition_roles.hpp"
#include "partition_table.hpp"
#include "record_deletions.hpp"
#include "replica_comparisons.hpp"
#include "replication_throttle.hpp"
#include "topic_configs.hpp"
#include "unwritable_logs.hpp"

namespace jackdaw::broker {

// One shard's thread only.
class partition_store {
 public:
  partition_store(shard_context& shard, partition_events& events);

  // ---- requests
  void append(append_job_ptr job) { appends_.append(std::move(job)); }
  void read(read_job_ptr job) { reads_.read(std::move(job)); }
  leader_handovers& handovers() noexcept { return appends_.handovers(); }
  partition_reads& reads() noexcept { return reads_; }
  mirror_appends& mirrors() noexcept { return mirrors_; }
  void wake_remote_watchers(const partition_key& key) { progress_.wake_remote_watchers(key); }
  void unwatch(fetch_key key) { progress_.unwatch(key); }
  void unwatch(fetch_key session, const partition_key& key) { progress_.unwatch(session, key); }
  // Since the start, how many partitions fetches have looked at.
  std::uint64_t looked_at() const noexcept { return reads_.looked_at(); }
  // partition_opener says when `then` is called. Neither allocates a partition: `then` may get a placeholder.
  void with_open(const partition_key& key, opened_function then);
  void with_held(const partition_key& key, opened_function then) { opener_.with_held(key, std::move(then)); }
  // Null unless the partition's log is open, whether this broker leads it or not.
  hosted_partition* find_open(const partition_key& key) const noexcept { return table_.find(key); }
  std::size_t open_count() const noexcept { return table_.size(); }
  // The same, or the placeholder of an unallocated partition, which is valid until the next call.
  hosted_partition* find_readable(const partition_key& key) {
    auto* p = table_.find(key);
    return p != nullptr ? p : opener_.placeholder(key);
  }
  bool leads(const partition_key& key, leader_epoch epoch) const { return opener_.leads(key, epoch); }
  const partition_activity& activity() const noexcept { return table_.activity(); }
  // Fetches of this shard's followers to the leader that they ask least; nothing if they ask none.
  std::optional<double> least_fetches_per_second(time_point now) { return steps_.least_requests_per_second(now); }
  replica_fetchers& fetchers() noexcept { return steps_.fetchers(); }
  // So many bytes of a topic were sent to a client.
  void count_sent(const uuid& topic, std::uint64_t bytes, std::int64_t records);
  tiering_activity& tiering_counters() { return table_.activity().tiering(); }
  traffic_counts take_traffic_sample() noexcept { return table_.activity().topics.take_sample(); }
  std::int32_t min_insync_replicas(const metadata::topic& topic) {
    return configs_.of_leaders(topic).min_insync_replicas;
  }
  // Whether the partition's directory was there at start, and where; nothing if it wasn't, or has gone since.
  std::optional<std::size_t> found_in(const log::topic_partition& name) const { return opener_.found_in(name); }
  // record_deletions says when `done` is called.
  void delete_records(hosted_partition& p, offset before, duration at_most, deletion_function done,
                      const events::origin& from = {}) {
    deletions_.begin(p, before, at_most, std::move(done), from);
  }
  void flush(hosted_partition& p) { flushes_.want(p); }
  void report_corrupt(hosted_partition& p, offset at) { roles_.found_damage(p, at); }
  // Moves a partition to another data directory. prefer_directory(): a partition that doesn't exist yet is to be made
  // there.
  // kafka_storage_error: the log is an older copy, which stays where it is until the newest one is back.
  protocol::error_code move(hosted_partition& p, std::size_t directory, std::string resumed = {});
  void prefer_directory(const log::topic_partition& name, std::size_t directory) {
    opener_.prefer_directory(name, directory);
  }
  std::optional<log_mover::progress> find_move(const hosted_partition& p) const { return mover_.find(p); }

  // ---- the cluster
  // The image has moved on: makes new partitions' directories, drops deleted ones, passes on roles and settings.
  void apply(const metadata::delta& change) {
    changes_.apply(change);
    housekeeping_.apply(change);
    deletions_.look_at_all();
    appends_.apply(change);
  }
  bool has_other_in_sync(const metadata::partition_state& state) const { return lost_.is_anybody_else_in_sync(state); }
  // Requests wait for unallocated partitions, whose changes don't otherwise wake a shard.
  bool awaits_metadata() { return !opener_.allocations().is_empty() || table_.has_unopened_watchers(); }
  // As partition_changes has it.
  void topics_left(const std::vector<uuid>& topics) { changes_.topics_left(topics); }
  void set_schema_sources(std::unique_ptr<schema_sources> sources) { appends_.set_schema_sources(std::move(sources)); }
  void set_transaction_lookup(fenced_transactions::lookup_functions f) { appends_.fenced().set_lookup(std::move(f)); }
  void set_start_committer(start_committer commit) { deletions_.set_start_committer(std::move(commit)); }
  void set_remote_committer(remote_committer commit) { steps_.needs().commit_remote = std::move(commit); }
  void set_isr_proposer(isr_proposer proposer) { roles_.set_isr_proposer(std::move(proposer)); }
  // The directory's replicas are lost until the next start; the storage says that it has failed.
  void directory_failed(std::size_t directory) { changes_.directory_failed(directory); }
  // The controller refused the ISR that was proposed in this epoch under this number.
  void isr_refused(const partition_key& key, leader_epoch epoch, std::uint64_t number);

  // ---- time
  // Flushes what was appended since the last call, in groups, and tells the fetches that wait for data.
  void end_of_batch();
  periodic_needs needs() const noexcept {
    return {.open_logs = table_.size() != 0,
            .retention = table_.size() != 0 || !all_opened_,
            .recovery_points = progress_.has_due_recovery_points(),
            .high_watermarks = progress_.has_due_high_watermarks()};
  }
  // Retention and rolling: what time alone brings about.
  void housekeeping();
  void check_tiered_logs() { housekeeping_.check_tiered(mover_); }
  std::vector<evictable_segment> evictable(std::size_t directory) { return housekeeping_.evictable(mover_, directory); }
  task<std::uint64_t> evict(std::size_t directory, std::shared_ptr<const eviction_plan> plan) {
    return housekeeping_.evict(&mover_, directory, std::move(plan));
  }
  // Compacts one log, if one is due: see log_cleaner.
  task<bool> clean_one() { return cleaner_.clean_one(); }
  const log_cleaner& cleaner() const noexcept { return cleaner_; }
  // Compares a piece of one partition with that of its other replicas.
  void compare_one() { comparisons_.next(); }
  // Forgets idempotent producers that were silent for long.
  void expire_producers();
  // Tells the recovery points, and the high watermarks, that moved since the last call.
  void checkpoint() { progress_.checkpoint_recovery_points(); }
  void checkpoint_high_watermarks() { progress_.checkpoint_high_watermarks(); }

  // ---- start and end
  // Goes on with moves that the end of the last run interrupted; checks, in the background, the logs that were not
  // closed cleanly.
  void resume_moves();
  void recover_found() {
    opener_.recover_found();
    opener_.open_followed();
  }
  // Waits for the openings under way and the leases that are out, then closes all logs; `done` follows.
  void close(unique_function<void()> done);

 private:
  follower_needs needs_of_followers();
  task<> end_work();
  task<> close_logs();
  void closing_failed(const std::string& what, const error& why);

  shard_context& shard_;
  partition_events& events_;
  partition_table table_;
  file_budget files_;
  topic_configs configs_;
  replication_throttle throttle_;
  partition_progress progress_;
  follower_steps steps_;
  lost_replicas lost_;
  partition_roles roles_;
  unwritable_logs unwritable_;
  flush_rounds flushes_;
  partition_opener opener_;
  log_housekeeping housekeeping_;
  log_mover mover_;
  log_cleaner cleaner_;
  partition_changes changes_;
  mirror_appends mirrors_;
  partition_appends appends_;
  record_deletions deletions_;
  partition_reads reads_;
  replica_comparisons comparisons_;
  bool all_opened_ = false;  // housekeeping has had every log with records opened
};

}  // namespace jackdaw::broker
