// A partition whose log is open on this shard. It owns the log: other components read it through log(), and change it
// only through this class, which then does whatever the change requires, such as a flush or a checkpoint.
//
// Invariants, between any two calls:
//   - log start offset <= high watermark <= log end offset, except during a truncation or a recovery.
//   - The leader epoch never decreases, and the role changes only as replica/lifecycle.hpp allows.
//   - No operation but a read starts while one of its blockers runs. Operations of one kind start in the order of their
//   arrival.
//   - A waiting operation that could start is resumed in the shard's next turn.
//
// Threads: the owner shard's only. Any call that waits, and any callback, can close the partition, so code that
// continues afterward holds a log_lease or looks the partition up again.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/log/journal.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/log/verified_read.hpp"
#include "jackdaw/replica/health.hpp"
#include "log_lease.hpp"
#include "log_truncation.hpp"
#include "offset_trail.hpp"
#include "partition_activity.hpp"
#include "partition_extension.hpp"
#include "partition_notes.hpp"
#include "partition_role_state.hpp"
#include "sync_progress.hpp"

namespace jackdaw::broker {

using replica::health_event;
using replica::missing_range;

// What a partition needs from the other components of its shard.
class partition_host {
 public:
  explicit partition_host(shard_context& context) : shard(context) {}

  virtual void use_files(partition& p) = 0;
  virtual void on_append(partition& p, std::int32_t records, std::size_t bytes, log::flush_decision flush) = 0;
  // The log start offset or the recovery point changed, so the checkpoints are outdated.
  virtual void on_offsets_changed(partition& p) = 0;
  virtual void on_write_error(partition& p, errc code) = 0;
  virtual void on_corrupt(partition& p, offset at) = 0;
  // Starts the flush or the recovery that the log needs.
  virtual void make_durable(partition& p) = 0;
  virtual void on_stored(partition& p) = 0;
  // Has partition::take_waiting() called in a later turn.
  virtual void resume_later(const partition_key& key) = 0;
  virtual bool is_handing_over(const partition& p) const = 0;

  shard_context& shard;
  std::vector<partition_extension*> extensions;
  // Of all logs of the shard, closed and replaced ones included.
  const std::shared_ptr<writer_count> writers = std::make_shared<writer_count>();
  log::append_scratch scratch;

 protected:
  ~partition_host() = default;
};

enum class start_reason : std::uint8_t {
  deletion,    // DeleteRecords on this replica or on its leader, or a restore
  source,      // a mirror follows its source cluster
  remote_log,  // the only reason that can lower the offset, though not below the source's
};

// An extension's state for one partition. It lives as long as the log is open.
class partition_attachment {
 public:
  virtual ~partition_attachment() = default;

 private:
  friend class partition;
  const void* type_ = nullptr;
  std::unique_ptr<partition_attachment> next_;
};

class partition {
 public:
  struct opened_log {
    log::topic_partition name;
    uuid topic_id;
    std::size_t directory = 0;  // index into the storage's data directories
    std::unique_ptr<log::partition_log> log;
    offset high_watermark{0};      // from the checkpoint
    topic_counters_ptr traffic{};  // of the topic
    bool is_placeholder = false;   // see partition_opener::placeholder()
  };
  partition(partition_host& host, opened_log opened);
  partition(const partition&) = delete;
  partition& operator=(const partition&) = delete;
  ~partition();

  // ---- identity
  const log::topic_partition& name() const noexcept { return name_; }
  const uuid& topic_id() const noexcept { return topic_id_; }
  partition_key key() const noexcept { return {topic_id_, name_.partition}; }
  std::size_t directory() const noexcept { return directory_; }
  bool is_placeholder() const noexcept { return is_placeholder_; }

  // ---- reading
  const log::partition_log& log() const noexcept { return *log_; }
  // As log::read_verified and partition_log::read_checked. Both may open files.
  result<log::read_outcome> read(offset from, std::uint32_t max_bytes, offset upper_bound, bool min_one_batch);
  result<log::read_outcome> read_checked(offset from, std::uint32_t max_bytes, offset upper_bound, bool min_one_batch);
  log::read_cache read_cache() noexcept { return log::read_cache(*log_); }
  offset high_watermark() const noexcept {
    const auto* l = as_leading();
    return l != nullptr ? l->core.high_watermark() : high_watermark_;
  }
  offset last_stable_offset() const noexcept { return log_->last_stable_offset(high_watermark()); }
  offset_trail& trail_of_high_watermark();
  // The highest log start offset for start_reason::source since the last truncation.
  offset source_start() const noexcept { return source_start_; }
  // Whether the log has another cluster's leader epochs. A promotion takes effect with its own epoch, which the role
  // gets just after the log gets its config.
  bool is_mirror() const noexcept { return epoch_ < log_->config().foreign.below_epoch; }
  // -1 if the log is empty.
  leader_epoch last_record_epoch() const noexcept;
  // Whether the log has a later epoch: then it is corrupt, or newer than the metadata that has `epoch`.
  bool has_epoch_above(leader_epoch epoch) const noexcept { return log_->epochs().latest() > epoch; }
  // As OffsetForLeaderEpoch returns it.
  log::epoch_end end_of_epoch(leader_epoch requested) const noexcept;
  deletion_limits limits() const;

