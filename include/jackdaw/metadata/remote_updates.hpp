// The rules for changing a remote log. The controller uses them to decide, and a leader to read the outcome from its
// image.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::metadata {

// A broker registers with this feature if it has an object store.
inline constexpr std::string_view remote_store_feature = "jackdaw.remote.store";
bool has_remote_store(const broker_registered& broker);

// Executes deletion entries and uploads snapshots: the holder of the claim, which only a broker with access to the
// store can keep. Without one, the unfenced broker with a store that has the lowest ID, or -1. Two brokers can briefly
// both consider themselves the maintenance broker.
broker_id maintenance_broker(const image& cluster);

// One for each endpoint: the broker ID in the upper half, and a checksum of the host and port in the lower. Sorted.
std::vector<std::int64_t> address_digests(const broker_registered& broker);
// Also true if listeners were only added. One common listener is not enough: copies often have one.
bool has_claimed_address(const image& cluster, const broker_registered& broker);
// Whether no running broker has the address that the claim recorded. The disks were then copied, or all were moved.
bool has_moved_since_claim(const image& cluster);

// A remote log with this many ranges accepts no append until some are spilled.
inline constexpr std::size_t remote_ranges_max = 8 * manifest_fan_out;

// Requires range.base == end. A partition without a remote log ends at 0. Only advance_start skips offsets, so
// an append that overtakes an earlier one can't delete the records between them.
struct append_range {
  remote_range range;
};

// If `start` is beyond the end, the end follows. Can be repeated with the same start to supply the counts later.
struct advance_start {
  offset start;
  // The counts apply only if this manifest is then the first range. They never decrease for one manifest.
  upload_id counted_manifest{};
  std::int64_t expired_bytes = 0;
  std::int32_t expired_segments = 0;
};

// Replaces the consecutive ranges of lower levels that the manifest covers exactly.
struct spill_ranges {
  remote_range manifest;
};

struct mark_deleted {
  offset deleted_to;  // at most the committed start
};

// No later leader searches for the uploads that this quorum recovery or an earlier one lost.
struct mark_searched {
  std::int64_t recovery_generation = 0;
};

using remote_change = std::variant<append_range, advance_start, spill_ranges, mark_deleted, mark_searched>;

struct remote_update {
  uuid topic;
  partition_id partition;
  remote_generation generation;
  leader_epoch epoch;  // the current one; a range that is committed again can have an older `upload_epoch`
  remote_change change;
};

enum class update_status : std::uint8_t {
  applicable,
  applied,   // the image has its effect
  blocked,   // can become applicable: an earlier append is missing, the log is full, or the image is too old
  rejected,  // can never be applied, and the remote log doesn't refer to the range
  hidden,    // can't be applied again, but a manifest that covers the range may list it
};

struct update_verdict {
  update_status status = update_status::rejected;
  std::optional<remote_log_changed> record{};  // if applicable
};
update_verdict evaluate(const image& cluster, const remote_update& update);

// errc::corrupt if the result would not be a valid remote log. `before` may be null.
result<remote_log> changed_log(const remote_log* before, const remote_log_changed& change);
// The record that creates `log`.
remote_log_changed record_of(const uuid& topic_id, partition_id p, const remote_log& log);

}  // namespace jackdaw::metadata
