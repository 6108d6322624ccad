#include "txn_index.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/protocol/wire.hpp"
#include "segment.hpp"

namespace jackdaw::log {
namespace {

constexpr std::int16_t entry_version = 0;
constexpr std::size_t entry_bytes = 34;
constexpr std::size_t checksum_bytes = 4;
constexpr std::uint32_t no_checksum = 0;  // what a hole in the file reads as
constexpr std::uint64_t entries_per_read = 256;

std::uint32_t checksum_of(bytes_view entry) noexcept { return std::max(crc32c(entry), no_checksum + 1); }

// Stops at an entry of another version.
std::vector<aborted_transaction> decode_entries(bytes_view content) {
  std::vector<aborted_transaction> entries;
  protocol::reader r(content);
  while (r.remaining() >= entry_bytes && r.fixed<std::int16_t>() == entry_version) {
    const producer_id id{r.fixed<std::int64_t>()};
    const offset first{r.fixed<std::int64_t>()};
    const offset last{r.fixed<std::int64_t>()};
    entries.push_back({id, first, last, offset{r.fixed<std::int64_t>()}});
  }
  return entries;
}

result<void> write_entries(const txn_index_files& files, std::uint64_t number,
                           std::span<const aborted_transaction> entries) {
  std::vector<std::byte> bytes(entries.size() * entry_bytes);
  std::vector<std::byte> checksums(entries.size() * checksum_bytes);
  protocol::writer w(bytes);
  protocol::writer sums(checksums);
  for (std::size_t i = 0; i < entries.size(); ++i) {
    w.fixed(entry_version);
    w.fixed(entries[i].id.value());
    w.fixed(entries[i].first_offset.value());
    w.fixed(entries[i].last_offset.value());
    w.fixed(entries[i].last_stable_offset.value());
    sums.fixed(checksum_of(bytes_view(bytes).subspan(i * entry_bytes, entry_bytes)));
  }
  const std::array<bytes_view, 1> entry_parts{bytes};
  if (auto written = files.entries->write_at(entry_parts, number * entry_bytes); !written) return written;
  const std::array<bytes_view, 1> checksum_parts{checksums};
  return files.checksums->write_at(checksum_parts, number * checksum_bytes);
}

result<void> keep_entries(const txn_index_files& files, std::uint64_t count) {
  if (auto cut = files.checksums->truncate(count * checksum_bytes); !cut) return cut;
  return files.entries->truncate(count * entry_bytes);
}

result<std::vector<std::byte>> read_if_present(disk& d, const std::string& path) {
  auto content = read_whole(d, path);
  if (!content && content.error().code == errc::not_found) return std::vector<std::byte>{};
  return content;
}

// Markers rise, and each lies behind its transaction's first record. Zeros, which a crash leaves of what didn't get to
// the disk, would be a transaction of producer 0.
bool may_follow(const aborted_transaction& entry, offset last_marker) noexcept {
  // Older Kafka versions also indexed transactions without records, which start at their marker.
  const bool is_zeros = entry.last_offset == offset{0} && entry.last_stable_offset == offset{0};
  return !is_zeros && entry.first_offset <= entry.last_offset && last_marker < entry.last_offset;
}

// The number of an entry shortly before the first marker at or above `from`. A corrupt entry can make the search go too
// far only if the search ends there, so the caller must check the entry that it returns and the next one.
std::uint64_t search_start(file& entries, std::uint64_t count, offset from) {
  std::uint64_t low = 0;
  for (std::uint64_t high = count; high - low > entries_per_read / 2;) {
    const auto middle = low + (high - low) / 2;
    std::array<std::byte, entry_bytes> bytes{};
    const auto got = entries.read_at(bytes, middle * entry_bytes);
    const auto entry = got ? decode_entries(bytes) : std::vector<aborted_transaction>();
    (!entry.empty() && entry.front().last_offset < from ? low : high) = middle;
  }
  // An entry without a checksum is checked by its predecessor.
  return low == 0 ? 0 : low - 1;
}

}  // namespace

struct txn_index::content {
  std::vector<std::byte> checksums;
  std::vector<std::byte> entries;

