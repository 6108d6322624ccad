// One pass of the maintenance broker over the deletion queue (tier/deletion_queue.hpp).
#pragma once

#include <map>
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

class queue_sweep {
 public:
  queue_sweep(shard_context& shard, tiering_activity& counters, generation_waits& waits);

  // Deletes what is due. Fails only if the listing fails or the store is unavailable: an entry must not block others.
  task<result<void>> run();
  // False while a topic restore reads the topic's objects, or if that is unknown. It counts as a failed deletion.
  task<bool> may_delete(uuid topic);
  // The first failed deletion.
  const result<void>& deletion_outcome() const noexcept { return outcome_; }

  std::map<std::string, timestamp_ms> backup_marks;  // by key
  tier::purge_requests purges;
  std::int64_t waiting_bytes = 0;

 private:
  using entries = std::vector<tier::queued_deletion>;

  bool is_due(const tier::queued_deletion& entry, timestamp_ms marked_at) const;
  task<result<void>> find_restore_sources();
  std::vector<entries> select(const tier::object_page& page);
  task<result<void>> delete_due(entries due);
  task<result<void>> delete_generation(tier::queued_deletion entry);
  task<result<void>> delete_expired(tier::queued_deletion entry);
  task<result<void>> delete_backup_ranges(entries due);

  shard_context& shard_;
  tiering_activity& counters_;
  generation_waits& waits_;
  std::string root_;
  result<void> outcome_;
  std::set<uuid> restore_sources_;
  std::set<uuid> inspected_restores_;  // the new topics whose source is known
};

}  // namespace jackdaw::broker
