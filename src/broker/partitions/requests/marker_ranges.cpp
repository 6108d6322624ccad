#include "marker_ranges.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/endian.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int32_t partitions_per_marker_entry = 32;
constexpr std::size_t marker_entry_bytes = 8;
constexpr std::size_t marker_entries_max = 32;
// A leader's first marker has a longer range, because it may be the transaction's only marker after a recovery.
constexpr std::size_t first_marker_entries_max = 1024;

std::uint32_t marker_entry_key(const partition_key& partition) noexcept {
  std::array<std::byte, 20> bytes{};
  store_be(bytes.data(), partition.topic_id.high);
  store_be(bytes.data() + 8, partition.topic_id.low);
  store_be(bytes.data() + 16, partition.partition.value() / partitions_per_marker_entry);
  return crc32c(bytes);
}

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
  const auto count = std::min(entries_.size(), encoded_.empty() ? first_marker_entries_max : marker_entries_max);
  const bool is_partial = count < entries_.size();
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

}  // namespace jackdaw::broker
