// The offsets that a replica should have, but cannot rely on. Pure. Nothing of it is stored: after a restart, recovery,
// reads and the scrub find the ranges again.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::replica {

struct missing_range {
  enum class cause : std::uint8_t {
    // ---- not served
    lost_start,  // the first segments are missing. Never in the set, because it follows from the log's start offsets
    corrupt,     // unreadable or missing, until a repair has a copy
    diverged,    // a batch that is intact, but differs from most other replicas
    // ---- served
    refetch,    // to be truncated and fetched again, because an in-sync replica has it intact
    discarded,  // truncated for that reason, and not yet fetched again. It lies beyond the log end offset
  };
  enum class copy_state : std::uint8_t { unknown, found, missing };

  offset first;
  offset end;
  cause why = cause::corrupt;
  copy_state copy = copy_state::unknown;  // as of the last attempt to repair it

  bool contains(offset at) const noexcept { return first <= at && at < end; }
  bool operator==(const missing_range&) const = default;
};

// Sorted by first offset. Allocates nothing for a healthy replica.
class missing_ranges {
 public:
  using cause = missing_range::cause;

  // Replaces the range with the same cause. Only `corrupt` has several, which differ in their first offset.
  void add(const missing_range& range);
  // Its ranges were repaired, deleted or given up.
  void resolve(cause why);
  // The log ends here now, so other records will get the later offsets.
  void truncate(offset end);

  std::vector<missing_range> all(cause why) const;
  std::optional<missing_range> first(cause why) const noexcept;
  bool has(cause why) const noexcept { return first(why).has_value(); }
  bool contains(cause why, offset at) const noexcept;
  // The first range that must not be served and ends after `from`.
  std::optional<missing_range> first_unreadable(offset from) const noexcept {
    for (const auto& range : ranges_) {
      if (range.why <= cause::diverged && range.end > from) return range;
    }
    return std::nullopt;
  }

 private:
  std::vector<missing_range> ranges_;
};

}  // namespace jackdaw::replica
