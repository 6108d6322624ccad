#include "transaction_outcome.hpp"

#include <array>
#include <cstdint>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/endian.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int32_t partitions_per_entry = 32;
constexpr std::size_t marker_entry_bytes = 8;

std::uint32_t entry_key_of(const partition_key& p) noexcept {
  std::array<std::byte, 20> bytes{};
  store_be(bytes.data(), p.topic_id.high);
  store_be(bytes.data() + 8, p.topic_id.low);
  store_be(bytes.data() + 16, p.partition.value() / partitions_per_entry);
  return crc32c(bytes);
}

std::uint32_t entry_bit_of(const partition_key& p) noexcept {
  return std::uint32_t{1} << (p.partition.value() % partitions_per_entry);
}

}  // namespace

// Partitions that are added in order share entries.
void add_marker_partition(std::vector<std::byte>& encoded, const partition_key& partition) {
  const auto key = entry_key_of(partition);
  if (encoded.empty() || load_be<std::uint32_t>(&encoded[encoded.size() - marker_entry_bytes]) != key) {
    encoded.resize(encoded.size() + marker_entry_bytes);
    store_be(&encoded[encoded.size() - marker_entry_bytes], key);
  }
  auto* bits = &encoded[encoded.size() - sizeof(std::uint32_t)];
  store_be(bits, load_be<std::uint32_t>(bits) | entry_bit_of(partition));
}

bool marker_lists(bytes_view encoded, const partition_key& partition) noexcept {
  const auto key = entry_key_of(partition);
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
  if (!marker.commits) return evidence_of_commit(t, marker.timestamp) == unrelated ? unrelated : ambiguous;
  return *marker.commits && is_listed ? evidence_of_commit(t, marker.timestamp) : unrelated;
}

}  // namespace jackdaw::broker
