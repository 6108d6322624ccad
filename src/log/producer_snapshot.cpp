// Kafka's producer snapshot, version 1: int16 version, uint32 CRC-32C of what follows it, int32 count, entries.
#include <algorithm>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/protocol/wire.hpp"
#include "producer_table.hpp"

namespace jackdaw::log {

namespace {

constexpr std::int16_t snapshot_version = 1;
constexpr std::size_t version_bytes = 2;
constexpr std::size_t crc_covers_from = version_bytes + 4;
constexpr std::size_t producer_entry_bytes = 8 + 2 + 4 + 8 + 4 + 8 + 4 + 8;

// The append time replaces an old timestamp, so that the producer does not expire early after a restart. A recent one
// is kept, because DescribeProducers reports it.
timestamp_ms snapshot_timestamp_of(const producer_entry& entry) {
  constexpr std::int64_t recent_ms = 5000;
  return entry.last_timestamp.value < entry.last_seen.value - recent_ms ? entry.last_seen : entry.last_timestamp;
}

}  // namespace

std::vector<std::byte> producer_table::encode_snapshot() const {
  std::vector<producer_id> ids;
  for (const auto& [id, entry] : entries_) ids.push_back(id);
  if (expired_transactional_ && !entries_.contains(expired_transactional_->first))
    ids.push_back(expired_transactional_->first);
  std::sort(ids.begin(), ids.end());
  std::vector<std::byte> out(crc_covers_from + 4 + ids.size() * producer_entry_bytes);
  protocol::writer w(out);
  w.fixed(snapshot_version);
  w.fixed<std::uint32_t>(0);
  w.fixed(static_cast<std::int32_t>(ids.size()));
  for (const producer_id id : ids) {
    const auto live = entries_.find(id);
    const producer_entry& entry = live != entries_.end() ? live->second : expired_transactional_->second;
    const batch_memory last = entry.has_batches() ? entry.last_batch() : batch_memory{};
    w.fixed(id.value());
    w.fixed(entry.epoch.value());
    w.fixed(last.last_sequence);
    w.fixed(last.last_offset.value());
    w.fixed(last.offset_delta);
    w.fixed(snapshot_timestamp_of(entry).value);
    w.fixed(entry.coordinator_epoch);
    w.fixed(entry.transaction_start.value());
  }
  JD_ASSERT(w.written() == out.size(), w.written(), out.size(), entries_.size());
  store_be(out.data() + version_bytes, crc32c(bytes_view(out).subspan(crc_covers_from)));
  return out;
}

result<void> producer_table::decode_snapshot(bytes_view file, timestamp_ms now, std::int64_t expiration_ms) {
  clear();
  protocol::reader r(file);
  const auto damaged = [] { return fail(errc::corrupt, "the producer snapshot is corrupt"); };
  const auto version = r.fixed<std::int16_t>();
  const auto crc = r.fixed<std::uint32_t>();
  if (!r.ok() || version != snapshot_version || crc != crc32c(file.subspan(crc_covers_from))) return damaged();
  const auto count = r.fixed<std::int32_t>();
  if (!r.ok() || count < 0 || r.remaining() != static_cast<std::size_t>(count) * producer_entry_bytes) return damaged();
  for (std::int32_t i = 0; i < count; ++i) {
    const producer_id id{r.fixed<std::int64_t>()};
    producer_entry entry;
    batch_memory last;
    entry.epoch = producer_epoch{r.fixed<std::int16_t>()};
    last.last_sequence = r.fixed<std::int32_t>();
    last.last_offset = offset{r.fixed<std::int64_t>()};
    last.offset_delta = r.fixed<std::int32_t>();
    last.timestamp = entry.last_timestamp = {r.fixed<std::int64_t>()};
    entry.coordinator_epoch = r.fixed<std::int32_t>();
    entry.transaction_start = offset{r.fixed<std::int64_t>()};
    if (last.last_sequence >= 0) entry.remember(last);
    entry.last_seen = entry.last_timestamp;
    entry.may_be_aborted = entry.is_transactional() && entry.transaction_start == no_offset;
    if (entry.transaction_start != no_offset) open_.emplace(entry.transaction_start, id);
    if (entry.is_transactional()) transactions_end_ = offset{INT64_MAX};
    entries_.insert_or_assign(id, entry);
  }
  expire(now, expiration_ms);
  return {};
}

result<std::vector<producer_description>> describe_snapshot(bytes_view snapshot) {
  producer_table producers;
  if (auto decoded = producers.decode_snapshot(snapshot, timestamp_ms{0}, INT64_MAX); !decoded) return decoded.error();
  return producers.describe();
}

result<std::vector<std::byte>> as_foreign_snapshot(bytes_view snapshot) {
  producer_table producers;
  if (auto decoded = producers.decode_snapshot(snapshot, timestamp_ms{0}, INT64_MAX); !decoded) return decoded.error();
  for (const auto& producer : producers.describe()) producers.forget_all_but_transaction(producer.id);
  return producers.encode_snapshot();
}

}  // namespace jackdaw::log
