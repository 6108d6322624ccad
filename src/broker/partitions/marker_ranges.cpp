#include "marker_ranges.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/endian.hpp"

namespace jackdaw::broker {

std::uint32_t marker_entry_key(const partition_key& partition) noexcept {
  std::array<std::byte, 20> bytes{};
  store_be(bytes.data(), partition.topic_id.high);
  store_be(bytes.data() + 8, partition.topic_id.low);
  store_be(bytes.data() + 16, partition.partition.value() / partitions_per_marker_entry);
  return crc32c(bytes);
}

marker_ranges::marker_ranges(bytes_view whole_list) {
  std::vector<entry> sent;
  for (; whole_list.size() >= marker_entry_bytes; whole_list = whole_list.subspan(marker_entry_bytes))
    sent.push_back({load_be<std::uint32_t>(whole_list.data()), load_be<std::uint32_t>(whole_list.data() + 4)});
  std::ranges::sort(sent, {}, &entry::key);
  for (const auto& e : sent) {
    if (entries_.empty() || entries_.back().key != e.key) entries_.push_back(e);
    entries_.back().bits |= e.bits;
  }
}

bytes_view marker_ranges::of(const partition_key& partition) {
  const bool is_partial = entries_.size() > marker_entries_max;
  const auto count = std::min(entries_.size(), marker_entries_max);
  const auto own =
      is_partial ? std::ranges::lower_bound(entries_, marker_entry_key(partition), {}, &entry::key) : entries_.begin();
  const auto first = static_cast<std::size_t>(own - entries_.begin());
  encoded_.assign(count * marker_entry_bytes + (is_partial ? 1 : 0), std::byte{0});
  for (std::size_t i = 0; i < count; ++i) {
    const auto& e = entries_[(first + i) % entries_.size()];
    store_be(&encoded_[i * marker_entry_bytes], e.key);
    store_be(&encoded_[i * marker_entry_bytes + 4], e.bits);
  }
  return encoded_;
}

bool marker_covers(bytes_view encoded, const partition_key& partition) noexcept {
  if (encoded.size() % marker_entry_bytes == 0) return true;
  const auto count = encoded.size() / marker_entry_bytes;
  if (count == 0) return false;
  const auto first = load_be<std::uint32_t>(encoded.data());
  const auto last = load_be<std::uint32_t>(&encoded[(count - 1) * marker_entry_bytes]);
  const auto key = marker_entry_key(partition);
  return first <= last ? first <= key && key <= last : first <= key || key <= last;
}

marker_evidence evidence_of_all(const undecided_transaction& t, std::span<const log::logged_marker* const> markers) {
  // The markers of one commit share its timestamp, so one that covers this partition speaks for the others.
  std::set<timestamp_ms> covered;
  // A later commit shows that all markers of the earlier ones were written.
  timestamp_ms newest{INT64_MIN};
  const auto has_list = [&t](const log::logged_marker* m) { return m->epoch == t.epoch && !m->partitions.empty(); };
  for (const auto* m : markers) {
    if (!has_list(m)) continue;
    if (marker_covers(m->partitions, t.partition)) covered.insert(m->timestamp);
    if (m->timestamp <= t.latest_time) newest = std::max(newest, m->timestamp);
  }
  auto evidence = marker_evidence::unrelated;
  for (const auto* m : markers) {
    const bool is_explained = covered.contains(m->timestamp) || (has_list(m) && m->timestamp < newest);
    if (marker_covers(m->partitions, t.partition) || !is_explained) evidence = std::max(evidence, evidence_of(t, *m));
  }
  return evidence;
}

}  // namespace jackdaw::broker
