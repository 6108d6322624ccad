// One pass of the maintenance broker over the deletion queue (tier/deletion_queue.hpp).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "jackdaw/tier/deletion_queue.hpp"
#include "store_jobs.hpp"

namespace jackdaw::broker {

// What the maintenance broker knows about the generations of deleted topics and of disabled tiering.
struct generation_waits {
  std::set<metadata::remote_deletion> queued;
  std::set<metadata::remote_deletion> ended;
};

// Adds an entry for each deleted generation that has none. `waits` must be from a complete listing.
task<result<void>> enqueue_generations(shard_context& shard, tiering_activity* counters, generation_waits* waits);

// Whether the topic's backup in `root` is unused. The image can be stale, and this broker's static default can differ
// from the leader's, so it must stay unused for the grace period.
bool is_obsolete_backup(const shard_context& shard, const std::string& root, const uuid& topic);
// Whether any backup in `root` can be obsolete.
bool may_delete_backups(const shard_context& shard, const std::string& root);

task<result<tier::purge_requests>> list_purge_requests(shard_context& shard);

class queue_sweep {
 public:
  queue_sweep(shard_context& shard, tiering_activity& counters, generation_waits& waits);

  // Deletes what is due. Fails only if the listing fails or the store is unavailable: an entry must not block others.
  task<result<void>> run();
  // The first failed deletion.
  const result<void>& deletion_outcome() const noexcept { return outcome_; }

  std::set<std::string> queued_backups;  // the keys of their entries
  std::int64_t waiting_bytes = 0;

 private:
  using entries = std::vector<tier::queued_deletion>;

  // False while a topic restore reads the topic's objects, or if that is unknown. It counts as a failed deletion.
  task<bool> may_delete(uuid topic);
  task<result<void>> find_restore_sources();
  task<result<void>> process(const tier::object_page* page);
  task<result<void>> keep_waiting(tier::queued_deletion entry);
  task<result<void>> remove_entries(entries done, std::string reason);
  task<result<void>> delete_due(entries due);
  task<result<void>> delete_backup(tier::queued_deletion entry);
  task<result<void>> delete_generation(tier::queued_deletion entry);
  task<result<void>> delete_expired(tier::queued_deletion entry);
  task<result<void>> delete_backup_ranges(entries due);

  shard_context& shard_;
  tiering_activity& counters_;
  generation_waits& waits_;
  std::string root_;
  tier::purge_requests purges_;
  result<void> outcome_;
  std::set<uuid> restore_sources_;
  std::set<uuid> inspected_restores_;  // the new topics whose source is known
};

}  // namespace jackdaw::broker
