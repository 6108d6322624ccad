#include "txn_index.hpp"

#include <array>

#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::log {

namespace {

constexpr std::int16_t entry_version = 0;

}  // namespace

result<std::vector<aborted_transaction>> read_txn_index(disk& d, const std::string& path) {
  auto content = read_whole(d, path);
  if (!content && content.error().code == errc::not_found) return std::vector<aborted_transaction>{};
  if (!content) return content.error();
  std::vector<aborted_transaction> entries;
  protocol::reader r(*content);
  while (r.remaining() >= txn_index_entry_bytes) {
    if (r.fixed<std::int16_t>() != entry_version) return fail(errc::corrupt, path + " has an entry of unknown version");
    const producer_id id{r.fixed<std::int64_t>()};
    const offset first{r.fixed<std::int64_t>()};
    const offset last{r.fixed<std::int64_t>()};
    entries.push_back({id, first, last, offset{r.fixed<std::int64_t>()}});
  }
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

result<std::shared_ptr<file>> truncate_txn_index(disk& d, const std::string& path, offset end) {
  auto entries = read_txn_index(d, path);
  if (!entries) return entries.error();
  std::size_t kept = 0;
  offset last_marker = no_offset;
  while (kept < entries->size() && (*entries)[kept].last_offset < end && may_follow((*entries)[kept], last_marker)) {
    last_marker = (*entries)[kept++].last_offset;
  }
  if (kept == entries->size()) return std::shared_ptr<file>();
  auto opened = d.open(path, open_mode::write_existing);
  if (!opened) return opened.error();
  if (auto cut = (*opened)->truncate(kept * txn_index_entry_bytes); !cut) return cut.error();
  return opened;
}

}  // namespace jackdaw::log
