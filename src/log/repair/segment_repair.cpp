#include "jackdaw/log/segment_repair.hpp"

#include <algorithm>
#include <optional>

#include "compaction/segment_writer.hpp"
#include "compaction/swap_names.hpp"
#include "expected_aborts.hpp"
#include "jackdaw/log/compaction.hpp"
#include "log_upkeep.hpp"
#include "salvaging_reader.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {

struct segment_repair::rewrite {
  std::string directory;
  std::uint32_t truncations;
  segment source;  // a copy
  offset end;
  std::vector<range_copy> copies;
  segment_damage remaining;
  segment_writer writer;
  std::shared_ptr<expected_aborts> expected;  // can be null
  std::shared_ptr<expected_aborts> replacement_aborts;
  std::map<offset, leader_epoch> epoch_corrections;

  std::shared_ptr<file> in{};
  std::optional<batch_stream> intact{};  // up to the next range
  std::uint64_t position = 0;
  std::size_t next_copy = 0;
  offset next = source.base();
  offset first_transactional{INT64_MAX};  // of the replacements

  // Only the last range can.
  bool lacks_aborts() const { return !copies.empty() && copies.back().range().lacks_aborts; }
  bool adds_aborts() const { return lacks_aborts() && copies.back().has_marker(); }
  result<void> open(disk& d);
  result<void> copy_intact_batch(disk& d);
  result<void> replace_range(disk& d);
  result<void> quarantine(disk& d, const corrupt_range& range, bytes_view corrupt) const;
  result<void> add(disk& d, const protocol::batch_view& batch);
  result<void> finish(disk& d);
};

// Without the check, each attempt would fill the disk and make other logs reject writes.
result<void> segment_repair::rewrite::open(disk& d) {
  if (const auto free = d.free_bytes(directory); free && *free < source.size_bytes() + source.size_bytes() / 4)
    return fail(errc::no_space, "the disk has no space for a copy of the segment");
  const txn_index stored(d, directory, source.base());
  if (adds_aborts() || ((source.has_txn_index() || stored.exists()) && stored.is_corrupt(end)))
    expected = replacement_aborts;
  if (auto loaded = expected ? expected->load(d) : result<void>(); !loaded) return loaded;
  auto opened = source.log_file(d, directory);
  if (!opened) return opened.error();
  in = std::move(*opened);
  return writer.create(d);
}

result<void> segment_repair::rewrite::add(disk& d, const protocol::batch_view& batch) {
  if (batch.base_offset() < next || batch.last_offset() < batch.base_offset() || batch.last_offset() >= end)
    return fail(errc::corrupt, "offsets are not increasing after offset " + std::to_string(next.value()));
  // A replica that is less compacted can have far more in the same range.
  if (writer.size_bytes() > INT32_MAX || batch.last_offset() - source.base() > INT32_MAX)
    return fail(errc::too_large, "the repaired segment would exceed 2 GiB or 2^31 offsets");
  next = batch.next_offset();
  if (expected) expected->add(batch);
  return writer.add(d, batch);
}

result<void> segment_repair::rewrite::copy_intact_batch(disk& d) {
  if (!intact)
    intact.emplace(*in, position, next_copy < copies.size() ? copies[next_copy].range().position : source.size_bytes());
  const auto step = intact->next();
  if (!step) return step.error();
  if (*step != scan_step::found || !intact->validate())
    return fail(errc::corrupt, "another batch is corrupt at offset " + std::to_string(next.value()));
  position = intact->next_position();
  const auto correction = epoch_corrections.find(intact->batch().base_offset());
  if (correction == epoch_corrections.end()) return add(d, intact->batch());
  std::vector<std::byte> bytes(intact->batch().bytes().begin(), intact->batch().bytes().end());
  protocol::mutable_batch corrected{mutable_bytes(bytes)};
  corrected.set_leader_epoch(correction->second);
  return add(d, corrected);
}

result<void> segment_repair::rewrite::replace_range(disk& d) {
  const range_copy& copy = copies[next_copy++];
  const corrupt_range& range = copy.range();
  intact.reset();
  position += range.size_bytes;
  salvaging_reader reader(in, position);
  const auto corrupt = reader.read(range.position, range.size_bytes);
  if (!corrupt) return corrupt.error();
  if (!range.is_unreadable && !copy.is_complete() && reader.has_failed_in(range.position, range.size_bytes))
    return fail(errc::corrupt, "offset " + std::to_string(range.offsets.first.value()) + " has become unreadable");
  // An earlier repair can have changed neither the segment's offsets nor its size.
  if (const auto first = protocol::batch_iterator(*corrupt).next();
      first && *first && (*first)->base_offset() == range.offsets.first &&
      (*first)->next_offset() <= range.offsets.end && protocol::validate(**first))
    return fail(errc::corrupt, "the range has changed since the scan");
  const bool drops_bytes = copy.needs_quarantine() || (range.lacks_aborts && !copy.is_complete());
  if (auto kept = drops_bytes && !corrupt->empty() ? quarantine(d, range, *corrupt) : result<void>(); !kept)
    return kept;
  const auto replacement = copy.replacement(*corrupt, position == source.size_bytes());
  protocol::batch_iterator batches(replacement);
  for (auto batch = batches.next(); batch && *batch; batch = batches.next()) {
    const auto& one = **batch;
    if (one.is_transactional()) first_transactional = std::min(first_transactional, one.base_offset());
    if (!protocol::validate(one)) {
      const offset_range offsets{one.base_offset(), one.next_offset()};
      remaining.ranges.push_back(
          {offsets, writer.size_bytes(), one.size_bytes(), range.epoch_before, range.epoch_after, true});
    }
    if (auto added = add(d, one); !added) return added;
  }
  if (batches.remaining() != 0) return fail(errc::corrupt, "a corrupt batch has changed since the scan");
  return {};
}

