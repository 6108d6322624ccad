// Reads that wait for the disk (read.hpp).
#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/compaction.hpp"
#include "jackdaw/log/empty_batches.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/log/read.hpp"
#include "segment_view.hpp"

namespace jackdaw::log {

namespace {

struct boundary {
  std::uint64_t position;
  offset next;
};

void end_slice_at(read_slice& slice, boundary at, bool is_corrupt) {
  if (is_corrupt) slice.damaged_at = at.next;
  slice.end = at.next;
  slice.size_bytes = static_cast<std::uint32_t>(at.position - slice.position);
  slice.more = true;
}

// Whether the batch that follows, if there is a readable one, starts below `at.next`.
bool is_overlapped(const segment_view& s, boundary at) {
  header_scanner headers(*s.log_file, at.position, s.size_bytes, wait_mode::may_wait);
  const auto step = headers.next();
  return step && *step == scan_step::found && headers.header().base_offset() < at.next;
}

// Whether the current batch, which ends above `from`, has a record at or above it.
result<bool> has_record_from(batch_stream& batches, offset from) {
  if (batches.batch().record_count() == 0) return false;
  if (from <= batches.batch().base_offset() || !is_sparse(batches.batch())) return true;
  if (auto loaded = batches.load(); !loaded) return loaded.error();
  return from < end_of_records(batches.batch());
}

// Collects the verified batches of a slice that have no record for the reader.
class empty_batch_list {
 public:
  void add(const batch_stream& batches) {
    if (ranges_.empty() || ranges_.back().end != batches.position()) ranges_.push_back({batches.position()});
    ranges_.back().end = batches.next_position();
    end_ = batches.batch().next_offset();
  }

  void apply(read_slice& slice, bool omits) const {
    slice.content = ranges_.empty() ? slice_content::records : slice_content::mixed;
    if (omits) omit_batches(slice, ranges_);
    // Not the segment's end: the next read must find out whether its last batches are lost.
    if (slice.content == slice_content::no_records) slice.end = std::min(slice.end, end_);
  }

 private:
  std::vector<byte_range> ranges_;
  offset end_;  // of the last one
};

// Reads the slice once, so that it is in the page cache, and ends it before the first corrupt batch. `from` is the
// requested offset. No checksum covers a base offset: a raised one shows as a gap that is followed by an overlap.
result<void> check(const segment_view& s, read_slice& slice, offset from, empty_batch_list& empty) {
  slice.file->prefetch(slice.position, slice.size_bytes);
  batch_stream batches(*slice.file, slice.position, slice.position + slice.size_bytes);
  std::optional<boundary> gap;  // before the previous batch
  for (boundary at{slice.position, from};;) {
    const auto step = batches.skim();
    if (!step) return step.error();
    if (*step == scan_step::end) {
      if (gap && is_overlapped(s, at)) end_slice_at(slice, *gap, true);
      return {};
    }
    if (*step != scan_step::found || !batches.validate()) {
      const auto is_legacy = is_legacy_message(*slice.file, at.position);  // then the next read fails in find_batch()
      if (!is_legacy) return is_legacy.error();
      end_slice_at(slice, at, !*is_legacy);
      return {};
    }
    const auto& batch = batches.batch();
    const bool overlaps = at.position != slice.position && batch.base_offset() < at.next;
    if (overlaps || batch.next_offset() > s.end) {
      end_slice_at(slice, overlaps ? gap.value_or(at) : at, true);
      return {};
    }
    const auto has_record = has_record_from(batches, from);
    if (!has_record) return has_record.error();
    if (!*has_record) empty.add(batches);
    gap = batch.base_offset() > at.next ? std::optional(at) : std::nullopt;
    at = {batches.next_position(), batch.next_offset()};
  }
}

}  // namespace

cold_read::cold_read(std::vector<std::unique_ptr<segment_view>> segments, offset from, std::uint32_t max_bytes,
                     offset upper_bound, bool min_one_batch, const partition_log& log)
    : segments_(std::move(segments)),
      from_(from),
      max_bytes_(max_bytes),
      upper_bound_(upper_bound),
      min_one_batch_(min_one_batch),
      truncations_(log.truncations()),
      compactions_(compactions(log)) {
  JD_ASSERT(!segments_.empty(), from.value(), upper_bound.value());
}
cold_read::cold_read(cold_read&&) noexcept = default;
cold_read& cold_read::operator=(cold_read&&) noexcept = default;
cold_read::~cold_read() = default;

// Prefetches up to max_bytes, because finding the last batch that fits would wait for the disk.
void cold_read::prefetch() const {
  for (const auto& segment : segments_) {
    const auto found = find_batch(*segment, from_, wait_mode::may_wait);
    if (!found) return;
    const batch_place& first = **found;
    if (first.size_bytes == 0) continue;  // a gap at the end of the segment
    if (first.size_bytes > max_bytes_ && !min_one_batch_) return;
    auto end = std::min(first.position + std::max(max_bytes_, first.size_bytes), segment->size_bytes);
    if (upper_bound_ < segment->end) {
      const auto bound = find_batch(*segment, upper_bound_, wait_mode::may_wait);
      if (bound) end = std::min(end, (*bound)->position);
    }
    if (first.position < end) segment->log_file->prefetch(first.position, end - first.position);
    return;
  }
}

result<read_slice> cold_read::run() {
  read_slice slice;
  for (const auto& segment : segments_) {
    auto found = make_slice(*segment, from_, max_bytes_, upper_bound_, min_one_batch_, wait_mode::may_wait);
    if (!found) return found.error();
    slice = std::move(found->slice);
    if (!slice.empty()) {
      empty_batch_list empty;
      if (auto checked = check(*segment, slice, std::max(from_, segment->base), empty); !checked)
        return checked.error();
      empty.apply(slice, omits_empty_batches_);
    }
    if (!found->past_end || upper_bound_ <= segment->end) break;
  }
  slice.truncations = truncations_;
  slice.compactions = compactions_;
  return slice;
}

}  // namespace jackdaw::log
