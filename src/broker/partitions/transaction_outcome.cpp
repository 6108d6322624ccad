#include "transaction_outcome.hpp"

#include <cstdint>

#include "jackdaw/base/endian.hpp"
#include "marker_ranges.hpp"

namespace jackdaw::broker {
namespace {

std::uint32_t entry_bit_of(const partition_key& p) noexcept {
  return std::uint32_t{1} << (p.partition.value() % partitions_per_marker_entry);
}

}  // namespace

// Partitions that are added in order share entries.
void add_marker_partition(std::vector<std::byte>& encoded, const partition_key& partition) {
  const auto key = marker_entry_key(partition);
  if (encoded.empty() || load_be<std::uint32_t>(&encoded[encoded.size() - marker_entry_bytes]) != key) {
    encoded.resize(encoded.size() + marker_entry_bytes);
    store_be(&encoded[encoded.size() - marker_entry_bytes], key);
  }
  auto* bits = &encoded[encoded.size() - sizeof(std::uint32_t)];
  store_be(bits, load_be<std::uint32_t>(bits) | entry_bit_of(partition));
}

bool marker_lists(bytes_view encoded, const partition_key& partition) noexcept {
  const auto key = marker_entry_key(partition);
  for (; encoded.size() >= marker_entry_bytes; encoded = encoded.subspan(marker_entry_bytes)) {
    const auto bits = load_be<std::uint32_t>(encoded.data() + sizeof(key));
    if (load_be<std::uint32_t>(encoded.data()) == key && (bits & entry_bit_of(partition)) != 0) return true;
  }
  return false;
}

// The commit belongs to the open transaction exactly if this partition has not received its marker.
marker_evidence evidence_of_commit(const undecided_transaction& t, timestamp_ms decided_at) {
  const auto& previous = t.earlier.last;
  if (!previous || previous->epoch != t.epoch)
    return t.earlier.is_first_of_epoch ? marker_evidence::committed : marker_evidence::ambiguous;
  if (previous->timestamp == decided_at) return marker_evidence::unrelated;
  if (previous->timestamp > t.latest_time || decided_at > t.latest_time) return marker_evidence::ambiguous;
  if (previous->timestamp > decided_at)
    return previous->commits ? marker_evidence::unrelated : marker_evidence::ambiguous;
  return decided_at < t.compacted_before ? marker_evidence::ambiguous : marker_evidence::committed;
}

marker_evidence evidence_of(const undecided_transaction& t, const log::logged_marker& marker) {
  using enum marker_evidence;
  const bool is_listed = marker_lists(marker.partitions, t.partition);
  // Only one transaction ends with a given increase of the epoch.
  if (marker.epoch.value() == t.epoch.value() + 1) {
    if (!marker.commits) return ambiguous;
    if (!marker.partitions.empty() && !is_listed) return unrelated;
    return *marker.commits ? committed : aborted;
  }
  if (marker.epoch != t.epoch) return unrelated;
  if (!marker.commits || !marker_covers(marker.partitions, t.partition))
    return evidence_of_commit(t, marker.timestamp) == unrelated ? unrelated : ambiguous;
  return *marker.commits && is_listed ? evidence_of_commit(t, marker.timestamp) : unrelated;
}

}  // namespace jackdaw::broker