  // ---- health
  const replica::health& health() const noexcept { return health_; }
  // The first known range that ends after `from`, and must not be read.
  std::optional<missing_range> first_missing(offset from) const noexcept;
  // The batch at that offset is corrupt or unreadable. The repair starts in a later turn, and reports the range.
  void report_corrupt(offset at) { host_.on_corrupt(*this, at); }
  void report(health_event event) noexcept { health_.apply(event); }
  void report_missing(const missing_range& range) { health_.missing().add(range); }
  void resolve_missing(missing_range::cause why) { health_.missing().resolve(why); }

  // ---- roles, which only partition_roles and follower_steps change
  replica::role role() const noexcept { return static_cast<replica::role>(role_.index()); }
  leader_epoch epoch() const noexcept { return epoch_; }
  leading* as_leading() noexcept { return std::get_if<leading>(&role_); }
  const leading* as_leading() const noexcept { return std::get_if<leading>(&role_); }
  following* as_following() noexcept { return std::get_if<following>(&role_); }
  const following* as_following() const noexcept { return std::get_if<following>(&role_); }
  bool is_following() const noexcept { return as_following() != nullptr; }
  broker_id leader_or(broker_id self) const noexcept { return is_following() ? as_following()->leader : self; }
  const preparing* as_preparing() const noexcept { return std::get_if<preparing>(&role_); }
  // Null unless the role is `preparing`.
  partition_extension* preparer() const noexcept { return as_preparing() != nullptr ? as_preparing()->by : nullptr; }
  // The high watermark with which the role would start.
  offset initial_high_watermark(replica::role role) const;
  void set_epoch(leader_epoch epoch);
  void start_preparing(preparing state) { set_role(state); }
  void start_following(broker_id leader, std::uint64_t number);
  // Starts the epoch at the log end offset. Appends that wait since this leader's previous epoch continue to wait.
  void start_leading(replica::partition_leader core);
  // Makes the partition offline. The caller fails the requests that wait in the returned state.
  role_state end_role();

  // ---- operations
  // The leases and conditions of the log. may_start() also considers a handover.
  replica::operation_set active_operations() const noexcept;
  bool may_start(operation next) const;
  // Also true while an earlier operation of this kind waits.
  bool must_wait(operation next) const { return !may_start(next) || is_waiting(next); }
  bool is_waiting(operation kind) const noexcept;
  // Calls `then` in a later turn, when the operation may start, or with null when the partition is closed.
  using continuation = unique_function<void(partition*)>;
  enum class queue_position : std::uint8_t { last, first };
  void wait(operation next, continuation then, queue_position position = queue_position::last);
  // Waits for the conflicting operations. The lease is empty if the partition was closed meanwhile.
  task<log_lease> reserve(operation next);
  // Call it when a blocker has ended that holds no lease.
  void wake();
  struct waiting_operation {
    operation kind;
    continuation then;
  };
  std::vector<waiting_operation> take_waiting() noexcept;
  // Ends the waits in log_lease::pause().
  void end_pauses();

  // ---- writing
  // `source_arrival` is for copied batches: see append_options::arrival.
  log::append_options options_for(log::append_origin origin,
                                  std::optional<timestamp_ms> source_arrival = std::nullopt) const noexcept;
  // The log is unchanged after an error. `checked`, if not null, is the finished check of `records`.
  log::append_outcome append(mutable_bytes records, const log::append_options& options,
                             const log::batch_check* checked = nullptr);
  // Applies the high watermark that the role's core has reached. False if a follower's has not changed.
  bool advance_high_watermark();
  // Does nothing if the offset is already at least `start`, unless the reason can lower it.
  result<void> set_log_start(offset start, start_reason reason);
  // Lets the extensions move the log start offset. True if one of them controls it.
  bool update_log_start();
  // Truncates on a worker, under the lease from reserve(operation::truncation). errc::closed if that was recalled.
  static task<result<void>> truncate(log_lease lease, log_truncation wanted);
  // Empties the log on this thread. Only if may_start(operation::truncation).
  result<void> restart_at(offset start);

  // For work that leaves the log end offset as it is: retention, compaction, configuration and file handles.
  // `change(log)` must not keep the reference.
  template <class F>
  decltype(auto) maintain(F&& change) {
    const maintenance after(*this);
    return std::forward<F>(change)(*log_);
  }

