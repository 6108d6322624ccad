// The facts of a cluster that mirrors another one.
#pragma once

#include <set>

#include "facts.hpp"
#include "log_summary.hpp"

namespace jackdaw::sim {

// Offsets that are committed at the destination start here, which distinguishes them from the source's.
inline constexpr offset first_local_offset{1'000'000};

// The destination acknowledged a commit of a group that also commits at the source.
struct local_commit {
  std::uint32_t group = 0;
  log_number log = 0;
};
// The destination returned an offset of a group that commits at the source.
struct mirrored_offset_fetched {
  std::uint32_t group = 0;
  log_number log = 0;
  offset value;       // -1: none
  offset mirror_end;  // the highest log end offset that any leader has had; for a local commit, until the failover
  // After a promotion: a high watermark of the mirror before it. Otherwise -1.
  offset promoted_at = no_offset;
  bool has_local_metadata = false;  // a rewind keeps the metadata of a commit, and a mirrored offset replaces it
  // Once a failover has been requested: a high watermark of the mirror before that. Otherwise -1.
  offset failover_at = no_offset;
};
// A partition in both clusters, after its mirror was promoted or failed over.
struct mirror_compared {
  log_number log = 0;
  const log_summary* source = nullptr;  // null: it no longer has the records
  const log_summary& mirror;
  leader_epoch promoted_epoch;
  offset committed;  // the highest high watermark that the partition had as a mirror
};
// Deletions do not wait for this consumer, which continues at the log start offset (auto.offset.reset=earliest).
struct reader_may_lag {
  std::uint32_t reader = 0;
};
// A replica has a higher log start offset than any replica in its cluster had before.
struct log_start_advanced {
  int node = 0;
  log_number log = 0;
  offset start;
  std::int64_t remaining_bytes = 0;   // of the batches from `start` on, on that replica's disk
  std::int64_t retention_bytes = -1;  // as in the scenario; -1: retention must delete nothing
};
// What became of a partition's offsets from the mirror's first high watermark above 0 to its last one.
struct skips_compared {
  log_number log = 0;
  offset begin;
  offset end;
  offset source_start;              // the highest log start offset of the source
  const std::set<offset>& sent;     // in any Fetch response to the link
  const std::set<offset>& skipped;  // in any range that the metadata has held
  std::int64_t total = 0;           // the number of skipped offsets in the metadata
};

}  // namespace jackdaw::sim
