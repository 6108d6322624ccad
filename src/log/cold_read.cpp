// Reads that wait for the disk (read.hpp).
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/log/read.hpp"
#include "segment_view.hpp"

namespace jackdaw::log {

namespace {

// Reads the slice once, so that it is in the page cache, and ends it before the first batch that is damaged. `from` is
// what its first batch holds.
result<void> check(read_slice& slice, offset from) {
  slice.file->prefetch(slice.position, slice.size_bytes);
  const std::uint64_t end = slice.position + slice.size_bytes;
  batch_stream batches(*slice.file, slice.position, end);
  for (offset next = from;;) {
    const std::uint64_t at = batches.next_position();
    const auto step = batches.next();
    if (!step) return step.error();
    if (*step == scan_step::end) return {};
    if (*step == scan_step::found && protocol::validate(batches.batch())) {
      next = batches.batch().next_offset();
      continue;
    }
    const auto is_legacy = is_legacy_message(*slice.file, at);  // then the next read fails in find_batch()
    if (!is_legacy) return is_legacy.error();
    if (!*is_legacy) slice.damaged_at = next;
    slice.end = next;
    slice.size_bytes = static_cast<std::uint32_t>(at - slice.position);
    slice.more = true;
    return {};
  }
}

}  // namespace

cold_read::cold_read(std::vector<std::unique_ptr<segment_view>> segments, offset from, std::uint32_t max_bytes,
                     offset upper_bound, bool min_one_batch, std::uint32_t truncations)
    : segments_(std::move(segments)),
      from_(from),
      max_bytes_(max_bytes),
      upper_bound_(upper_bound),
      min_one_batch_(min_one_batch),
      truncations_(truncations) {
  JD_ASSERT(!segments_.empty(), from.value(), upper_bound.value());
}
cold_read::cold_read(cold_read&&) noexcept = default;
cold_read& cold_read::operator=(cold_read&&) noexcept = default;
cold_read::~cold_read() = default;

result<read_slice> cold_read::run() {
  read_slice slice;
  for (const auto& segment : segments_) {
    auto found = make_slice(*segment, from_, max_bytes_, upper_bound_, min_one_batch_, wait_mode::may_wait);
    if (!found) return found.error();
    slice = std::move(found->slice);
    if (!found->past_end || upper_bound_ <= segment->end) break;
  }
  slice.truncations = truncations_;
  if (!slice.empty()) {
    if (auto checked = check(slice, from_); !checked) return checked.error();
  }
  return slice;
}

}  // namespace jackdaw::log
