// Finds the segments in the bucket that continue a remote log, for metadata that is older than the bucket: a snapshot
// during a restore, or the image after a quorum recovery.
//
// An index is written only after the range before it is committed, and names that range's last epoch. So the latest
// leader's last index identifies the committed history, which is followed backwards from there.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::tier {

struct discovered_segments {
  // Ascending, at or above the known end, without overlaps or diverged uploads. Missing or corrupt objects leave gaps.
  // The last one may never have been committed, but its records were acknowledged and stable.
  std::vector<remote_range> segments;
  offset log_start;  // the highest that their indexes or the known log report; gaps below it are expired records

  // The first segments, as far as they continue from `end` without a gap.
  std::span<const remote_range> contiguous_from(offset end) const noexcept;

  // Drops the segments that a later leader has overwritten in this log, which proves that they were never committed.
  void drop_superseded(const log::leader_epochs& epochs, offset log_end);

  struct commit {
    metadata::remote_change change;
    bool is_hole = false;  // appends a range without objects
  };
  // The next change that adds the segments to `remote`. Nothing if it has them all.
  std::optional<commit> next_commit(const metadata::remote_log& remote) const;
};

// A range without objects from `base` to `end`, which keeps the log contiguous. It expires with the segment `next`.
remote_range hole_before(const remote_range& next, offset base, offset end) noexcept;

// A gap that the operator accepted in a topic restore. It has no objects, and reads skip it.
inline bool is_accepted_gap(const remote_range& range) noexcept {
  return range.size_bytes == 0 && range.index_bytes == 0;
}

// The first root to which this cluster, or the one that it was copied from, has uploaded. A restore inherited the
// earlier ones, and has changed the cluster ID.
metadata::root_index first_root_of_cluster(std::span<const std::string> roots) noexcept;

// Whether a load failed because of the object, and not because of the store.
inline bool is_lost(const error& e) noexcept { return e.code == errc::not_found || e.code == errc::corrupt; }

// `found` has the valid indexes whose .log object is complete, in any order. Later roots take precedence.
discovered_segments chain_segments(const metadata::remote_log& known, std::span<const segment_index> found);

// Blocks on the store. `listed` has the partition's objects under the last root, at least those above `known.end`.
result<discovered_segments> discover_segments(object_store& store, const log_location& where,
                                              const metadata::remote_log& known, std::span<const object_info> listed,
                                              expired_segments expired = expired_segments::omit);

// Another cluster can have continued the log in a root that this cluster has left. The segments there count only if the
// index of a later root links to them, or if they start below `gap_end`, and their log start offsets are ignored.
struct search_scope {
  metadata::root_index first_trusted;  // all segments count in this root and in later ones
  offset gap_end{0};                   // this cluster's log is known to reach this offset
};
// Lists the roots of this cluster ID itself, from the last one backwards, until the segments continue `known`.
result<discovered_segments> discover_in_roots(object_store& store, const log_location& where,
                                              const metadata::remote_log& known, search_scope scope);

}  // namespace jackdaw::tier
