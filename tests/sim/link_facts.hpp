// The facts of a cluster that mirrors another one.
#pragma once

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
  offset mirror_end;  // the highest log end offset that any leader has had
  // After a promotion: a high watermark of the mirror before it. Otherwise -1.
  offset promoted_at = no_offset;
};
// A partition in both clusters, after its mirror was promoted or failed over.
struct mirror_compared {
  log_number log = 0;
  const log_summary* source = nullptr;  // null: it no longer has the records
  const log_summary& mirror;
  leader_epoch promoted_epoch;
  offset committed;  // the highest high watermark that the partition had as a mirror
};

}  // namespace jackdaw::sim
