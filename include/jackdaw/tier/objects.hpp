// The objects other than record batches: the cluster marker, indexes and manifests. Loading blocks on the store. It
// fails with errc::corrupt if an object is invalid or is not the expected one, and with errc::unsupported for a newer
// format.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/leader_epochs.hpp"
#include "jackdaw/log/producers.hpp"
#include "jackdaw/protocol/removal_mark.hpp"
#include "jackdaw/tier/keys.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::tier {

// A chunk ends with the batch that reaches this size.
inline constexpr std::uint32_t chunk_target_bytes = 4U << 20U;

// Whether a search also returns the segments below the log start offset, which an undo period keeps.
enum class expired_segments : bool { omit, include };

// Whole batches of a segment: the unit of downloading and caching.
struct chunk {
  offset end;  // after the last batch
  std::uint64_t position = 0;
  std::uint32_t size_bytes = 0;
  std::uint32_t crc = 0;  // CRC-32C of all bytes. A batch's own CRC omits its offset, length and leader epoch.
  timestamp_ms max_timestamp{-1};
  bool operator==(const chunk&) const = default;
};

// What reads and a restore need.
struct segment_index {
  remote_range range;
  std::string topic_name;
  offset log_start;                               // the committed start at the time of the upload
  leader_epoch previous_epoch;                    // `last_epoch` of the committed range before this one; -1 if none
  std::vector<chunk> chunks;                      // contiguous from position 0; empty if the range has no batches
  std::vector<log::aborted_transaction> aborted;  // all that overlap the range, wherever their markers are
  std::uint32_t state_bytes = 0;                  // the encoded replica_state, which follows in the same object
  // The next two are unknown in objects of release 0.2.0.
  std::optional<offset> transactions_end{};  // after the last transactional or control batch; 0 if there is none
  offset cleaned_to{0};  // in a backup: compaction may have removed records because of others below this offset
  // In a backup, so that another leader can continue an incomplete copy.
  leader_epoch cleaned_epoch{};            // of the offset before `cleaned_to`, if that is beyond the range
  protocol::removal_mark removals{};       // the log's mark when the contiguous ranges up to this one began
  std::vector<log::epoch_start> epochs{};  // of the range, if it has more than one leader epoch
  bool operator==(const segment_index&) const = default;
};

// What a replica needs to start an empty local log at the end of a segment.
struct replica_state {
  std::vector<log::epoch_start> epochs;      // from the log start offset
  std::vector<std::byte> producer_snapshot;  // a .snapshot file
  bool operator==(const replica_state&) const = default;
};

result<void> store_marker(object_store& store, const std::string& root);
// errc::not_found if the marker is missing. Its content is ignored.
result<void> check_marker(object_store& store, const std::string& root);

// Both return the range to commit, with `index_bytes` set. Write an index after its .log object.
result<remote_range> store_index(object_store& store, const log_location& where, segment_index index,
                                 const replica_state& state);
result<remote_range> store_manifest(object_store& store, const log_location& where,
                                    std::span<const remote_range> children, leader_epoch epoch, metadata::upload_id id);

result<segment_index> load_index(object_store& store, const log_location& where, const remote_range& segment);
// For an index that a listing returned.
result<segment_index> load_listed_index(object_store& store, const log_location& where, const object_info& object);
result<replica_state> load_replica_state(object_store& store, const log_location& where, const segment_index& index);
result<std::vector<remote_range>> load_manifest(object_store& store, const log_location& where,
                                                const remote_range& manifest);

// The first of `ranges` that ends above `at`, or null.
const remote_range* range_at(std::span<const remote_range> ranges, offset at) noexcept;
// The first segment that ends above `at`, through any manifests; errc::out_of_range if there is none.
result<remote_range> find_segment(object_store& store, const log_location& where, std::span<const remote_range> ranges,
                                  offset at);

}  // namespace jackdaw::tier
