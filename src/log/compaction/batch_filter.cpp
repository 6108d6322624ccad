#include "batch_filter.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::log {

namespace {

namespace field = protocol::batch_field;
namespace bits = protocol::attribute_bits;

// So many keys' places in the map are fetched together: each is a line that isn't in the processor's cache.
constexpr std::size_t looked_up_together = 16;

struct looked_at {
  plain_record record;
  key_hash key;
};

void append(std::vector<std::byte>& to, bytes_view bytes) { to.insert(to.end(), bytes.begin(), bytes.end()); }

}  // namespace

bool batch_filter::stays(const batch_view& batch, const plain_record& record, const key_hash& key) noexcept {
  if (!record.has_key) return false;
  const auto newest = newest_.find(key);
  if (newest && batch.at_delta(record.offset_delta) < *newest) return false;
  if (record.has_value || !is_over(batch)) return true;
  removed_end_ = batch.next_offset();
  return false;
}

result<batch_filter::survivors> batch_filter::sift(const batch_view& batch, bytes_view records) {
  survivors out;
  std::array<looked_at, looked_up_together> next;
  record_walk all(records);
  const std::byte* run = records.data();  // what stays from here on isn't in kept_ yet
  const auto end_run = [&](const std::byte* end) { append(kept_, {run, end}); };
  kept_.clear();
  for (std::int32_t left = batch.record_count(); left > 0;) {
    const auto count = std::min<std::size_t>(next.size(), static_cast<std::size_t>(left));
    for (std::size_t i = 0; i < count; ++i) {
      if (!all.next(next[i].record)) return damaged_batch(batch, "a record is corrupt");
      next[i].key = hash_of_key(secret_, next[i].record.key);
      newest_.prefetch(next[i].key);
    }
    for (std::size_t i = 0; i < count; ++i) {
      const plain_record& record = next[i].record;
      if (!stays(batch, record, next[i].key)) {
        end_run(record.bytes.data());
        run = record.bytes.data() + record.bytes.size();
        out.is_all = false;
        continue;
      }
      ++out.count;
      out.largest_delta = std::max(out.largest_delta, record.timestamp_delta);
      out.has_tombstone = out.has_tombstone || !record.has_value;
    }
    left -= static_cast<std::int32_t>(count);
  }
  if (!all.at_end()) return damaged_batch(batch, "trailing bytes after the last record");
  if (!out.is_all) end_run(records.data() + records.size());
  out.records = out.is_all ? records : bytes_view(kept_);
  return out;
}

result<batch_fate> batch_filter::clean(const batch_view& batch, bool must_stay) {
  if (batch.record_count() == 0) return empty(batch, must_stay);
  const auto records = unpacker_.open(batch);
  if (!records) return records.error();
  const auto left = sift(batch, *records);
  if (!left) return left.error();
  if (left->count == 0) return empty(batch, must_stay);
  const bool sets_horizon = left->has_tombstone && !batch.has_delete_horizon();
  if (left->is_all && !sets_horizon) return batch_fate::stays;
  return rewrite(batch, *left, sets_horizon);
}

result<batch_fate> batch_filter::retire(const batch_view& marker, bool must_stay) {
  if (marker.record_count() == 0) return must_stay ? batch_fate::stays : batch_fate::goes;
  if (marker.has_delete_horizon()) {
    if (must_stay || !is_over(marker)) return batch_fate::stays;
    removed_end_ = marker.next_offset();
    return batch_fate::goes;
  }
  const auto records = unpacker_.open(marker);
  if (!records) return records.error();
  const std::int64_t delta = batch_view::wrapping_subtract(marker.max_timestamp().value, marker.base_timestamp().value);
  return rewrite(marker, {*records, marker.record_count(), delta, false, true}, true);
}

batch_fate batch_filter::empty(const batch_view& batch, bool must_stay) {
  if (!must_stay) return batch_fate::goes;
  if (batch.record_count() == 0) return batch_fate::stays;
  const bytes_view header = batch.bytes().first(protocol::batch_header_bytes);
  changed_.assign(header.begin(), header.end());
  store_be(changed_.data() + field::base_timestamp, batch.max_timestamp().value);
  store_be(changed_.data() + field::record_count, std::int32_t{0});
  seal(static_cast<std::uint16_t>(batch.attributes() & ~(bits::codec_mask | bits::delete_horizon)));
  return batch_fate::changes;
}

result<batch_fate> batch_filter::rewrite(const batch_view& batch, const survivors& left, bool sets_horizon) {
  const bytes_view header = batch.bytes().first(protocol::batch_header_bytes);
  changed_.assign(header.begin(), header.end());
  auto attributes = batch.attributes();
  bytes_view records = left.records;
  if (sets_horizon) {
    JD_ASSERT(!batch.has_delete_horizon(), batch.base_offset().value());
    records = count_from(batch_view::wrapping_subtract(batch.base_timestamp().value, horizon_.value), records);
    store_be(changed_.data() + field::base_timestamp, horizon_.value);
    attributes = static_cast<std::uint16_t>(attributes | bits::delete_horizon);
  }
  if (batch.timestamp_type() == protocol::timestamp_type::create_time) {
    const auto largest = batch_view::wrapping_add(batch.base_timestamp().value, left.largest_delta);
    store_be(changed_.data() + field::max_timestamp, largest);
  }
  store_be(changed_.data() + field::record_count, left.count);
  if (*batch.compressed_by() == protocol::codec::none) {
    append(changed_, records);
  } else if (auto packed = pack_.append({*batch.compressed_by(), {}}, records, changed_); !packed) {
    return packed.error();
  }
  seal(attributes);
  return batch_fate::changes;
}

// The same records with their timestamps relative to another base timestamp.
bytes_view batch_filter::count_from(std::int64_t earlier_by_ms, bytes_view records) {
  counted_anew_.clear();
  plain_record record;
  for (record_walk all(records); all.next(record);) {
    const std::int64_t delta = batch_view::wrapping_add(record.timestamp_delta, earlier_by_ms);
    const auto size = 1 + protocol::uvarint_size(protocol::zigzag(delta)) + record.rest.size();
    const std::size_t before = counted_anew_.size();
    const auto length = static_cast<std::int32_t>(size);
    counted_anew_.resize(before + protocol::uvarint_size(protocol::zigzag(length)) + size);
    protocol::writer out(mutable_bytes(counted_anew_).subspan(before));
    out.varint(length);
    out.fixed(record.attributes);
    out.varlong(delta);
    out.raw(record.rest);
    JD_ASSERT(before + out.written() == counted_anew_.size(), before, out.written(), counted_anew_.size());
  }
  return counted_anew_;
}

void batch_filter::seal(std::uint16_t attributes) {
  std::byte* const at = changed_.data();
  JD_ASSERT(changed_.size() <= INT32_MAX, changed_.size());
  store_be(at + field::length, static_cast<std::int32_t>(changed_.size() - protocol::batch_prefix_bytes));
  store_be(at + field::attributes, attributes);
  store_be(at + field::crc, crc32c(bytes_view(changed_).subspan(field::attributes)));
}

}  // namespace jackdaw::log
