// Producers' state after opening or truncating: the newest snapshot that can be read, then the batches behind it.
#include <algorithm>
#include <utility>

#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/log/removals.hpp"
#include "log_tail_headers.hpp"
#include "log_upkeep.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {
namespace {

result<bool> has_intact_batch(const result<segment_view>& v, offset at) {
  const auto place = v ? find_batch(*v, at, wait_mode::may_wait) : v.error();
  if (!place) return place.error().code == errc::corrupt ? result<bool>(false) : place.error();
  batch_stream batches(*v->log_file, (*place)->position, (*place)->position + (*place)->size_bytes);
  const auto step = batches.skim();
  if (!step) return step.error();
  return *step == scan_step::found && batches.validate();
}

bool has_corrupt_txn_index(const partition_log& log, const segment& one, offset end) {
  return one.has_txn_index() && txn_index(log_upkeep::disk_of(log), log.directory(), one.base()).is_corrupt(end);
}

// Whether the segment's index will be truncated, and is corrupt. The repair rebuilds any other, because a replay across
// compacted data can miss a marker.
bool needs_index_replay(const partition_log& log, std::size_t index) {
  const auto& segments = log_upkeep::state_of(log)->segments;
  // After a truncation, the last index still has the entries of the truncated markers.
  const offset log_end = log.truncations() == 0 ? log.log_end_offset() : offset{INT64_MAX};
  const bool is_last = index + 1 == segments.size();
  const offset end = is_last ? log_end : segments[index + 1].base();
  return (is_last || end > log.recovery_point()) && has_corrupt_txn_index(log, segments[index], end);
}

result<void> recover_outcomes(const partition_log& log, producer_replay& replay, offset rebuild_from) {
  if (replay.interrupted.empty()) return {};
  for (const segment& one : log_upkeep::state_of(log)->segments) {
    if (!one.has_txn_index() || one.end() <= replay.from) continue;
    auto stored = txn_index(log_upkeep::disk_of(log), log.directory(), one.base()).read_unchecked();
    if (!stored) return stored.error();
    std::erase_if(*stored, [=](const aborted_transaction& entry) { return entry.last_offset >= rebuild_from; });
    replay.recover_outcomes(*stored);
  }
  return {};
}

// Recovery trusts the entries below the recovery point, so those cannot wait for a flush.
void sync_rebuilt_aborts(partition_log& log) {
  auto& s = *log_upkeep::state_of(log);
  result<void> synced;
  offset last_synced = no_offset;
  for (const auto& one : s.unsynced_aborts) {
    if (one.entry.aborted.last_offset >= log.recovery_point() || one.segment == last_synced) continue;
    last_synced = one.segment;
    if (synced) synced = one.entry.index.entries->sync();
    if (synced) synced = one.entry.index.checksums->sync();
  }
  if (synced && last_synced != no_offset) synced = log_upkeep::disk_of(log).sync_directory(log.directory());
  if (!synced) s.suspect = synced.error();
}

}  // namespace

result<void> partition_log::reload_producers(timestamp_ms now, offset rebuild_from) {
  state& s = *state_;
  s.gap.reset();
  s.unwritten_aborts.clear();
  s.producers.segment_begins(s.last().base());
  const auto from = load_newest_snapshot(now);
  if (!from) return from.error();
  // A replay that skips batches has to be repeated from the same table.
  producer_replay replay{*from, *from < log_end_ ? s.producers : std::move(s.producers), config_->foreign};
  // Without a snapshot, the missing first segments may have producers and open transactions.
  if (has_lost_start(*this) && s.snapshots.empty()) {
    replay.from = log_start_;
    replay.skipped = {.first = log_start_, .end = *from, .has_unknown_headers = true};
  }
  for (std::size_t i = s.segment_of(*from); *from < log_end_ && i < s.segments.size(); ++i) {
    const auto v = s.segments[i].view(disk_, directory_);
    if (!v) return v.error();
    if (auto done = replay.apply(*v, local_log_start_offset(), now); !done) return done;
  }
  return log_upkeep::adopt(*this, std::move(replay), rebuild_from);
}

// Returns the offset at which the replay starts.
result<offset> partition_log::load_newest_snapshot(timestamp_ms now) {
  state& s = *state_;
  const offset first = s.segments.front().base();
  const offset compacted = std::max(s.cleaned_to, std::min(removals(*this).mark.end, log_end_));
  for (; !s.snapshots.empty(); s.snapshots.pop_back()) {
    const offset at = s.snapshots.back();
    const std::string path = segment_path(directory_, at, ".snapshot");
    if (at > first && at <= log_end_ && needs_index_replay(*this, s.segment_of(at - 1))) {
      // Only an earlier snapshot can restore the entries. This one must be gone before the index is changed.
      auto removed = disk_.remove(path);
      if (removed || removed.error().code == errc::not_found) removed = disk_.sync_directory(directory_);
      if (!removed) return removed.error();
      continue;
    }
    // A snapshot from before the first segment lacks the batches that were deleted since: it is better to know nothing
    // of a producer.
    if (at >= first && at <= log_end_) {
      auto bytes = read_whole(disk_, path);
      // No local records could replace the snapshot at the local log start offset.
      const bool is_irreplaceable = at == remote_until_ && at > log_start_;
      if (!bytes && is_irreplaceable && bytes.error().code != errc::not_found) return bytes.error();
      const bool is_valid = bytes && s.producers.decode_snapshot(*bytes, now, config_->producer_id_expiration_ms);
      // Compaction may have removed the marker of a transaction that is open in the snapshot.
      // Without earlier records, the replay opens such a transaction again if it has any that matter.
      if (is_valid && at < compacted && at == first && !is_irreplaceable) s.producers.forget_open_transactions();
      if (is_valid && (at == first || at >= compacted || !s.producers.first_open())) {
        s.producers.limit_transactions_end(at);
        if (auto done = recall_batches(at); !done) return done.error();
        return at;
      }
    }
    doom(path, now);
  }
  s.producers.clear();
  return first;
}

