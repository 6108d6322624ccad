#include "jackdaw/log/scrub.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "log_upkeep.hpp"
#include "repair/epoch_check.hpp"
#include "repair/expected_aborts.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {
namespace {

// A range of a file in memory. Bytes that are missing or unreadable read as a filler, so their batches are corrupt.
class scrub_window {
 public:
  static constexpr std::uint64_t bytes_max = 1 << 20;

  // Reads ahead no further than `expected_end`.
  scrub_window(file& f, std::uint64_t expected_end) : file_(f), expected_end_(expected_end) {}

  // Valid until the next call.
  bytes_view at(std::uint64_t position, std::uint64_t size) {
    if (position < start_ || position + size > start_ + bytes_.size()) load(position, size);
    return bytes_view(bytes_).subspan(position - start_, size);
  }
  std::uint32_t checksum(std::uint64_t position, std::uint64_t end) {
    std::uint32_t crc = 0;
    while (position < end) {
      const std::uint64_t loaded_end = start_ + bytes_.size();
      const bool is_loaded = position >= start_ && position < loaded_end;
      const std::uint64_t size = std::min(end - position, is_loaded ? loaded_end - position : bytes_max);
      crc = crc32c(at(position, size), crc);
      position += size;
    }
    return crc;
  }
  const std::optional<error>& first_error() const noexcept { return first_error_; }

 private:
  void load(std::uint64_t position, std::uint64_t size) {
    constexpr std::byte filler{0xa5};
    start_ = position;
    bytes_.resize(std::clamp(expected_end_ - std::min(expected_end_, position), size, bytes_max));
    const auto got = file_.read_at(bytes_, position);
    if (!got && !first_error_) first_error_ = got.error();
    std::ranges::fill(mutable_bytes(bytes_).subspan(got ? *got : read_until_error()), filler);
  }
  // Stops at the first unreadable block, because each failing read can take seconds.
  std::size_t read_until_error() {
    constexpr std::size_t block_bytes = 4096;
    std::size_t done = 0;
    while (done < bytes_.size()) {
      const std::size_t size = std::min(bytes_.size() - done, block_bytes - (start_ + done) % block_bytes);
      const auto got = file_.read_at(mutable_bytes(bytes_).subspan(done, size), start_ + done);
      if (!got || *got == 0) break;
      done += *got;
    }
    return done;
  }

  file& file_;
  std::uint64_t expected_end_;
  std::uint64_t start_ = 0;
  std::vector<std::byte> bytes_;
  std::optional<error> first_error_;
};

std::optional<scrub_cursor> cursor_at_segment(offset base, offset end) {
  if (base >= end) return std::nullopt;
  return scrub_cursor{.segment = base, .next = base, .end = end};
}

}  // namespace

class scrub_step::scan {
 public:
  scan(const scrub_step& step, disk& d, file& f, std::uint64_t max_bytes)
      : step_(step),
        disk_(d),
        file_(f),
        at_(step.cursor_),
        stop_(std::min(step.size_bytes_, at_.position + max_bytes)),
        window_(f, std::min(step.size_bytes_, stop_ + header_bytes)),
        is_searching_(at_.position != 0 && !at_.header_crc) {}

  scrub_result run() {
    // A segment that was rewritten needs no more steps: its writer has just verified it.
    const bool is_rewritten = at_.header_crc && *at_.header_crc != header_crc();
    if (at_.aborts && !at_.aborts->load(disk_)) at_.aborts.reset();
    while (!is_rewritten && at_.position < stop_) advance();
    scrub_result out{cursor_at_segment(step_.segment_end_, at_.end), at_.position - step_.cursor_.position};
    if (!is_rewritten && at_.position < step_.size_bytes_ && at_.next < at_.end) {
      at_.header_crc = is_searching_ ? std::nullopt : std::optional(header_crc());
      out.next = at_;
    }
    const bool is_at_end = !is_rewritten && !is_searching_ && at_.position == step_.size_bytes_;
    if (is_at_end && step_.has_lost_end(disk_, at_.next)) corrupt_.push_back({at_.next, step_.segment_end_});
    if (is_at_end && has_corrupt_txn_index()) corrupt_.push_back({at_.segment, step_.segment_end_});
    out.corrupt = std::move(corrupt_);
    out.disk_error = window_.first_error();
    return out;
  }

 private:
  static constexpr std::uint64_t header_bytes = protocol::batch_header_bytes;

  struct framing {
    std::uint64_t end = 0;  // a position
    offset base;
    offset next;
    std::uint32_t crc = 0;
    leader_epoch epoch;
  };

  bool has_corrupt_txn_index() const {
    if (at_.aborts && at_.aborts->contradict_index(disk_)) return true;
    return step_.closed_ && step_.closed_->has_txn_index() &&
           txn_index(disk_, step_.directory_, at_.segment).is_corrupt(step_.segment_end_);
  }

  std::uint32_t header_crc() {
    return window_.checksum(at_.position, std::min(step_.size_bytes_, at_.position + header_bytes));
  }

  // Nothing unless a batch of this segment can start here. Its checksum covers neither its size nor its base offset.
  std::optional<framing> framing_at(std::uint64_t position) {
    if (step_.size_bytes_ - position < header_bytes) return std::nullopt;
    const bytes_view bytes = window_.at(position, header_bytes);
    if (bytes[protocol::batch_field::magic] != std::byte{protocol::batch_magic}) return std::nullopt;
    const protocol::batch_view header(bytes);
    if (header.base_offset() < at_.next || header.base_offset() >= step_.segment_end_) return std::nullopt;
    if (header.last_offset_delta() < 0 || header.last_offset() >= step_.segment_end_) return std::nullopt;
    const auto size = protocol::peek_batch_size(bytes);
    if (!size || *size > step_.size_bytes_ - position) return std::nullopt;
    return framing{position + *size, header.base_offset(), header.next_offset(), header.crc(), header.leader_epoch()};
  }

