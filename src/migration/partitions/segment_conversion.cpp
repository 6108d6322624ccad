#include "segment_conversion.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "../state/batch_file.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::migration::partitions {
namespace {

constexpr std::size_t conversion_chunk_bytes = 1U << 20U;

// The .index and .timeindex of a new segment. They take at most 10 MiB for a segment of 2 GiB.
class converted_indexes {
 public:
  void add(const protocol::batch_view& batch, offset base, std::uint64_t position) {
    constexpr std::uint64_t interval_bytes = 4096;  // the default of index.interval.bytes
    const auto relative = static_cast<std::uint32_t>(batch.last_offset() - base);
    if (batch.max_timestamp().value > max_timestamp_) {
      max_timestamp_ = batch.max_timestamp().value;
      max_timestamp_offset_ = relative;
    }
    if (position - indexed_position_ <= interval_bytes) return;
    indexed_position_ = position;
    append(offsets_, relative);
    append(offsets_, static_cast<std::uint32_t>(position));
    add_time_entry();
  }

  // Also call it after the last batch: retention reads the segment's largest timestamp from the last entry.
  void add_time_entry() {
    if (max_timestamp_ <= indexed_timestamp_) return;
    indexed_timestamp_ = max_timestamp_;
    append(times_, max_timestamp_);
    append(times_, max_timestamp_offset_);
  }

  bytes_view offsets() const noexcept { return offsets_; }
  bytes_view times() const noexcept { return times_; }

 private:
  template <class T>
  static void append(std::vector<std::byte>& to, T value) {
    to.resize(to.size() + sizeof value);
    store_be(to.data() + to.size() - sizeof value, value);
  }

  std::vector<std::byte> offsets_;
  std::vector<std::byte> times_;
  std::uint64_t indexed_position_ = 0;
  std::int64_t indexed_timestamp_ = -1;
  std::int64_t max_timestamp_ = -1;
  std::uint32_t max_timestamp_offset_ = 0;
};

// The check and the conversion both run this, so they cannot disagree. Without `output`, it only counts.
class segment_rewriter {
 public:
  segment_rewriter(const kafka_segment& segment, log::file* output)
      : segment_(segment), output_(output), next_(segment.base) {}

  result<void> run(log::disk& d, const std::string& path) {
    auto input = batch_file::open(d, path);
    if (!input) return input.error();
    estimate_.size_bytes = input->size();
    auto done = copy_batches(*input);
    if (!done && done.error().code == errc::corrupt)
      return fail(errc::corrupt, fmt::format("{} at position {} ({})", path, position_, done.error().detail));
    if (!done) return done;
    indexes_.add_time_entry();
    estimate_.index_bytes = indexes_.offsets().size() + indexes_.times().size();
    return flush();
  }

  const segment_estimate& estimate() const noexcept { return estimate_; }
  const converted_indexes& indexes() const noexcept { return indexes_; }

 private:
  result<void> copy_batches(batch_file& input) {
    while (position_ < input.size()) {
      const auto found = input.batch_at(position_);
      if (!found) return found.error();
      if (!found->has_value()) return segment_.may_be_torn ? copy_tail(input) : reject_invalid_batch(input);
      const auto batch = to_record_batch(**found);
      if (!batch) return fail(errc::corrupt, batch.error().detail);
      if (auto added = add(*batch); !added) return added;
      position_ += (*found)->size_bytes();
    }
    return {};
  }

  result<protocol::batch_view> to_record_batch(const protocol::batch_view& stored) {
    if (stored.magic() == protocol::batch_magic) return stored;
    estimate_.has_legacy_messages = true;
    // A follower whose log starts inside a compressed message stores all of it. Kafka does not serve the records below
    // the log start offset, and a batch cannot start before its segment.
    const bool starts_log = segment_.is_oldest && position_ == 0;
    return protocol::convert_legacy_message(stored.bytes(), protocol::record_reader::memory_limit_bytes_default,
                                            builder_, starts_log ? std::optional(segment_.base) : std::nullopt);
  }

  result<void> add(const protocol::batch_view& batch) {
    const offset first = batch.base_offset();
    if (first < next_ || first - segment_.base > INT32_MAX || batch.last_offset() < first ||
        batch.last_offset() - segment_.base > INT32_MAX)
      return fail(errc::corrupt, "offsets are out of order, or exceed the range of a segment");
    next_ = batch.next_offset();
    indexes_.add(batch, segment_.base, estimate_.converted_bytes);
    return write(batch.bytes());
  }

  result<void> reject_invalid_batch(batch_file& input) {
    if (input.size() - position_ >= protocol::batch_peek_bytes) {
      const auto head = input.read(position_, protocol::batch_peek_bytes);
      if (!head) return head.error();
      if (protocol::peek_batch_size(*head) && head->back() < std::byte{2}) estimate_.has_legacy_messages = true;
    }
    return fail(errc::corrupt, "a message is incomplete or has a wrong CRC");
  }

  // The conversion discards nothing. Recovery decides whether these bytes are a torn write.
  result<void> copy_tail(batch_file& input) {
    while (estimate_.has_legacy_messages && position_ < input.size()) {
      const auto chunk =
          input.read(position_, std::min<std::uint64_t>(conversion_chunk_bytes, input.size() - position_));
      if (!chunk) return chunk.error();
      if (auto written = write(*chunk); !written) return written;
      position_ += chunk->size();
    }
    return {};
  }

