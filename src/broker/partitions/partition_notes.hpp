// Bookkeeping that one component keeps in each partition, to save a lookup. None of it affects the log.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "partitions/replication/pending_bytes.hpp"
#include "partitions/requests/partition_jobs.hpp"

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

// The fetches that wait, and how many bytes each kind of reader has not been told about (partition_progress).
struct partition_readers {
  std::vector<partition_watcher> watchers;
  pending_bytes unseen;               // above the high watermark
  pending_bytes unstable;             // between the last stable offset and the high watermark
  offset counted_stable = no_offset;  // the last stable offset when the high watermark last moved
};

class flush_notes {
  friend class flush_rounds;
  timer_queue::handle timer{};  // flush.ms
  bool is_wanted = false;       // since the last sync began
  bool is_queued = false;       // for a worker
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

struct partition_notes {
  flush_notes flushing;
  file_notes files;
  checkpoint_notes checkpoints;
  comparison_notes comparison;
  append_notes appends;
  bool is_balancing = false;  // automatic balancing is adding this replica
  leader_epoch fetched_in;    // the latest epoch whose leader has served a fetch of this replica
};

}  // namespace jackdaw::broker
