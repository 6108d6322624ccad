#include "jackdaw/log/range_copy.hpp"

#include <algorithm>

#include "jackdaw/log/compaction.hpp"
#include "jackdaw/log/empty_batches.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/log/removals.hpp"

namespace jackdaw::log {
namespace {

// Appends a batch without records, timestamps or a producer. With `corrupt`, it contains those bytes and a wrong CRC.
void append_stand_in(std::vector<std::byte>& out, offset_range offsets, leader_epoch epoch,
                     std::optional<bytes_view> corrupt = std::nullopt) {
  namespace at = protocol::batch_field;
  const std::size_t start = out.size();
  out.resize(start + protocol::batch_header_bytes, std::byte{0xff});
  if (corrupt) out.insert(out.end(), corrupt->begin(), corrupt->end());
  std::byte* header = out.data() + start;
  store_be(header + at::base_offset, offsets.first.value());
  store_be(header + at::length, static_cast<std::int32_t>(out.size() - start - protocol::batch_prefix_bytes));
  store_be(header + at::leader_epoch, epoch.value());
  store_be(header + at::magic, protocol::batch_magic);
  store_be(header + at::attributes, std::uint16_t{0});
  store_be(header + at::last_offset_delta, static_cast<std::int32_t>(offsets.end - offsets.first - 1));
  store_be(header + at::record_count, std::int32_t{0});
  const std::uint32_t crc = protocol::batch_view(bytes_view(out).subspan(start)).computed_crc();
  store_be(header + at::crc, corrupt ? ~crc : crc);
}

}  // namespace

local_history history_of(const partition_log& log) {
  return {log.local_log_start_offset(), log.epochs(), log.config().cleanup_compact, cleaned_to(log),
          removals(log).mark.end};
}

// A batch that compaction has emptied keeps its timestamps.
bool is_discarded(const protocol::batch_view& batch) noexcept {
  return batch.record_count() == 0 && batch.max_timestamp().value < 0 && !batch.has_producer_id();
}

range_copy::range_copy(const corrupt_range& range, local_history history)
    : range_(range),
      history_(std::move(history)),
      covered_(range.offsets.first),
      next_(std::max(covered_, history_.start)) {}

range_copy::verdict range_copy::add(const source_batches& source) {
  const offset before = next_;
  auto last = verdict::rejected;
  protocol::batch_iterator batches(source.records);
  for (auto batch = batches.next(); batch && *batch && !is_done(); batch = batches.next()) {
    last = protocol::validate(**batch) ? take(**batch, source) : verdict::rejected;
    if (last != verdict::accepted) break;
  }
  return next_ > before ? verdict::accepted : last;
}

// The epoch history of an imported log omits the epochs before a decrease. Recovery starts an epoch after the range if
// only the corrupt batches could show where it started.
bool range_copy::has_local_epoch(const protocol::batch_view& batch) const noexcept {
  const leader_epoch epoch = batch.leader_epoch();
  if (epoch.value() >= 0 && epoch == range_.epoch_after) return true;
  const auto known = history_.epochs.epoch_at(batch.last_offset());
  return known ? epoch == *known : epoch >= range_.epoch_before;
}

range_copy::verdict range_copy::take(const protocol::batch_view& batch, const source_batches& source) {
  const offset end = range_.offsets.end;
  if (batch.last_offset_delta() < 0 || batch.next_offset() <= next_ || !has_local_epoch(batch))
    return verdict::rejected;
  // A batch after the range shows that the source has no records in the rest of it.
  const offset_range part{std::clamp(batch.base_offset(), covered_, end), std::min(batch.next_offset(), end)};
  const bool is_inside = part == offset_range{batch.base_offset(), batch.next_offset()};
  if (!is_inside && batch.base_offset() < end && !is_discarded(batch)) return verdict::rejected;
  if (part.end > source.committed) return verdict::uncommitted;
  // The topic may no longer be compacted, or the cleaner offset may be from an outdated checkpoint.
  const bool may_be_cleaned =
      batch.base_offset() < history_.cleaned_to || (history_.is_compacted && range_.lacks_aborts);
  if (is_inside && may_be_cleaned && batch.is_transactional() && !batch.is_control() && batch.record_count() > 0)
    has_cleaned_transaction_ = true;
  is_doubtful_ = is_doubtful_ || has_cleaned_transaction_ || is_doubtful(batch, source);
  if (std::exchange(is_skipping_, false) && part.first > covered_)
    holes_.push_back({{covered_, part.first}, batches_.size()});
  next_ = part.end;
  if (part.first == part.end) return verdict::accepted;
  has_discarded_ = has_discarded_ || is_discarded(batch);
  has_marker_ = has_marker_ || batch.is_control();
  if (is_inside) {
    batches_.insert(batches_.end(), batch.bytes().begin(), batch.bytes().end());
  } else {
    append_discarded(batches_, part);
  }
  covered_ = part.end;
  return verdict::accepted;
}

bool range_copy::is_doubtful(const protocol::batch_view& batch, const source_batches& source) const noexcept {
  const bool follows_gap = !is_skipping_ && batch.base_offset() > next_;
  if (!history_.is_compacted) return follows_gap;
  // This log's cleaner will not look at the range again, so a record that it had removed would stay forever.
  if (batch.record_count() > 0 && batch.base_offset() < std::min(range_.offsets.end, history_.cleaned_to)) return true;
  // The source may have removed a tombstone or a marker here, while this log still has the records before it.
  const bool lacks_records = follows_gap || is_sparse(batch);
  const bool has_removed = source.removals_end.value_or(offset{INT64_MAX}) > range_.offsets.first;
  if (lacks_records && has_removed && history_.cleaned_to < range_.offsets.end) return true;
  // It may have a record whose later tombstone this log has removed.
  return history_.removals_end > range_.offsets.end && source.removals_end.value_or(offset{0}) < history_.removals_end;
}

void range_copy::skip(std::int64_t offsets) {
  is_skipping_ = true;
  next_ = next_ + std::min(offsets, range_.offsets.end - next_);
}

void range_copy::discard() {
  if (batches_.empty()) holes_.clear();
  if (is_skipping_ || batches_.empty()) {
    append_discarded(batches_, {covered_, range_.offsets.end});
    covered_ = next_ = range_.offsets.end;
  }
  for (; !holes_.empty(); holes_.pop_back()) {
    std::vector<std::byte> empty;
    append_discarded(empty, holes_.back().offsets);
    batches_.insert(batches_.begin() + static_cast<std::ptrdiff_t>(holes_.back().position), empty.begin(), empty.end());
  }
  is_skipping_ = is_doubtful_ = false;
  has_discarded_ = true;
}

// An earlier rewrite may have put a header before the corrupt bytes.
bool range_copy::is_identical() const noexcept {
  const std::uint64_t size = batches_.size();
  return is_complete() && range_.size_bytes != 0 &&
         (size == range_.size_bytes || size + protocol::batch_header_bytes == range_.size_bytes);
}

leader_epoch range_copy::epoch_at(offset at) const noexcept {
  return history_.epochs.epoch_at(at).value_or(range_.epoch_before);
}

// One batch for each leader epoch, because a follower learns from the batches where each epoch starts.
void range_copy::append_discarded(std::vector<std::byte>& out, offset_range offsets) const {
  for (const auto& epoch : history_.epochs.entries()) {
    if (epoch.start_offset <= offsets.first || epoch.start_offset >= offsets.end) continue;
    append_stand_in(out, {offsets.first, epoch.start_offset}, epoch_at(offsets.first));
    offsets.first = epoch.start_offset;
  }
  append_stand_in(out, offsets, epoch_at(offsets.first));
}

std::vector<std::byte> range_copy::replacement(bytes_view corrupt, bool ends_segment) const {
  if (!has_progress() && range_.is_framed) return {corrupt.begin(), corrupt.end()};
  JD_ASSERT(!hides_missing_aborts(), range_.offsets.first.value());
  if (range_.lacks_aborts && !is_complete()) return batches_;
  auto holes = holes_;
  if (is_skipping_ || !is_done()) holes.push_back({{covered_, range_.offsets.end}, batches_.size()});
  std::vector<std::byte> out;
  auto copied = batches_.begin();
  for (const auto& [offsets, position] : holes) {
    const auto until = batches_.begin() + static_cast<std::ptrdiff_t>(position);
    out.insert(out.end(), copied, until);
    copied = until;
    append_stand_in(out, offsets, epoch_at(offsets.end - 1), std::exchange(corrupt, {}));
  }
  out.insert(out.end(), copied, batches_.end());
  // Recovery takes a gap between two segments for a loss.
  const offset end = holes.empty() ? covered_ : std::max(covered_, holes.back().offsets.end);
  if (ends_segment && end < range_.offsets.end) append_discarded(out, {end, range_.offsets.end});
  return out;
}

bool should_rewrite(std::span<const range_copy> copies, bool is_suspect) noexcept {
  const auto is_at_risk = [](const range_copy& c) { return c.range().is_unreadable && !c.is_complete(); };
  const auto gains = [](const range_copy& c) {
    return c.has_progress() || !(c.range().is_framed || c.range().lacks_aborts);
  };
  return std::ranges::none_of(copies, is_at_risk) && (is_suspect || std::ranges::any_of(copies, gains));
}

}  // namespace jackdaw::log