  // With the record, if it is a marker. The checksum can move the window past them.
  void keep_header(const framing& batch) {
    const bool is_control = protocol::batch_view(window_.at(at_.position, header_bytes)).is_control();
    const auto size = is_control ? std::min(batch.end - at_.position, scrub_window::bytes_max) : header_bytes;
    const bytes_view bytes = window_.at(at_.position, size);
    header_.assign(bytes.begin(), bytes.end());
  }

  void advance() {
    const auto batch = framing_at(at_.position);
    if (batch && at_.aborts) keep_header(*batch);
    if (batch && window_.checksum(at_.position + protocol::batch_field::attributes, batch->end) == batch->crc) {
      if (is_searching_ && !corrupt_.empty()) corrupt_.back().end = std::min(corrupt_.back().end, batch->base);
      is_searching_ = false;
      if (at_.aborts) at_.aborts->add(protocol::batch_view(header_));
      if (step_.epochs_->correction(disk_, {batch->next - 1, batch->end, batch->epoch, at_.epoch}))
        corrupt_.push_back({batch->base, batch->next});
      at_.epoch = batch->epoch;
      at_.position = batch->end;
      at_.next = batch->next;
      return;
    }
    const bool starts_range = !std::exchange(is_searching_, true) && at_.next < step_.segment_end_;
    if (starts_range && !is_legacy()) corrupt_.push_back({at_.next, step_.segment_end_});
    // Skipping a whole batch avoids the search in its records, which can contain anything.
    const bool is_size_valid = batch && (batch->end == step_.size_bytes_ || framing_at(batch->end));
    at_.position = is_size_valid ? batch->end : at_.position + 1;
  }

  // A message of format v0 or v1 is not corrupt.
  bool is_legacy() {
    const auto found = is_legacy_message(file_, at_.position);
    return found && *found;
  }

  const scrub_step& step_;
  disk& disk_;
  file& file_;
  scrub_cursor at_;
  std::uint64_t stop_;
  scrub_window window_;
  bool is_searching_;  // for the next intact batch
  std::vector<std::byte> header_;
  std::vector<scrub_finding> corrupt_;
};

std::optional<scrub_step> scrub_step::prepare(const partition_log& log, const scrub_cursor& cursor) {
  JD_ASSERT(!log_upkeep::is_away(log), log.directory());
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return std::nullopt;
  const offset end = cursor.end == no_offset ? log.log_end_offset() : cursor.end;
  const offset start = log.local_log_start_offset();
  for (std::size_t i = s->segment_of(std::max(cursor.segment, start)); i < s->segments.size(); ++i) {
    const segment& found = s->segments[i];
    const bool is_active = i + 1 == s->segments.size();
    const auto at =
        found.base() == cursor.segment && cursor.position != 0 ? cursor : cursor_at_segment(found.base(), end);
    if (!at) break;
    // Compaction has just written a segment that is not placed, or that has absorbed the cursor's.
    if (!found.is_placed() || found.base() < cursor.segment) continue;
    if (at->position >= found.size_bytes() && (is_active || at->position != 0)) continue;
    scrub_step step;
    step.directory_ = log.directory();
    if (!is_active) {
      auto copy = std::make_shared<segment>(found);
      copy->release_files();
      step.closed_ = std::move(copy);
    }
    step.epochs_ = std::make_shared<const epoch_check>(log, i);
    step.cursor_ = *at;
    if (!expected_aborts::applies_to(log, i)) {
      step.cursor_.aborts = nullptr;
    } else if (at->position == 0) {
      step.cursor_.aborts = expected_aborts::prepare(log, i);
    }
    step.size_bytes_ = found.size_bytes();
    step.segment_end_ = is_active ? log.log_end_offset() : s->segments[i + 1].base();
    // A direct read would force unflushed data to the disk, and hold a lock of the file that appends wait for.
    if (is_active || step.segment_end_ > log.recovery_point()) step.source_ = scan_source::cache_or_device;
    step.truncations_ = log.truncations();
    step.compactions_ = s->compactions;
    return step;
  }
  return std::nullopt;
}

scrub_result scrub_step::run(disk& d, std::uint64_t max_bytes) const {
  const auto opened = d.open_for_scan(segment_path(directory_, cursor_.segment, ".log"), source_);
  if (!opened) return {.next = cursor_at_segment(segment_end_, cursor_.end), .disk_error = opened.error()};
  return scan(*this, d, **opened, max_bytes).run();
}

bool scrub_step::has_lost_end(disk& d, offset from) const {
  if (!closed_ || from >= segment_end_) return false;
  segment copy = *closed_;
  const auto view = copy.view(d, directory_);
  const auto had_batch = view ? had_batch_from(*view, from, wait_mode::may_wait) : view.error();
  return had_batch && had_batch->value_or(false);
}

bool scrub_step::is_current(const partition_log& log) const noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s != nullptr && !log_upkeep::is_away(log) && log.truncations() == truncations_ &&
         s->compactions == compactions_ && s->segments.front().base() <= cursor_.segment;
}

}  // namespace jackdaw::log