// An existing file is from an attempt that a crash interrupted, or has older bytes of the same offsets.
result<void> segment_repair::rewrite::quarantine(disk& d, const corrupt_range& range, bytes_view corrupt) const {
  const auto path = segment_path(directory, range.offsets.first, "-") + std::to_string(range.offsets.end.value() - 1) +
                    ".quarantined";
  return d.exists(path) ? d.sync_directory(directory) : replace_file(d, path, corrupt, true);
}

result<void> segment_repair::rewrite::finish(disk& d) {
  remaining.size_bytes = writer.size_bytes();
  if (auto finished = expected ? expected->finish(d) : result<void>(); !finished) return finished;
  const auto* replayed = expected && remaining.ranges.empty() ? expected->entries() : nullptr;
  if (replayed == nullptr && adds_aborts()) return fail(errc::unsupported, "the transaction index cannot be rebuilt");
  if (lacks_aborts() && next < end) {
    remaining.ranges.push_back({{next, end}, writer.size_bytes(), 0, copies.back().range().epoch_before});
    remaining.ranges.back().lacks_aborts = true;
  }
  const txn_index stored(d, directory, source.base());
  const bool is_required = source.has_txn_index() && source.size_bytes() != 0;
  auto aborted = replayed != nullptr ? *replayed : is_required ? stored.read_required() : stored.read();
  if (!aborted && aborted.error().code == errc::busy) return aborted.error();
  if (!aborted) return fail(errc::unsupported, "the transaction index is corrupt: " + aborted.error().detail);
  const bool has_txn_index = source.has_txn_index() || stored.exists() || !aborted->empty();
  return writer.finish_segment(d, end, std::move(*aborted), has_txn_index);
}

repair_prerequisite prerequisite_for(const partition_log& log, const segment_damage& damage) noexcept {
  const auto& s = *log_upkeep::state_of(log);
  const std::size_t index = s.segment_of(damage.offsets.first);
  if (index + 1 == s.segments.size()) return repair_prerequisite::roll;
  if (s.segments[index + 1].base() > log.recovery_point()) return repair_prerequisite::flush;
  return has_unplaced_segment(log) ? repair_prerequisite::swap : repair_prerequisite::none;
}

segment_repair::segment_repair(const partition_log& log, const segment_damage& damage, std::vector<range_copy> copies) {
  JD_ASSERT(is_current(log, damage) && prerequisite_for(log, damage) == repair_prerequisite::none, log.directory());
  JD_ASSERT(copies.size() == damage.ranges.size(), copies.size(), damage.ranges.size());
  const auto& s = *log_upkeep::state_of(log);
  const std::size_t index = s.segment_of(damage.offsets.first);
  const segment& old = s.segments[index];
  const offset end = s.segments[index + 1].base();
  const auto interval = static_cast<std::uint32_t>(log.config().index_interval_bytes);
  rewrite_ = std::make_unique<rewrite>(rewrite{
      log.directory(), log.truncations(), old, end, std::move(copies),
      segment_damage{{old.base(), end}, 0, false, damage.has_transactions},
      segment_writer(log.directory(), old.base(), old.created(), interval), expected_aborts::prepare(log, index),
      expected_aborts::prepare_replacement(log, {old.base(), end}), damage.epoch_corrections});
}

segment_repair::~segment_repair() = default;

result<bool> segment_repair::run(disk& d, std::uint64_t bytes_max) {
  rewrite& r = *rewrite_;
  if (auto opened = r.in ? result<void>() : r.open(d); !opened) return opened.error();
  for (const std::uint64_t start = r.position; r.position < r.source.size_bytes() || r.next_copy < r.copies.size();) {
    if (r.position - start >= bytes_max) return false;
    const bool is_at_range = r.next_copy < r.copies.size() && r.position == r.copies[r.next_copy].range().position;
    if (auto done = is_at_range ? r.replace_range(d) : r.copy_intact_batch(d); !done) return done.error();
  }
  if (auto finished = r.finish(d); !finished) return finished.error();
  return true;
}

bool segment_repair::put_into(partition_log& log, timestamp_ms now) {
  rewrite& r = *rewrite_;
  segment made = r.writer.take();
  made.note_arrival(r.source.last_arrival());
  if (!made.has_txn_index()) made.set_txn_index_verified_from(r.source.txn_index_verified_from());
  if (r.lacks_aborts() && r.next < r.end) made.expect_no_gap();
  if (log.truncations() != r.truncations || log.directory() != r.directory ||
      !replace_segments(log, std::move(made), {&r.source, 1}, add_ms(now, log.config().file_delete_delay_ms)))
    return false;
  auto& s = *log_upkeep::state_of(log);
  if (r.end == s.restoring_until && r.next == r.end) log_upkeep::end_restore(log);
  // The skipped batches have become readable, but their transactions are still unknown.
  if (auto& gap = s.gap; gap && gap->skipped.first < r.end) {
    gap->skipped.stable_end = std::min(gap->skipped.stable_end, std::max(gap->from, r.first_transactional));
    gap->is_repaired = true;
  }
  return true;
}

const segment_damage& segment_repair::remaining() const noexcept { return rewrite_->remaining; }

void segment_repair::clear(disk& d) {
  for (const char* suffix : segment_suffixes)
    static_cast<void>(d.remove(segment_path(rewrite_->directory, rewrite_->source.base(), suffix) + cleaned_suffix));
}

}  // namespace jackdaw::log
