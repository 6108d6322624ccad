#include "log_index.hpp"

#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/wire.hpp"
#include "log_files.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::size_t transaction_entry_bytes = 34;  // int16 version, int64 producer, first, last, last stable offset
constexpr std::size_t producer_entry_bytes = 46;

failure damaged(const std::string& path, const std::string& what) { return {exit_status::failed, path + ": " + what}; }

std::int64_t base_of_index(const std::string& path) {
  if (const auto base = base_offset_of(path)) return *base;
  throw damaged(path, "file name is not a base offset");
}

// Entries of a fixed size; the index of an active segment is longer than what is used, with zeros at its end.
std::size_t used_entries(bytes_view bytes, std::size_t entry_bytes) {
  std::size_t count = bytes.size() / entry_bytes;
  const auto is_zero = [&](std::size_t i) {
    const bytes_view entry = bytes.subspan(i * entry_bytes, entry_bytes);
    return std::all_of(entry.begin(), entry.end(), [](std::byte b) { return b == std::byte{0}; });
  };
  while (count > 0 && is_zero(count - 1)) --count;
  return count;
}

}  // namespace

file_entries<offset_index_entry> read_offset_index(const std::string& path) {
  const auto file = mapped_file::open(path);
  const auto base = base_of_index(path);
  file_entries<offset_index_entry> out;
  protocol::reader in(file.bytes());
  for (std::size_t i = 0, n = used_entries(file.bytes(), offset_entry_bytes); i < n; ++i) {
    const offset_index_entry e{base + in.fixed<std::int32_t>(), in.fixed<std::int32_t>()};
    if (e.offset <= (i == 0 ? -1 : out.entries.back().offset) && !out.damage)
      out.damage = damaged(path, "entry " + std::to_string(i) + " has a non-increasing offset");
    out.entries.push_back(e);
  }
  return out;
}

file_entries<time_index_entry> read_time_index(const std::string& path) {
  const auto file = mapped_file::open(path);
  const auto base = base_of_index(path);
  file_entries<time_index_entry> out;
  protocol::reader in(file.bytes());
  for (std::size_t i = 0, n = used_entries(file.bytes(), time_entry_bytes); i < n; ++i) {
    const time_index_entry e{in.fixed<std::int64_t>(), base + in.fixed<std::int32_t>()};
    if (i != 0 && e.timestamp < out.entries.back().timestamp && !out.damage)
      out.damage = damaged(path, "entry " + std::to_string(i) + " has a decreasing timestamp");
    out.entries.push_back(e);
  }
  return out;
}

file_entries<transaction_index_entry> read_transaction_index(const std::string& path) {
  const auto file = mapped_file::open(path);
  file_entries<transaction_index_entry> out;
  protocol::reader in(file.bytes());
  const auto next = [&in] { return in.fixed<std::int64_t>(); };
  while (in.remaining() >= transaction_entry_bytes) {
    const auto version = in.fixed<std::int16_t>();
    if (version != 0) throw damaged(path, "unsupported entry version " + std::to_string(version));
    out.entries.push_back({next(), next(), next(), next()});
  }
  if (in.remaining() != 0) out.damage = damaged(path, "last entry is truncated");
  return out;
}

file_entries<producer_snapshot_entry> read_producer_snapshot(const std::string& path) {
  const auto file = mapped_file::open(path);
  protocol::reader in(file.bytes());
  const auto version = in.fixed<std::int16_t>();
  const auto crc = in.fixed<std::uint32_t>();
  const std::size_t covered_from = in.position();
  if (!in.ok() || version != 1) throw damaged(path, "not a version 1 producer snapshot");
  if (crc != crc32c(file.bytes().subspan(covered_from))) throw damaged(path, "checksum mismatch");
  const std::size_t count = in.array_count(false, producer_entry_bytes);
  file_entries<producer_snapshot_entry> out;
  for (std::size_t i = 0; i < count && in.ok(); ++i) {
    out.entries.push_back({in.fixed<std::int64_t>(), in.fixed<std::int16_t>(), in.fixed<std::int32_t>(),
                           in.fixed<std::int64_t>(), in.fixed<std::int32_t>(), in.fixed<std::int64_t>(),
                           in.fixed<std::int32_t>(), in.fixed<std::int64_t>()});
  }
  in.expect_end();
  if (!in.ok()) out.damage = damaged(path, "fewer entries than the header declares");
  return out;
}

void dump_offset_index(const context& ctx, const std::string& path, const dump_options& o) {
  const auto index = read_offset_index(path);
  table rows({{"offset"}, {"position"}});
  for (const auto& e : index.entries) {
    if (e.offset >= o.from && e.offset < o.until) rows.add({e.offset, std::int64_t{e.position}});
  }
  ctx.print(rows);
  if (index.damage) throw *index.damage;
}

void dump_time_index(const context& ctx, const std::string& path, const dump_options& o) {
  const auto index = read_time_index(path);
  table rows({{"timestamp"}, {"time"}, {"offset"}});
  for (const auto& e : index.entries) {
    if (e.offset >= o.from && e.offset < o.until) rows.add({e.timestamp, format_time(e.timestamp), e.offset});
  }
  ctx.print(rows);
  if (index.damage) throw *index.damage;
}

void dump_transaction_index(const context& ctx, const std::string& path, const dump_options&) {
  const auto index = read_transaction_index(path);
  table rows({{"producer"}, {"first_offset"}, {"last_offset"}, {"last_stable_offset"}});
  for (const auto& e : index.entries) rows.add({e.producer, e.first_offset, e.last_offset, e.last_stable_offset});
  ctx.print(rows);
  if (index.damage) throw *index.damage;
}

void dump_producer_snapshot(const context& ctx, const std::string& path, const dump_options&) {
  const auto snapshot = read_producer_snapshot(path);
  table rows({{"producer"},
              {"epoch"},
              {"last_sequence"},
              {"last_offset"},
              {"offset_delta"},
              {"last_time"},
              {"coordinator_epoch"},
              {"open_transaction_from"}});
  for (const auto& e : snapshot.entries) {
    rows.add({e.producer, std::int64_t{e.epoch}, std::int64_t{e.last_sequence}, e.last_offset,
              std::int64_t{e.offset_delta}, format_time(e.last_time_ms), std::int64_t{e.coordinator_epoch},
              e.open_transaction_from < 0 ? cell{} : cell{e.open_transaction_from}});
  }
  ctx.print(rows);
  if (snapshot.damage) throw *snapshot.damage;
}

}  // namespace jackdaw::cli
