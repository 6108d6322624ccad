// The tiered storage counters of a shard: `partition_store::tiering_counters()`. Used only on the shard's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/metrics/counters.hpp"
#include "jackdaw/metrics/time_histogram.hpp"

namespace jackdaw::broker {

struct tiering_activity {
  using metric = metrics::metric;
  // A request is an attempt to upload, download or delete a segment, or to load replica state. Failed ones count too.
  using topic_counters =
      metrics::counters_of<metric::remote_copy_bytes, metric::remote_copy_requests, metric::remote_copy_errors,
                           metric::remote_fetch_bytes, metric::remote_fetch_requests, metric::remote_fetch_errors,
                           metric::remote_delete_requests, metric::remote_delete_errors, metric::remote_state_requests,
                           metric::remote_state_errors>;

  // For a topic that is known to be deleted, add only to `total`.
  template <metric M>
  void count(const uuid& topic, std::uint64_t amount = 1) {
    topics[topic].add<M>(amount);
    total.add<M>(amount);
  }

  std::unordered_map<uuid, topic_counters> topics;
  topic_counters total;
  metrics::counters_of<metric::remote_fetch_expirations, metric::remote_list_offsets_expirations,
                       metric::remote_corrupt_objects, metric::remote_cache_hits, metric::remote_cache_misses,
                       metric::remote_snapshot_errors, metric::remote_backup_bytes, metric::remote_backup_errors>
      events;
  metrics::time_histogram downloads;
  metrics::time_histogram copy_throttle;  // the delays that the quotas impose
  metrics::time_histogram fetch_throttle;

  // When the newest snapshot in the bucket was last known to be current; before the first one, when this node became
  // responsible for snapshots. Empty on all other nodes and shards.
  std::optional<time_point> snapshot_current_at;
  // The same for the newest complete checkpoint.
  std::optional<time_point> checkpoint_complete_at;
  std::string stale_checkpoint_cause;  // empty unless that checkpoint is too old
  // The objects that wait for the undo period. 0 on all other nodes and shards.
  std::int64_t waiting_record_bytes = 0;
  std::int64_t waiting_snapshot_bytes = 0;
};

}  // namespace jackdaw::broker