  result<void> write(bytes_view bytes) {
    estimate_.converted_bytes += bytes.size();
    if (output_ == nullptr) return {};
    unwritten_.insert(unwritten_.end(), bytes.begin(), bytes.end());
    return unwritten_.size() < conversion_chunk_bytes ? result<void>() : flush();
  }

  result<void> flush() {
    if (unwritten_.empty()) return {};
    const bytes_view parts[] = {unwritten_};
    auto written = output_->write_at(parts, estimate_.converted_bytes - unwritten_.size());
    unwritten_.clear();
    return written;
  }

  const kafka_segment& segment_;
  log::file* output_;
  offset next_;
  std::uint64_t position_ = 0;  // in the input
  segment_estimate estimate_;
  converted_indexes indexes_;
  protocol::batch_builder builder_;
  std::vector<std::byte> unwritten_;
};

// Whether a consumer gets the same records from both, starting at offset `from`.
bool has_same_records(const protocol::batch_view& old, const protocol::batch_view& converted, offset from,
                      protocol::record_reader& reader) {
  if (old.magic() == protocol::batch_magic) return std::ranges::equal(old.bytes(), converted.bytes());
  const auto expected = protocol::read_legacy_records(old.bytes(), protocol::record_reader::memory_limit_bytes_default);
  if (!expected || converted.magic() != protocol::batch_magic || !reader.open(converted)) return false;
  const auto is_same = [](std::optional<bytes_view> a, std::optional<bytes_view> b) {
    return a && b ? as_text(*a) == as_text(*b) : !a && !b;
  };
  protocol::record_view record;
  for (const auto& one : expected->records) {
    if (one.offset < from) continue;
    const auto found = reader.next(record);
    if (!found || !*found || record.offset != one.offset || record.timestamp != one.timestamp ||
        !is_same(record.key, one.key) || !is_same(record.value, one.value))
      return false;
  }
  if (record.offset != converted.last_offset()) return false;
  const auto has_more = reader.next(record);
  return has_more && !*has_more;
}

// The rename destroys the original, so the new file is first read back and decoded.
result<void> verify_converted_segment(log::disk& d, const kafka_segment& segment) {
  auto old = batch_file::open(d, segment.path(".log"));
  auto converted = batch_file::open(d, segment.temporary_path());
  if (!old || !converted) return old ? converted.error() : old.error();
  protocol::record_reader reader;
  for (std::uint64_t from = 0, to = 0;;) {
    const auto expected = old->batch_at(from);
    const auto found = converted->batch_at(to);
    if (!expected || !found) return expected ? found.error() : expected.error();
    if (!*expected && !*found && old->size() - from == converted->size() - to) return {};
    if (!*expected || !*found || !has_same_records(**expected, **found, segment.base, reader)) {
      return fail(errc::corrupt, fmt::format("the converted copy of {} differs from the original at position {}",
                                             segment.path(".log"), from));
    }
    from += (*expected)->size_bytes();
    to += (*found)->size_bytes();
  }
}

// Kafka and Jackdaw rebuild missing indexes, but trust existing ones, so the old ones are removed first. The .txnindex
// stays: it has offsets but no positions, and without it read_committed consumers would get aborted records.
result<void> swap_converted_segment(log::disk& d, const kafka_segment& segment, const converted_indexes& indexes) {
  for (const char* suffix : {".index", ".timeindex"}) {
    auto removed = d.remove(segment.path(suffix));
    if (!removed && removed.error().code != errc::not_found) return removed;
    if (auto synced = d.sync_directory(segment.directory); !synced) return synced;
  }
  if (auto renamed = d.rename(segment.temporary_path(), segment.path(".log")); !renamed) return renamed;
  if (auto synced = d.sync_directory(segment.directory); !synced) return synced;
  if (auto written = log::replace_file(d, segment.path(".timeindex"), indexes.times(), true); !written) return written;
  return log::replace_file(d, segment.path(".index"), indexes.offsets(), true);
}

}  // namespace

std::string kafka_segment::path(const char* suffix) const {
  return fmt::format("{}/{:020}{}", directory, base.value(), suffix);
}

result<segment_estimate> estimate_conversion(log::disk& d, const kafka_segment& segment, const std::string& path) {
  segment_rewriter rewriter(segment, nullptr);
  const auto done = rewriter.run(d, path);
  // A corrupt segment that needs no conversion is left to recovery, like all that the import does not read.
  if (!done && (done.error().code != errc::corrupt || rewriter.estimate().has_legacy_messages)) return done.error();
  return rewriter.estimate();
}

result<void> convert_segment(log::disk& d, const kafka_segment& segment) {
  const auto output = d.open(segment.temporary_path(), log::open_mode::truncate);
  if (!output) return output.error();
  segment_rewriter rewriter(segment, output->get());
  auto done = rewriter.run(d, segment.path(".log"));
  if (done) done = (*output)->sync();
  if (done) done = verify_converted_segment(d, segment);
  if (done) done = swap_converted_segment(d, segment, rewriter.indexes());
  if (!done) static_cast<void>(d.remove(segment.temporary_path()));  // Kafka may need the space
  return done;
}

}  // namespace jackdaw::migration::partitions