result<void> log_upkeep::adopt(partition_log& log, producer_replay replay, offset rebuild_from) {
  state& s = *log.state_;
  if (auto recovered = recover_outcomes(log, replay, rebuild_from); !recovered) return recovered;
  // The stored entries can be better than those of a replay that lacks corrupt or remote batches.
  const bool lacks_remote = log.remote_until_ > log.log_start_ && !std::ranges::binary_search(s.snapshots, replay.from);
  const offset known_from = replay.skipped || lacks_remote ? rebuild_from : replay.from;
  if (s.gap) s.gap->skipped.stable_end = offset{0};  // after a failure, the indexes can lack entries
  std::vector<aborted_transaction> missing;
  for (std::size_t i = s.segment_of(std::min(replay.from, rebuild_from - 1)); i < s.segments.size(); ++i) {
    const segment& one = s.segments[i];
    // Truncating an index that the replay has not covered would hide its corruption from the repair.
    const bool is_covered =
        i + 1 == s.segments.size() || one.base() >= known_from || s.segments[i + 1].base() > rebuild_from;
    if (!is_covered && has_corrupt_txn_index(log, one, s.segments[i + 1].base())) continue;
    const auto from = [&replay](offset at) {
      return std::ranges::lower_bound(replay.aborted, at, {}, &aborted_transaction::last_offset);
    };
    const auto end = i + 1 < s.segments.size() ? from(s.segments[i + 1].base()) : replay.aborted.end();
    const auto known = std::min(from(std::max(known_from, one.base())), end);
    auto cut = one.has_txn_index()
                   ? txn_index(log.disk_, log.directory_, one.base()).truncate(rebuild_from, known_from, {known, end})
                   : txn_index_cut{};
    if (!cut) return cut.error();
    for (auto& changed : cut->changed) s.must_sync(std::move(changed));
    std::erase_if(s.unsynced_aborts, [&](const state::unsynced_abort& a) {
      return a.segment == one.base() && a.entry.aborted.last_offset > cut->last_marker;
    });
    missing.insert(missing.end(), std::min(from(std::max(cut->last_marker + 1, one.base())), end), end);
  }
  s.unwritten_aborts = std::move(missing);
  s.wants_flush = s.wants_flush || !s.unwritten_aborts.empty();
  static_cast<void>(log.write_unwritten_aborts());  // tried again before each flush
  sync_rebuilt_aborts(log);
  auto before = std::exchange(s.producers, std::move(replay.producers));
  if (s.gap) before = s.gap->from == replay.from ? std::move(s.gap->producers) : producer_table{};
  s.gap = replay.skipped
              ? std::make_unique<replay_gap>(replay_gap{std::move(*replay.skipped), replay.from, std::move(before)})
              : nullptr;
  return {};
}

// A client may repeat any of its last five batches, even some from before the snapshot or the last roll.
result<void> partition_log::recall_batches(offset before) {
  if (state_->producers.empty() || before <= state_->segments.front().base()) return {};
  const std::size_t last = state_->segment_of(before - 1);
  // An unknown outcome costs its producer only one retry, so only two segments are read, and errors are ignored.
  const offset from = state_->segments[last == 0 ? 0 : last - 1].base();
  if (const auto aborted = find_aborted(from).run(before)) state_->producers.recall_outcomes(from, *aborted);
  const auto tail = read_tail_headers([this](std::size_t i) { return state_->segments[i].view(disk_, directory_); },
                                      last, state_->producers.size());
  if (!tail) return tail.error().code == errc::corrupt ? result<void>{} : tail.error();  // a repair must be possible
  for (const auto& stored : *tail) {
    const auto header = stored.view();
    if (header.last_offset() >= before) break;
    if (header.is_control() || !state_->producers.has_epoch(header.producer_id(), header.producer_epoch())) continue;
    // A corrupt header with a future sequence would make a new batch look like a duplicate.
    const auto next = state_->producers.progress_of(header.producer_id(), header.producer_epoch()).next_sequence;
    const offset at = header.base_offset();
    const auto is_intact = protocol::is_later_sequence(next, header.last_sequence())
                               ? result<bool>(true)
                               : has_intact_batch(state_->segments[state_->segment_of(at)].view(disk_, directory_), at);
    if (!is_intact) return is_intact.error();
    if (*is_intact) state_->producers.recall(header, config_->foreign);
  }
  return {};
}

std::vector<producer_description> partition_log::describe_producers() const {
  return state_ ? state_->producers.describe() : std::vector<producer_description>{};
}

void partition_log::expire_producers(timestamp_ms now) {
  if (state_) state_->producers.expire(now, config_->producer_id_expiration_ms);
}

transaction_progress partition_log::progress_of(producer_id id, producer_epoch epoch) const noexcept {
  return state_ ? state_->producers.progress_of(id, epoch) : transaction_progress{};
}

std::size_t partition_log::producer_count() const noexcept { return state_ ? state_->producers.size() : 0; }

// A transaction may have begun before the log's start: readers wait only for the records that are left.
offset partition_log::last_stable_offset(offset high_watermark) const noexcept {
  offset stable = high_watermark;
  if (state_) stable = std::min(stable, state_->producers.first_unstable().value_or(stable));
  if (state_ && state_->gap) stable = std::min(stable, state_->gap->skipped.stable_end);
  return std::max(stable, log_start_);
}

void partition_log::high_watermark_moved(offset high_watermark) {
  if (state_) state_->producers.high_watermark_moved(high_watermark);
}

}  // namespace jackdaw::log
