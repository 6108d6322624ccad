#include "jackdaw/log/empty_batches.hpp"

#include <algorithm>
#include <cstring>
#include <utility>
#include <vector>

#include "jackdaw/log/mirrored_batches.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "newest_batch.hpp"
#include "read_only_file.hpp"

namespace jackdaw::log {
namespace {

// Several ranges of a file, one after the other. A response that ended with each range would cost a round trip for
// every short-lived producer of a compacted topic.
class joined_ranges final : public read_only_file {
 public:
  struct part {
    std::uint64_t start;  // in this file
    byte_range source;
  };

  joined_ranges(std::shared_ptr<file> source, std::vector<part> parts, std::uint64_t size_bytes)
      : source_(std::move(source)), parts_(std::move(parts)), size_bytes_(size_bytes) {}

  // Reads the omitted bytes too and moves the parts together, because a part can be as small as one batch.
  result<std::size_t> read_at(mutable_bytes into, std::uint64_t position) override {
    std::size_t filled = 0;
    while (filled < into.size() && position + filled < size_bytes_) {
      auto next = std::prev(std::ranges::upper_bound(parts_, position + filled, {}, &part::start));
      const std::uint64_t first = next->source.position + (position + filled - next->start);
      const std::uint64_t end = std::min(first + (into.size() - filled), parts_.back().source.end);
      const auto window = into.subspan(filled, end - first);
      const auto count = source_->read_at(window, first);
      if (!count) return count.error();
      if (*count != window.size()) break;
      for (; next != parts_.end() && next->source.position < end; ++next) {
        const std::uint64_t from = std::max(next->source.position, first);
        const std::uint64_t size = std::min(next->source.end, end) - from;
        std::memmove(into.data() + filled, window.data() + (from - first), size);
        filled += size;
      }
    }
    return filled;
  }
  result<std::uint64_t> size() override { return size_bytes_; }

 private:
  std::shared_ptr<file> source_;
  std::vector<part> parts_;
  std::uint64_t size_bytes_;
};

}  // namespace

void omit_batches(read_slice& slice, std::span<const byte_range> omitted) {
  const std::uint64_t end = slice.position + slice.size_bytes;
  auto next = std::ranges::upper_bound(omitted, slice.position, {}, &byte_range::end);
  if (slice.empty() || next == omitted.end() || next->position >= end) return;
  std::vector<joined_ranges::part> parts;
  std::uint64_t size_bytes = 0;
  for (std::uint64_t at = slice.position; at < end;) {
    const byte_range gap = next != omitted.end() && next->position < end ? *next++ : byte_range{end, end};
    if (at < gap.position) {
      parts.push_back({size_bytes, {at, gap.position}});
      size_bytes += gap.position - at;
    }
    at = gap.end;
  }
  slice.content = parts.empty() ? slice_content::no_records : slice_content::mixed;
  slice.size_bytes = static_cast<std::uint32_t>(size_bytes);
  slice.position = parts.size() == 1 ? parts.front().source.position : 0;
  if (parts.size() > 1) slice.file = std::make_shared<joined_ranges>(slice.file, std::move(parts), size_bytes);
}

offset end_of_records(const protocol::batch_view& batch) {
  protocol::record_reader reader;
  if (!reader.open(batch)) return batch.next_offset();
  offset end = batch.base_offset();
  for (protocol::record_view record;;) {
    const auto found = reader.skim(record);
    if (!found) return batch.next_offset();
    if (!*found) return end;
    end = std::max(end, record.offset + 1);
  }
}

read_slice empty_batch_slice(offset end, leader_epoch epoch) {
  const auto batch = gap_filler(end - 1, epoch);
  return {.file = copy_to_memory(batch, 0),
          .size_bytes = static_cast<std::uint32_t>(batch.size()),
          .end = end,
          .content = slice_content::no_records};
}

}  // namespace jackdaw::log
