#include "plain_scan.hpp"

#include <algorithm>
#include <cstdint>

#include "plain_cursor.hpp"

namespace jackdaw::log {

namespace {

using plain::cursor;
using plain::skip_nullable;
using plain::take_varint;
using plain::zigzag_decoded;

// The headers have to end at `end`.
bool are_headers(cursor at, cursor end, std::uint64_t raw_count) noexcept {
  const std::int64_t count = zigzag_decoded(raw_count);
  if (count < 0 || count > end - at) return false;
  for (std::int64_t i = 0; i < count; ++i) {
    std::int64_t size = 0;
    if (!skip_nullable(at, end, size) || size < 0 || !skip_nullable(at, end, size)) return false;
  }
  return at == end;
}

struct limits {
  std::int64_t smallest = INT64_MAX;
  std::int64_t largest = INT64_MIN;
};

// One record's fields; they must end where its length says.
inline bool scan_record(cursor at, cursor end, std::int64_t index, bool key_required, limits& deltas) noexcept {
  if (at++ >= end) return false;  // attributes: nothing is defined
  std::uint64_t raw = 0;
  if (!take_varint(at, end, raw)) return false;
  const std::int64_t delta = zigzag_decoded(raw);
  deltas.smallest = std::min(deltas.smallest, delta);
  deltas.largest = std::max(deltas.largest, delta);
  if (!take_varint(at, end, raw) || zigzag_decoded(raw) != index) return false;
  std::int64_t size = 0;
  if (!skip_nullable(at, end, size) || (key_required && size < 0)) return false;
  if (!skip_nullable(at, end, size)) return false;
  if (!take_varint(at, end, raw)) return false;
  return raw == 0 ? at == end : are_headers(at, end, raw);
}

}  // namespace

std::optional<timestamp_ms> scan_plain_records(const protocol::batch_view& batch, bytes_view records,
                                               const protocol::record_rules& rules) noexcept {
  auto at = reinterpret_cast<cursor>(records.data());
  const cursor end = at + records.size();
  const std::int64_t count = batch.record_count();
  limits deltas;
  for (std::int64_t index = 0; index < count; ++index) {
    std::uint64_t raw = 0;
    if (!take_varint(at, end, raw)) return std::nullopt;
    const std::int64_t size = zigzag_decoded(raw);
    if (size < 0 || size > end - at) return std::nullopt;
    if (!scan_record(at, at + size, index, rules.keys_required, deltas)) return std::nullopt;
    at += size;
  }
  if (at != end || count <= 0) return std::nullopt;
  std::int64_t smallest = 0;
  std::int64_t largest = 0;
  const std::int64_t base = batch.base_timestamp().value;
  if (__builtin_add_overflow(base, deltas.smallest, &smallest)) return std::nullopt;
  if (__builtin_add_overflow(base, deltas.largest, &largest)) return std::nullopt;
  if (smallest < rules.earliest.value || largest > rules.latest.value) return std::nullopt;
  return timestamp_ms{largest};
}

}  // namespace jackdaw::log
