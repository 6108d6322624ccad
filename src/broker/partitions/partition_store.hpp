// The partitions of one shard, and the components that work on them. It knows nothing of requests: jobs go in and come
// back filled, and messages for other shards and the controller leave through partition_events.
//
//   partition.hpp  owns a log; the table has the open ones
//   storage/       opening, flushes, retention, compaction, repairs, moves between data directories
//   replication/   roles, the high watermark, followers and their fetchers, handovers
//   requests/      Produce, Fetch and DeleteRecords
//
// Features attach through partition_extension.hpp, read_sources.hpp and record_validator.hpp.
#pragma once

#include <optional>

#include "context/shard_context.hpp"
#include "partition_changes.hpp"
#include "partition_events.hpp"
#include "partition_table.hpp"
#include "partitions/replication/follower_steps.hpp"
#include "partitions/replication/hung_syncs.hpp"
#include "partitions/replication/leader_handovers.hpp"
#include "partitions/replication/lost_replicas.hpp"
#include "partitions/replication/partition_progress.hpp"
#include "partitions/replication/partition_roles.hpp"
#include "partitions/replication/replica_comparisons.hpp"
#include "partitions/replication/replication_throttle.hpp"
#include "partitions/requests/partition_appends.hpp"
#include "partitions/requests/partition_jobs.hpp"
#include "partitions/requests/partition_reads.hpp"
#include "partitions/requests/record_deletions.hpp"
#include "partitions/storage/file_budget.hpp"
#include "partitions/storage/flush_rounds.hpp"
#include "partitions/storage/journal_rounds.hpp"
#include "partitions/storage/log_cleaner.hpp"
#include "partitions/storage/log_housekeeping.hpp"
#include "partitions/storage/log_mover.hpp"
#include "partitions/storage/log_repairer.hpp"
#include "partitions/storage/partition_opener.hpp"
#include "partitions/storage/unwritable_logs.hpp"
#include "topic_configs.hpp"

namespace jackdaw::broker {

// One shard's thread only.
class partition_store final : private partition_host {
 public:
  partition_store(shard_context& context, partition_events& events);

  // ---- features, which outlive the store's last event. Extensions are called in the order in which they attach.
  void attach(partition_extension& extension) { extensions.push_back(&extension); }
  void attach(record_validator& validator) { appends_.set_validator(validator); }
  read_sources& sources() noexcept { return sources_; }
  topic_configs& configs() noexcept { return configs_; }
  log_housekeeping& retention() noexcept { return housekeeping_; }
  // In no particular order; `f` neither opens nor closes partitions.
  template <class F>
  void for_each(F&& f) {
    table_.for_each(std::forward<F>(f));
  }
  // Starts to open or allocate the log, if this broker leads the partition.
  void open_if_led(const partition_key& key);
  result<void> restart_log(partition& p, offset start) { return roles_.restart_log(p, start); }
  // True if other replicas may have the records, so that this one must not lead.
  bool report_lost_records(partition& p) { return lost_.lost_records(p); }
  bool is_closed() const noexcept { return is_closed_; }

  // ---- requests
  void append(append_job_ptr job) { appends_.append(std::move(job)); }
  void read(read_job_ptr job) { reads_.read(std::move(job)); }
  leader_handovers& handovers() noexcept { return handovers_; }
  partition_reads& reads() noexcept { return reads_; }
  read_cursors& cursors() noexcept { return progress_.cursors(); }
  ack_times& acks() noexcept { return progress_.acks(); }
  // Since the start, how many partitions fetches have looked at.
  std::uint64_t looked_at() const noexcept { return reads_.looked_at(); }
  // partition_opener says when `then` is called. Neither allocates a partition: `then` may get a placeholder.
  void with_open(const partition_key& key, opened_function then);
  void with_held(const partition_key& key, opened_function then) { opener_.with_held(key, std::move(then)); }
  // Null unless the partition's log is open, whether this broker leads it or not.
  partition* find_open(const partition_key& key) const noexcept { return table_.find(key); }
  std::size_t open_count() const noexcept { return table_.size(); }
  // The same, or the placeholder of an unallocated partition, which is valid until the next call.
  partition* find_readable(const partition_key& key) {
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
  void delete_records(partition& p, offset before, duration at_most, deletion_function done,
                      const events::origin& from = {}) {
    deletions_.begin(p, before, at_most, std::move(done), from);
  }
  void flush(partition& p) { flushes_.want(p); }
  // After a writeback error in a data directory. The sync of the affected log fails, which starts its recovery.
  void flush_all(std::size_t directory) { flushes_.want_all(directory); }
  // Flushes the leading partition `p`. See partition_progress::await_flush().
  void await_flush(partition& p, append_job_ptr job) {
    progress_.await_flush(p, std::move(job));
    flushes_.want(p);
  }
  partition_roles& roles() noexcept { return roles_; }
  log_repairer& repairer() noexcept { return repairer_; }
  // Moves a partition to another data directory. prefer_directory(): a partition that doesn't exist yet is to be made
  // there.
  // kafka_storage_error: the log is an older copy, which stays where it is until the newest one is back.
  protocol::error_code move(partition& p, std::size_t directory, std::string resumed = {});
  void prefer_directory(const log::topic_partition& name, std::size_t directory) {
    opener_.prefer_directory(name, directory);
  }
  std::optional<log_mover::progress> find_move(const partition& p) const { return mover_.find(p); }

  // ---- the cluster
  // The image has moved on: makes new partitions' directories, drops deleted ones, passes on roles and settings.
  void apply(const metadata::delta& change) {
    changes_.apply(change);
    deletions_.look_at_all();
    appends_.fenced().apply(change);
  }
  bool has_other_in_sync(const metadata::partition_state& state) const { return lost_.is_anybody_else_in_sync(state); }
  // Requests wait for unallocated partitions, whose changes don't otherwise wake a shard.
  bool awaits_metadata() { return !opener_.allocations().is_empty() || table_.has_unopened_cursors(); }
  // As partition_changes has it.
  void topics_left(const std::vector<uuid>& topics) { changes_.topics_left(topics); }
  void set_transaction_lookup(fenced_transactions::lookup_functions f) { appends_.fenced().set_lookup(std::move(f)); }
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
  void use_files(partition& p) override { files_.use(p); }
  void on_append(partition& p, std::int32_t records, std::size_t bytes, log::flush_decision flush) override;
  void on_offsets_changed(partition& p) override;
  void on_write_error(partition& p, errc code) override { progress_.write_failed(p.key(), p.directory(), code); }
  void on_corrupt(partition& p, offset at) override { repairer_.report(p, at); }
  void make_durable(partition& p) override;
  void on_stored(partition& p) override;
  void resume_later(const partition_key& key) override;
  bool is_handing_over(const partition& p) const override { return handovers_.holds(p); }

  void resume_waiting(const partition_key& key);
  task<> end_work();
  task<> close_logs();
  void closing_failed(const std::string& what, const error& why);

  partition_events& events_;
  read_sources sources_;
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
  journal_rounds journal_;
  partition_opener opener_;
  log_housekeeping housekeeping_;
  log_mover mover_;
  log_cleaner cleaner_;
  log_repairer repairer_;
  partition_changes changes_;
  leader_handovers handovers_;
  hung_syncs hung_syncs_{shard, table_, roles_, handovers_};
  partition_appends appends_;
  record_deletions deletions_;
  partition_reads reads_;
  replica_comparisons comparisons_;
  bool all_opened_ = false;  // housekeeping has had every log with records opened
  bool is_closed_ = false;
};

}  // namespace jackdaw::broker
