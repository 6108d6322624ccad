#include "batch_filter.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "streamed_records.hpp"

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

void batch_filter::survivors::add(const plain_record& record) noexcept {
  ++count;
  largest_delta = std::max(largest_delta, record.timestamp_delta);
  has_tombstone = has_tombstone || !record.has_value;
}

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
      out.add(record);
    }
    left -= static_cast<std::int32_t>(count);
  }
  if (!all.at_end()) return damaged_batch(batch, "trailing bytes after the last record");
  if (!out.is_all) end_run(records.data() + records.size());
  out.records = out.is_all ? records : bytes_view(kept_);
  return out;
}

result<batch_filter::survivors> batch_filter::sift_streamed(const batch_view& batch) {
  survivors out;
  kept_indexes_.clear();
  const auto streamed = stream_records(batch, secret_, [&](const plain_record& record, const key_hash& key) {
    kept_indexes_.push_back(stays(batch, record, key));
    if (kept_indexes_.back()) out.add(record);
    return true;
  });
  if (!streamed) return streamed.error();
  out.is_all = out.count == batch.record_count();
  return out;
}

result<batch_fate> batch_filter::clean(const batch_view& batch, bool must_stay) {
  if (batch.record_count() == 0) return empty(batch, must_stay);
  const auto records = unpacker_.open(batch);
  if (!records) return records.error();
  const auto left = *records ? sift(batch, **records) : sift_streamed(batch);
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
  if (!*records) return damaged_batch(marker, "the transaction marker is too large");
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
  std::int64_t added_ms = 0;
  if (sets_horizon) {
    JD_ASSERT(!batch.has_delete_horizon(), batch.base_offset().value());
    added_ms = batch_view::wrapping_subtract(batch.base_timestamp().value, horizon_.value);
    store_be(changed_.data() + field::base_timestamp, horizon_.value);
    attributes = static_cast<std::uint16_t>(attributes | bits::delete_horizon);
  }
  if (batch.timestamp_type() == protocol::timestamp_type::create_time) {
    const auto largest = batch_view::wrapping_add(batch.base_timestamp().value, left.largest_delta);
    store_be(changed_.data() + field::max_timestamp, largest);
  }
  store_be(changed_.data() + field::record_count, left.count);
  if (!left.records) changed_.reserve(batch.size_bytes() + batch.size_bytes() / 8);  // growing would hold it twice
  if (auto written = write_records(batch, left, added_ms); !written) return written.error();
  seal(attributes);
  return batch_fate::changes;
}

// `added_ms` makes the timestamp deltas relative to another base timestamp.
result<void> batch_filter::write_records(const batch_view& batch, const survivors& left, std::int64_t added_ms) {
  protocol::record_writer out({*batch.compressed_by(), {}}, pack_, changed_);
  if (!left.records) {
    const auto copied = copy_kept_records(batch, kept_indexes_, added_ms, out);
    return copied ? out.finish() : copied;
  }
  if (added_ms == 0) return out.finish(*left.records);
  plain_record record;
  for (record_walk all(*left.records); all.next(record);) {
    const std::int64_t delta = batch_view::wrapping_add(record.timestamp_delta, added_ms);
    out.start_record(record.attributes, delta, record.offset_delta, record.tail.size());
    out.write(record.tail);
  }
  return out.finish();
}

void batch_filter::seal(std::uint16_t attributes) {
  std::byte* const at = changed_.data();
  JD_ASSERT(changed_.size() <= INT32_MAX, changed_.size());
  store_be(at + field::length, static_cast<std::int32_t>(changed_.size() - protocol::batch_prefix_bytes));
  store_be(at + field::attributes, attributes);
  store_be(at + field::crc, crc32c(bytes_view(changed_).subspan(field::attributes)));
}

}  // namespace jackdaw::log
