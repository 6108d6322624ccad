#include "jackdaw/log/last_batch.hpp"

#include <algorithm>

#include "log_upkeep.hpp"

namespace jackdaw::log {
namespace {

// Starts before the last index entry, so that it also sees the predecessor of an indexed last batch.
std::optional<batch_after_gap> scan_last_batches(const segment_view& v) {
  const auto indexed = boundary_at_or_before(v, v.size_bytes - 1, wait_mode::may_wait);
  if (!indexed) return std::nullopt;
  const auto start = **indexed == 0 ? indexed : boundary_at_or_before(v, **indexed - 1, wait_mode::may_wait);
  if (!start) return std::nullopt;
  batch_after_gap last{v.base, v.base, v.base};
  for (header_scanner headers(*v.log_file, **start, v.size_bytes, wait_mode::may_wait);;) {
    const auto step = headers.next();
    if (!step || *step != scan_step::found) return step && *step == scan_step::end ? std::optional(last) : std::nullopt;
    last = {last.end, headers.header().base_offset(), headers.header().next_offset(), headers.header().crc()};
  }
}

std::optional<batch_after_gap> read_last_batch(partition_log& log) {
  auto* s = log_upkeep::state_of(log);
  if (s == nullptr || s->last().size_bytes() == 0) return std::nullopt;
  const auto view = s->last().view(log_upkeep::disk_of(log), log.directory());
  auto last = view ? scan_last_batches(*view) : std::nullopt;
  log.release_files();
  return last && last->end == log.log_end_offset() ? last : std::nullopt;
}

}  // namespace

std::optional<std::uint32_t> last_batch_crc(partition_log& log) {
  return read_last_batch(log).transform([](const batch_after_gap& last) { return last.crc; });
}

std::optional<batch_after_gap> find_last_batch_after_gap(partition_log& log, offset checkpointed_high_watermark) {
  auto last = read_last_batch(log);
  if (!last) return std::nullopt;
  last->gap_start = std::max(last->gap_start, log.log_start_offset());
  // A high watermark is a batch boundary. Mirrored and restored batches have real gaps, and the checkpoint may be old.
  const bool is_foreign = log.epochs().latest().value_or(leader_epoch{}) < log.config().foreign.below_epoch;
  const bool may_be_old = is_foreign && checkpointed_high_watermark <= last->gap_start;
  last->is_suspect = checkpointed_high_watermark != last->end && !may_be_old;
  return last->gap_start < last->base ? last : std::nullopt;
}

}  // namespace jackdaw::log
