// recovery_action::keep_corrupt_ranges. Corruption below the recovery point must not end the log.
#include <algorithm>
#include <array>
#include <utility>

#include "repair/segment_walk.hpp"
#include "segment_recovery.hpp"

namespace jackdaw::log {

result<void> segment_recovery::keep_corrupt_ranges() {
  // Only if the batches contradict each other, because the checkpoint has no checksum either.
  const bool corrects_epochs = facts_.fault == batch_fault::invalid_offsets && !opener_.content.allows_epoch_decrease;
  const auto is_kept = note_complete_batches(corrects_epochs);
  if (!is_kept) return is_kept.error();
  opener_.epochs() = epochs_before_;
  opener_.epochs().truncate_from_end(own().base());
  restore_epochs_from(own().base());
  facts_.is_salvaged = true;
  return *is_kept ? scan() : result<void>();
}

// Notes the batches again from before the last scan, and each corrupt range as one batch. False if it has stopped at a
// range that has to be truncated.
result<bool> segment_recovery::note_complete_batches(bool corrects_epochs) {
  segment& s = own();
  const offset end = s.base() + std::min<std::int64_t>(next_records() - s.base(), std::int64_t{INT32_MAX} + 1);
  const auto walk_from_before = [&](std::uint64_t limit) -> result<std::vector<corrupt_range>> {
    const auto rewound = rewind_before(limit);
    auto view = rewound ? s.view(opener_.d, directory()) : rewound.error();
    if (!view) return view.error();
    view->size_bytes = file_size_;
    view->end = end;
    return walk_segment(*view, s.size_bytes(), {});
  };
  auto ranges = walk_from_before(scanned_from_);
  // Only an intact batch or the segment's base shows at which offset a range starts.
  if (ranges && s.size_bytes() != 0 && !ranges->empty() && ranges->front().position == s.size_bytes())
    ranges = walk_from_before(0);
  if (!ranges) return ranges.error().code == errc::unsupported ? result<bool>(true) : ranges.error();
  for (const corrupt_range& found : *ranges) {
    if (auto noted = note_intact_batches(found.position, corrects_epochs); !noted) return noted.error();
    if (s.size_bytes() != found.position || s.end() >= expected_.complete_below || found.size_bytes == 0) return true;
    const auto range = complete_part(found);
    if (!range) return range.error();
    if (range->size_bytes == 0 || s.end() >= range->offsets.end || range->offsets.end > end) return false;
    opener_.report.corrupt_batches.push_back(s.end());
    s.note_batch({s.end(), range->offsets.end - 1, static_cast<std::uint32_t>(range->size_bytes), {-1}}, UINT32_MAX);
  }
  if (auto noted = note_intact_batches(file_size_, corrects_epochs); !noted) return noted.error();
  return true;
}

// Notes the complete batches before `end_position`, whose checksums the caller has verified. No checksum covers a
// batch's base offset or epoch, so the checkpoints may have to correct them.
result<void> segment_recovery::note_intact_batches(std::uint64_t end_position, bool corrects_epochs) {
  segment& s = own();
  const auto known = bounds();
  header_scanner headers(*s.open_log_file(), s.size_bytes(), end_position, wait_mode::may_wait);
  const auto correct = [&](const std::string& name, std::size_t field, auto found, auto expected) -> result<void> {
    if (found == expected) return {};
    opener_.say("corrected the " + name + " of the batch at position " + std::to_string(headers.position()) + " from " +
                std::to_string(found.value()) + " to " + std::to_string(expected.value()));
    std::array<std::byte, sizeof(expected.value())> bytes{};
    store_be(bytes.data(), expected.value());
    const auto written = s.open_log_file()->write_at(std::array{bytes_view(bytes)}, headers.position() + field);
    return written ? s.open_log_file()->sync() : written;
  };
  for (;;) {
    const auto step = headers.next();
    if (!step) return step.error();
    if (*step != scan_step::found) return {};
    const auto& batch = headers.header();
    const offset base = known.is_displaced(batch, s.end()) ? s.end() : batch.base_offset();
    const offset last = base + batch.last_offset_delta();
    if (base < s.end() || last >= expected_.complete_below) return {};
    const auto epoch = corrects_epochs ? opener_.noted_epochs.epoch_at(base) : std::nullopt;
    auto done = correct("base offset", protocol::batch_field::base_offset, batch.base_offset(), base);
    if (done && epoch)
      done = correct("leader epoch", protocol::batch_field::leader_epoch, batch.leader_epoch(), *epoch);
    if (!done) return done;
    s.note_batch({base, last, headers.size_bytes(), batch.max_timestamp()}, opener_.interval());
  }
}

// The part of a corrupt range that is no torn write, if something shows where that ends: an intact batch, the next
// segment, or a batch inside the range that ends at the recovery point. Otherwise an empty range.
result<corrupt_range> segment_recovery::complete_part(corrupt_range range) {
  const offset synced_end = opener_.report.synced_end;
  if (range.position + range.size_bytes == file_size_)
    range.offsets.end = index_ + 1 < segments().size() ? segments()[index_ + 1].base() : offset{INT64_MAX};
  if (range.offsets.end != offset{INT64_MAX} && range.offsets.end <= expected_.complete_below) return range;
  const auto size_bytes = std::exchange(range.size_bytes, 0);
  if (synced_end <= range.offsets.first) return range;
  if (range.is_unreadable) {
    // A truncation would need a copy of these bytes. After a clean shutdown, the log ends at the recovery point.
    const auto& content = opener_.content;
    const bool is_end_known = expected_.was_clean && !content.recovery_limit && !content.snapshots.empty() &&
                              content.snapshots.back() == synced_end;
    if (!is_end_known) return range;
    range.offsets.end = synced_end;
    range.size_bytes = size_bytes;
    return range;
  }
  const auto last =
      find_valid_batch(*own().open_log_file(), range.position, file_size_, range.offsets.first, synced_end);
  if (!last) return last.error();
  if (!*last) return range;
  range.offsets.end = synced_end;
  range.size_bytes = (*last)->position + (*last)->size_bytes - range.position;
  return range;
}

}  // namespace jackdaw::log
