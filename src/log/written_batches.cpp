// Recovery without a reboot. The files are then as the last process wrote them, so corruption or a gap is no torn write
// even above the recovery point. Only the leader epoch checkpoint is as old as the last flush.
#include <algorithm>
#include <optional>

#include "log_opener.hpp"
#include "repair/segment_walk.hpp"

namespace jackdaw::log {
namespace {

// Completes a leader epoch history from batch headers. No checksum covers an epoch, so a batch counts only if it is in
// order with its neighbors. Pure.
class epoch_completion {
 public:
  struct batch {
    offset_range offsets;
    leader_epoch epoch;
  };

  // The batches start at `first`, and `history` is complete below `synced_end`.
  epoch_completion(leader_epochs& history, offset first, offset synced_end, bool allows_decrease)
      : history_(history),
        synced_end_(synced_end),
        allows_decrease_(allows_decrease),
        previous_{{first, first}, history.epoch_at(first - 1).value_or(leader_epoch{})} {}

  void add(batch next) {
    if (pending_) take(*pending_, next.epoch);
    pending_ = next;
  }
  // Returns the first offset at which an unknown epoch may have started.
  offset finish() {
    if (pending_) take(*pending_, pending_->epoch);
    return std::min(unknown_from_, previous_.offsets.end);
  }

 private:
  void take(const batch& b, leader_epoch next) {
    const bool is_synced = b.offsets.first < synced_end_;
    const bool is_listed = history_.epoch_at(b.offsets.first) == b.epoch;
    const bool is_ordered = previous_.epoch <= b.epoch && (b.epoch <= next || next < previous_.epoch);
    if (!allows_decrease_ && (!is_ordered || (is_synced && !is_listed))) {
      if (!is_synced) unknown_from_ = std::min(unknown_from_, previous_.offsets.end);
      return;
    }
    if (!is_synced && !is_listed && b.epoch.value() >= 0) {
      const bool is_new = b.epoch != previous_.epoch;
      if (is_new && b.offsets.first > previous_.offsets.end)
        unknown_from_ = std::min(unknown_from_, previous_.offsets.end);
      // Any later entries are of truncated batches.
      history_.truncate_from_end(is_new ? b.offsets.first : previous_.offsets.end);
      history_.assign(b.epoch, b.offsets.first);
    }
    previous_ = b;
  }

  leader_epochs& history_;
  offset synced_end_;
  bool allows_decrease_;
  batch previous_;
  std::optional<batch> pending_;
  offset unknown_from_{INT64_MAX};
};

// A corrupt batch still shows its epoch if its header fits between the neighbors.
result<void> add_segment_epochs(const segment_view& v, epoch_completion& epochs) {
  std::size_t seen = 0;
  const auto add_framed = [&](std::span<const corrupt_range> ranges) {
    for (; seen < ranges.size(); ++seen) {
      header_scanner headers(*v.log_file, ranges[seen].position, v.size_bytes, wait_mode::may_wait);
      if (const auto step = headers.next(); ranges[seen].is_framed && step && *step == scan_step::found)
        epochs.add({ranges[seen].offsets, headers.header().leader_epoch()});
    }
  };
  const auto ranges = walk_segment(v, 0, [&](const auto& batch, std::span<const corrupt_range> before) {
    add_framed(before);
    epochs.add({{batch.base_offset(), batch.next_offset()}, batch.leader_epoch()});
  });
  if (!ranges) return ranges.error().code == errc::unsupported ? result<void>() : ranges.error();
  add_framed(*ranges);
  return {};
}

}  // namespace

// Raises complete_end() if that can help. It reads the unsynced segments a second time, so it is only for corruption or
// a gap.
result<bool> log_opener::is_complete_up_to(offset end) {
  const bool may_be_written = options.recovery_point < end && end <= options.written_end;
  if (trusted_end || !may_be_written || content.has_failed_sync || imported) return end <= complete_end();
  const auto& segments = state().segments;
  const std::size_t first = state().segment_of(options.recovery_point);
  epoch_completion epochs(noted_epochs, segments[first].base(), options.recovery_point, content.allows_epoch_decrease);
  for (std::size_t i = first; i < segments.size(); ++i) {
    const offset base = segments[i].base();
    const auto size = d.file_size(segment_path(log.directory_, base, ".log"));
    if (!size) return size.error();
    segment whole(base, options.now);
    whole.set_found(base + std::min<std::int64_t>(next_records(i) - base, std::int64_t{INT32_MAX} + 1), *size);
    const auto view = whole.view(d, log.directory_);
    if (auto added = view ? add_segment_epochs(*view, epochs) : view.error(); !added) return added.error();
  }
  // With a wrong history, replicas could diverge unnoticed. It is safer to fetch the rest from them again.
  const offset known_end = epochs.finish();
  trusted_end = options.is_replicated ? std::min(options.written_end, known_end) : options.written_end;
  return end <= complete_end();
}

}  // namespace jackdaw::log
