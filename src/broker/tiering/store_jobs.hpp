// What all background writes and deletions in the object store share: the ownership check, logging and retries.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "context/node_pools.hpp"
#include "context/waits.hpp"
#include "jackdaw/tier/cleanup.hpp"
#include "jackdaw/tier/deletion_queue.hpp"
#include "jackdaw/tier/ownership.hpp"
#include "partitions/tiering_activity.hpp"
#include "store_slots.hpp"

namespace jackdaw::broker {

// Checks that the store has this cluster's marker, and updates the node's marker state.
task<result<void>> verify_marker(shard_context& shard, work_class workers);

// Runs `job` on a worker if the store has this cluster's marker. Without that check, an upload to an unmounted
// directory would succeed, and a deletion would find nothing to do. It also keeps retries from reading whole segments
// during an outage.
//
// Fails with errc::closed unless this cluster owns its root. The job can change only roots that the cluster owns.
using store_job = std::function<result<void>(tier::object_store&)>;
// Runs on the shard if the job has run, even if the task was cancelled meanwhile, so that no deletion goes unlogged.
using job_report = std::function<void(const result<void>& outcome)>;
task<result<void>> run_store_job(shard_context& shard, work_class workers, store_job job,
                                 const job_report* report = nullptr);
// The same for a backup upload. Its first attempt relies on a check from the last two claim intervals, because no local
// segment is deleted as a result, and the leader lists the backup again later.
task<result<void>> run_backup_upload(shard_context& shard, store_job job, bool is_retry);
// The same for work other than uploads, which first waits for a slot.
task<result<void>> run_upkeep_job(shard_context& shard, store_job job, std::size_t headroom = 0);
// For a job that only reads, and needs no ownership.
task<result<void>> run_read_job(shard_context& shard, store_job job, std::size_t headroom = 0);
// Backup listings leave a slot for discovery and manifests, which partitions wait for.
inline constexpr std::size_t backup_listing_headroom = 1;
// Lists the claims to the root, and lets jobs rely on the result for a while if it permits writes.
task<result<std::vector<tier::remote_claim>>> read_claims(shard_context& shard);
// Both the store's clock, at the last read_claims(), and this broker's have reached its time. A broker clock that is
// ahead therefore ends no wait.
tier::deletion_schedule deletion_schedule_of(shard_context& shard);
// For messages.
std::int64_t grace_period_ms(shard_context& shard);
// How often the maintenance broker renews the claim.
duration claim_interval(const shard_context& shard);

// The comma-separated keys of all disputes in a recent listing of this cluster's root, unless all are dismissed.
std::string open_dispute(shard_context& shard);
// errc::closed during a restart grace period or a dispute (tier/restart_grace.hpp). Sends no request.
result<void> check_deletions_allowed(shard_context& shard);

// Of many keys, only the first and the last are logged, unless objects between them remain.
void log_deletions(shard_context& shard, std::span<const std::string> keys, std::string_view reason,
                   bool has_gaps = true);
// Every deletion of a segment, index, manifest or backup goes through these two. `counters` can be null.
task<result<void>> remove_objects(shard_context& shard, std::vector<std::string> keys, std::string reason);
task<result<void>> run_cleanup(shard_context& shard, tiering_activity* counters, uuid topic, tier::cleanup_job job);
task<result<void>> queue_deletion(shard_context& shard, std::string root, tier::queued_deletion entry);
// In all writable roots.
task<result<void>> delete_generation_objects(shard_context& shard, tiering_activity* counters,
                                             metadata::remote_deletion deletion);
// The total size of the objects under `prefix`.
task<result<std::int64_t>> measure_objects(shard_context& shard, std::string prefix);

// Whether the operator has allowed deletions in inherited roots.
bool wants_inherited_roots(const shard_context& shard);
// The first root in which this cluster may delete objects.
std::size_t first_writable_root(const shard_context& shard);
// All such roots. The cluster's own root comes first, because an inherited one can reject deletions.
std::vector<metadata::root_index> writable_roots(const shard_context& shard);
// The newest earlier root of this cluster ID that is not taken over, and follows any read-only one; otherwise "".
std::string undecided_root(const shard_context& shard);

template <metrics::metric M>
void count_remote(const shard_context& shard, tiering_activity& counters, const uuid& topic, std::uint64_t amount = 1) {
  if (shard.image->is_tiered(topic)) return counters.count<M>(topic, amount);
  counters.total.add<M>(amount);
}

error uncommitted_error();

// Exponential backoff with jitter for one operation on one subject.
class store_retries {
 public:
  // The node logs each kind of failure once a minute, and the recovery of the subjects that it logged. errc::closed
  // means that the attempt was interrupted, and is not logged.
  void record(shard_context& shard, std::string_view operation, std::string_view subject, const result<void>& outcome);

  bool is_failing() const noexcept { return failures_ != 0; }
  time_point retry_at() const noexcept { return retry_at_; }

 private:
  time_point retry_at_ = time_point::min();
  std::uint32_t failures_ = 0;
  bool was_logged_ = false;
};

// Each step has its own backoff, so one that fails or stalls delays no other.
struct remote_step {
  store_retries retries;
  bool is_running = false;
};

}  // namespace jackdaw::broker