  // ---- durability (flush_rounds, journal_rounds)
  const sync_progress& syncs() const noexcept { return syncs_; }
  offset stored_end() const noexcept { return syncs_.stored_end; }
  // Call it after a flush, a journal write, a recovery or a move. It can complete requests.
  void announce_stored() { host_.on_stored(*this); }
  // The topic's flush settings require a sync before the last records count as stored.
  bool awaits_sync() const noexcept { return syncs_.awaits_sync(); }
  timestamp_ms flush_due() const noexcept { return log::flush_due(log_->config(), syncs_.unflushed); }
  log::flush_job begin_flush();
  void end_flush(const log::flush_job& job, const result<void>& outcome);
  bool end_journal_write(const log::journal_range& range);
  result<log::repair_job> begin_recovery() { return log_->prepare_repair(); }
  // Can lower the log end offset. True if the log accepts writes again.
  bool end_recovery(const log::repair_job& job, const result<log::repair_job::outcome>& outcome);

  // ---- the end of a log. Both recall the leases, and return those that may still write.
  // `copy` has the same records, and is synced.
  awaited_leases replace_log(std::unique_ptr<log::partition_log> copy, std::size_t directory);
  awaited_leases recall_leases();
  // Only take_waiting() and the destructor may follow.
  std::unique_ptr<log::partition_log> take_log() noexcept { return std::move(log_); }

  // ---- state of other components
  partition_readers& readers() noexcept { return readers_; }
  const partition_readers& readers() const noexcept { return readers_; }
  partition_notes& notes() noexcept { return notes_; }
  const partition_notes& notes() const noexcept { return notes_; }
  // Not of a placeholder.
  metered_topic& traffic() const noexcept { return *traffic_; }
  // Null until attachment<T>() has created it.
  template <class T>
  const T* find_attachment() const noexcept {
    return static_cast<const T*>(find_attachment(&attachment_type<T>));
  }
  template <class T>
  T& attachment() {
    auto* found = find_attachment(&attachment_type<T>);
    return static_cast<T&>(found != nullptr ? *found : attach(&attachment_type<T>, std::make_unique<T>()));
  }

  // Checks the invariants; for tests.
  void check() const;

 private:
  friend class log_lease;

  class maintenance {
   public:
    explicit maintenance(partition& p)
        : p_(p),
          start_(p.log().log_start_offset()),
          end_(p.log().log_end_offset()),
          needed_repair_(p.log().needs_repair()) {}
    maintenance(const maintenance&) = delete;
    maintenance& operator=(const maintenance&) = delete;
    ~maintenance();

   private:
    partition& p_;
    offset start_;
    offset end_;
    bool needed_repair_;
  };

  template <class T>
  static inline char attachment_type = 0;  // its address identifies T
  partition_attachment* find_attachment(const void* type) const noexcept;
  partition_attachment& attach(const void* type, std::unique_ptr<partition_attachment> state);

  const std::shared_ptr<leased_log>& shared_by_leases();
  void set_role(role_state next);
  void drop_unused_epoch();
  void after_replay();
  log::truncation_job begin_truncation(log_truncation& wanted);
  result<void> end_truncation(log::truncation_job job, const result<void>& outcome, const log_truncation& wanted);
  void after_truncation(const result<void>& outcome);

  partition_host& host_;
  log::topic_partition name_;
  uuid topic_id_;
  std::size_t directory_;
  std::unique_ptr<log::partition_log> log_;

  role_state role_;
  leader_epoch epoch_;
  bool is_placeholder_;
  bool is_resume_due_ = false;
  offset high_watermark_;  // unless leading; the leader's core has it then
  offset source_start_{0};
  sync_progress syncs_;
  replica::health health_;

  std::shared_ptr<leased_log> leases_;  // null until the first lease
  std::vector<waiting_operation> waiting_;

  topic_counters_ptr traffic_;
  std::unique_ptr<offset_trail> trail_;  // null until it is first needed
  std::unique_ptr<partition_attachment> attachments_;
  partition_readers readers_;
  partition_notes notes_;
};

inline bool has_unstored_records(const partition& p) noexcept { return p.stored_end() < p.log().log_end_offset(); }
// Some records below the stored end may not be on disk.
inline bool has_cached_records(const partition& p) noexcept { return p.log().recovery_point() < p.syncs().cached_end; }
// For a new segment, for example, or because write caching was turned off.
inline bool wants_flush(const partition& p) noexcept {
  return p.log().wants_flush() || (has_cached_records(p) && !p.log().config().write_caching);
}
// As the stored end, for acks=1.
inline offset written_end(const partition& p) noexcept {
  return p.awaits_sync() ? p.stored_end() : p.log().log_end_offset();
}

}  // namespace jackdaw::broker