  std::size_t count() const noexcept {
    return std::max(entries.size() / entry_bytes, checksums.size() / checksum_bytes);
  }
  bool is_intact(std::size_t i) const noexcept {
    if (i >= checksums.size() / checksum_bytes) return true;
    const auto stored = load_be<std::uint32_t>(checksums.data() + i * checksum_bytes);
    return stored == no_checksum || stored == checksum_of(bytes_view(entries).subspan(i * entry_bytes, entry_bytes));
  }
  // Appends the entries to their predecessors in `found`. Returns false at the first corrupt or missing entry.
  bool append_valid(std::vector<aborted_transaction>& found) const {
    const auto decoded = decode_entries(entries);
    for (std::size_t i = 0; i < decoded.size(); ++i) {
      if (!is_intact(i) || !may_follow(decoded[i], found.empty() ? no_offset : found.back().last_offset)) return false;
      found.push_back(decoded[i]);
    }
    return decoded.size() == count();
  }
};

txn_index::txn_index(disk& d, const std::string& directory, offset base, const char* suffix)
    : disk_(d),
      log_path_(segment_path(directory, base, ".log") + suffix),
      entries_path_(segment_path(directory, base, ".txnindex") + suffix),
      checksums_path_(segment_path(directory, base, ".txncrc") + suffix) {}

// In this order, a concurrent append adds no checksum without its entry.
result<txn_index::content> txn_index::load() const {
  auto checksums = read_if_present(disk_, checksums_path_);
  if (!checksums) return checksums.error();
  auto entries = read_if_present(disk_, entries_path_);
  if (!entries) return entries.error();
  return content{std::move(*checksums), std::move(*entries)};
}

result<std::vector<aborted_transaction>> txn_index::read() const {
  const auto stored = load();
  if (!stored) return stored.error();
  std::vector<aborted_transaction> entries;
  if (stored->append_valid(entries)) return entries;
  if (!exists()) return fail(errc::busy, entries_path_ + " was deleted concurrently");
  return fail(errc::corrupt,
              "entry " + std::to_string(entries.size()) + " of " + entries_path_ + " is corrupt or missing");
}

// A deletion renames the segment's batches first.
result<std::vector<aborted_transaction>> txn_index::read_required() const {
  auto entries = read();
  if (!entries || !entries->empty() || exists()) return entries;
  if (const auto size = disk_.file_size(log_path_); size && *size != 0)
    return fail(errc::corrupt, entries_path_ + " is missing");
  return fail(errc::busy, entries_path_ + " was deleted concurrently");
}

result<std::vector<aborted_transaction>> txn_index::read_range(offset from, offset upper_bound) const {
  if (const auto size = disk_.file_size(entries_path_); size && *size > entries_per_read * entry_bytes) {
    if (auto entries = try_read_range(from, upper_bound)) return std::move(*entries);
  }
  return read_required();
}

// Returns nothing after any error, which a complete read then diagnoses.
std::optional<std::vector<aborted_transaction>> txn_index::try_read_range(offset from, offset upper_bound) const {
  const auto checksums = disk_.open(checksums_path_, open_mode::read_existing);
  if (!checksums && checksums.error().code != errc::not_found) return std::nullopt;
  const auto checksums_size = checksums ? (*checksums)->size() : result<std::uint64_t>(std::uint64_t{0});
  const auto entries = disk_.open(entries_path_, open_mode::read_existing);
  if (!checksums_size || !entries) return std::nullopt;
  const auto size = (*entries)->size();
  if (!size || *size / entry_bytes < *checksums_size / checksum_bytes) return std::nullopt;
  const std::uint64_t count = *size / entry_bytes;
  std::vector<aborted_transaction> found;
  for (auto next = search_start(**entries, count, from); next < count; next += entries_per_read) {
    const auto wanted = std::min(entries_per_read, count - next);
    content block{std::vector<std::byte>(wanted * checksum_bytes), std::vector<std::byte>(wanted * entry_bytes)};
    // Checksums beyond the end of their file stay zero, which means none.
    if (checksums && !(*checksums)->read_at(block.checksums, next * checksum_bytes)) return std::nullopt;
    const auto got = (*entries)->read_at(block.entries, next * entry_bytes);
    if (!got || *got != block.entries.size() || !block.append_valid(found)) return std::nullopt;
    if (found.back().last_stable_offset >= upper_bound) break;
  }
  return found;
}

result<std::vector<aborted_transaction>> txn_index::read_unchecked() const {
  const auto stored = load();
  if (!stored) return stored.error();
  return decode_entries(stored->entries);
}

bool txn_index::is_corrupt(offset end) const {
  const auto entries = read_required();
  if (!entries) return entries.error().code == errc::corrupt;
  return !entries->empty() && entries->back().last_offset >= end;
}

result<txn_index_files> txn_index::open() const {
  auto entries = disk_.open(entries_path_, open_mode::create);
  if (!entries) return entries.error();
  auto checksums = disk_.open(checksums_path_, open_mode::create);
  if (!checksums) return checksums.error();
  return txn_index_files{std::move(*entries), std::move(*checksums)};
}

result<void> txn_index::mark_corrupt() const {
  const std::array<std::byte, checksum_bytes> checksum{std::byte{1}};
  return replace_file(disk_, checksums_path_, checksum, true);
}

result<void> txn_index::write(std::span<const aborted_transaction> entries) const {
  const auto files = open();
  if (!files) return files.error();
  if (auto written = write_entries(*files, 0, entries); !written) return written;
  return finish_txn_index(*files, entries.size());
}

result<txn_index_cut> txn_index::truncate(offset end, offset known_from,
                                          std::span<const aborted_transaction> known) const {
  const auto stored = load();
  if (!stored) return stored.error();
  const auto entries = decode_entries(stored->entries);
  txn_index_cut cut;
  std::size_t kept = 0;
  for (auto expected = known.begin(); kept < entries.size(); ++kept) {
    const auto& entry = entries[kept];
    if (entry.last_offset >= end || !may_follow(entry, cut.last_marker)) break;
    if (entry.last_offset >= known_from && !stored->is_intact(kept)) break;
    const bool is_empty = entry.first_offset == entry.last_offset &&
                          (expected == known.end() || expected->last_offset > entry.last_offset);
    if (entry.last_offset >= known_from && !is_empty && (expected == known.end() || entry != *expected++)) break;
    cut.last_marker = entry.last_offset;
  }
  // No recovery would remove a wrong entry below `end` again.
  const bool is_correction = kept == entries.size() || entries[kept].last_offset < end;
  const auto shorten = [&](const std::string& path, std::size_t size, std::size_t unit) -> result<void> {
    if (size / unit <= kept) return {};
    auto opened = disk_.open(path, open_mode::write_existing);
    if (!opened) return opened.error();
    cut.changed.push_back(*opened);
    if (auto done = (*opened)->truncate(kept * unit); !done) return done;
    return is_correction ? (*opened)->sync() : result<void>();
  };
  if (auto done = shorten(checksums_path_, stored->checksums.size(), checksum_bytes); !done) return done.error();
  if (auto done = shorten(entries_path_, stored->entries.size(), entry_bytes); !done) return done.error();
  return cut;
}

result<std::uint64_t> append_txn_entry(const txn_index_files& files, const aborted_transaction& entry) {
  const auto size = files.entries->size();
  if (!size) return size.error();
  const std::uint64_t number = *size / entry_bytes;
  const auto written = write_txn_entry(files, number, entry);
  if (written) return number;
  static_cast<void>(keep_entries(files, number));  // or the next attempt could repeat the entry
  return written.error();
}

result<void> write_txn_entry(const txn_index_files& files, std::uint64_t number, const aborted_transaction& entry) {
  return write_entries(files, number, {&entry, 1});
}

result<void> finish_txn_index(const txn_index_files& files, std::uint64_t count) {
  if (auto kept = keep_entries(files, count); !kept) return kept;
  if (auto synced = files.entries->sync(); !synced) return synced;
  return files.checksums->sync();
}

}  // namespace jackdaw::log
