#include "txn_index.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::log {

namespace {

constexpr std::int16_t entry_version = 0;

// Stops at an entry of another version.
std::vector<aborted_transaction> decode_entries(bytes_view content) {
  std::vector<aborted_transaction> entries;
  protocol::reader r(content);
  while (r.remaining() >= txn_index_entry_bytes && r.fixed<std::int16_t>() == entry_version) {
    const producer_id id{r.fixed<std::int64_t>()};
    const offset first{r.fixed<std::int64_t>()};
    const offset last{r.fixed<std::int64_t>()};
    entries.push_back({id, first, last, offset{r.fixed<std::int64_t>()}});
  }
  return entries;
}

result<std::vector<std::byte>> read_if_present(disk& d, const std::string& path) {
  auto content = read_whole(d, path);
  if (!content && content.error().code == errc::not_found) return std::vector<std::byte>{};
  return content;
}

}  // namespace

result<std::vector<aborted_transaction>> read_txn_index(disk& d, const std::string& path) {
  const auto content = read_if_present(d, path);
  if (!content) return content.error();
  auto entries = decode_entries(*content);
  if (entries.size() != content->size() / txn_index_entry_bytes)
    return fail(errc::corrupt, path + " has an entry of unknown version");
  return entries;
}

namespace {

void encode(const aborted_transaction& entry, protocol::writer& w) {
  w.fixed(entry_version);
  w.fixed(entry.id.value());
  w.fixed(entry.first_offset.value());
  w.fixed(entry.last_offset.value());
  w.fixed(entry.last_stable_offset.value());
}

}  // namespace

result<std::uint64_t> append_txn_entry(file& index, const aborted_transaction& entry) {
  auto size = index.size();
  if (!size) return size.error();
  const std::uint64_t position = *size - *size % txn_index_entry_bytes;
  if (auto written = write_txn_entry(index, position, entry); !written) return written.error();
  return position;
}

result<void> write_txn_entry(file& index, std::uint64_t position, const aborted_transaction& entry) {
  std::array<std::byte, txn_index_entry_bytes> bytes;
  protocol::writer w(bytes);
  encode(entry, w);
  const bytes_view parts[] = {bytes};
  return index.write_at(parts, position);
}

result<std::shared_ptr<file>> write_txn_index(disk& d, const std::string& path,
                                              const std::vector<aborted_transaction>& entries) {
  auto opened = d.open(path, open_mode::truncate);
  if (!opened) return opened.error();
  std::vector<std::byte> bytes(entries.size() * txn_index_entry_bytes);
  protocol::writer w(bytes);
  for (const auto& entry : entries) encode(entry, w);
  const bytes_view parts[] = {bytes};
  if (auto written = (*opened)->write_at(parts, 0); !written) return written.error();
  return *opened;
}

namespace {

// Markers rise, and each lies behind its transaction's first record. Zeros, which a crash leaves of what didn't get to
// the disk, would be a transaction of producer 0.
bool may_follow(const aborted_transaction& entry, offset last_marker) noexcept {
  // Older Kafka versions also indexed transactions without records, which start at their marker.
  const bool is_zeros = entry.last_offset == offset{0} && entry.last_stable_offset == offset{0};
  return !is_zeros && entry.first_offset <= entry.last_offset && last_marker < entry.last_offset;
}

}  // namespace

bool is_txn_index_corrupt(disk& d, const std::string& path, offset end) {
  const auto entries = read_txn_index(d, path);
  if (!entries) return entries.error().code == errc::corrupt;
  offset last_marker = no_offset;
  return !std::ranges::all_of(*entries, [&](const aborted_transaction& entry) {
    return entry.last_offset < end && may_follow(entry, std::exchange(last_marker, entry.last_offset));
  });
}

result<txn_index_cut> truncate_txn_index(disk& d, const std::string& path, offset end, offset known_from,
                                         std::span<const aborted_transaction> known) {
  const auto content = read_if_present(d, path);
  if (!content) return content.error();
  const auto entries = decode_entries(*content);
  txn_index_cut cut;
  std::size_t kept = 0;
  for (auto expected = known.begin(); kept < entries.size(); ++kept) {
    const auto& entry = entries[kept];
    if (entry.last_offset >= end || !may_follow(entry, cut.last_marker)) break;
    const bool is_empty = entry.first_offset == entry.last_offset &&
                          (expected == known.end() || expected->last_offset > entry.last_offset);
    if (entry.last_offset >= known_from && !is_empty && (expected == known.end() || entry != *expected++)) break;
    cut.last_marker = entry.last_offset;
  }
  if (kept == content->size() / txn_index_entry_bytes) return cut;
  auto opened = d.open(path, open_mode::write_existing);
  if (!opened) return opened.error();
  cut.changed = std::move(*opened);
  if (auto done = cut.changed->truncate(kept * txn_index_entry_bytes); !done) return done.error();
  // No recovery would remove a wrong entry below `end` again.
  const bool is_correction = kept == entries.size() || entries[kept].last_offset < end;
  if (auto synced = is_correction ? cut.changed->sync() : result<void>(); !synced) return synced.error();
  return cut;
}

}  // namespace jackdaw::log
