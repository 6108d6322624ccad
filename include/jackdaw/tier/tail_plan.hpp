// The records that the leader of a restored partition loads from the bucket into its local log: a whole backup, or the
// part of a tiered log between the last usable segment boundary and the restore point.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/tier/objects.hpp"

namespace jackdaw::tier {

// The remote log of another topic, which the leader copies within the bucket. It need not fit on a local disk.
struct source_archive {
  struct segment {
    remote_range range;
    bool is_missing = false;  // its offsets become a hole, or stay an accepted gap
    bool operator==(const segment&) const = default;
  };

  log_location where{};
  offset start{0};                  // the log start offset, within the first segment
  std::vector<segment> segments{};  // contiguous
  bool operator==(const source_archive&) const = default;
};

struct tail_plan {
  struct source {
    std::string key;  // of a .log object
    // For late records (log/arrivals.hpp), max_timestamp is the arrival time, from which retention.ms counts.
    std::vector<chunk> chunks;
    bool operator==(const source&) const = default;
  };

  offset start;  // the end of the restored remote log, or the log start offset of a backup
  offset end;    // batches at or after this offset are omitted
  std::vector<source> sources;
  // A transaction that is open at `end` gets a commit marker if its producer is listed, otherwise an abort marker.
  std::vector<producer_id> committed;
  source_archive archive{};  // ends at `start`; only a topic restore has segments here
  bool operator==(const tail_plan&) const = default;
};

// restores/CLUSTER-ID/TOPIC-ID-PARTITION.tail
std::string tail_plan_key(std::string_view cluster_id, const uuid& topic, partition_id partition);
// ROOT/restores/RESTORE-ID-PARTITION.tail, for a topic restore, whose topic ID is not known yet.
std::string topic_tail_plan_key(std::string_view root, const uuid& restore, partition_id partition);
result<void> store_tail_plan(object_store& store, const std::string& key, const tail_plan& plan);
result<tail_plan> load_tail_plan(object_store& store, const std::string& key);

}  // namespace jackdaw::tier
