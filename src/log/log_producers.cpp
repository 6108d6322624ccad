// Producers' state after opening or truncating: the newest snapshot that can be read, then the batches behind it.
#include <algorithm>

#include "log_state.hpp"
#include "log_tail_headers.hpp"
#include "producer_replay.hpp"

namespace jackdaw::log {

result<void> partition_log::reload_producers(timestamp_ms now, offset rebuild_from) {
  state& s = *state_;
  s.producers.clear();
  s.producers.segment_begins(s.last().base());
  s.unwritten_aborts.clear();
  while (!s.snapshots.empty()) {
    const offset at = s.snapshots.back();
    const std::string path = segment_path(directory_, at, ".snapshot");
    // A snapshot from before the first segment lacks the batches that were deleted since: it is better to know nothing
    // of a producer.
    if (at <= log_end_ && at >= s.segments.front().base()) {
      auto bytes = read_whole(disk_, path);
      // No local records could replace the snapshot at the local log start offset.
      const bool is_irreplaceable = at == remote_until_ && at > log_start_;
      if (!bytes && is_irreplaceable && bytes.error().code != errc::not_found) return bytes.error();
      if (bytes && s.producers.decode_snapshot(*bytes, now, config_->producer_id_expiration_ms)) {
        s.producers.limit_transactions_end(at);
        if (auto done = recall_batches(at); !done) return done.error();
        return at == log_end_ ? result<void>{} : replay_producers(at, now, rebuild_from);
      }
    }
    // The snapshot is damaged, or of batches that aren't in the log.
    doom(path, now);
    s.snapshots.pop_back();
  }
  s.producers.clear();
  return replay_producers(s.segments.front().base(), now, rebuild_from);
}

result<void> partition_log::replay_producers(offset from, timestamp_ms now, offset rebuild_from) {
  const auto on_abort = [&](const aborted_transaction& aborted) {
    if (aborted.last_offset >= rebuild_from) note_aborted(aborted);
  };
  for (std::size_t i = state_->segment_of(from); i < state_->segments.size(); ++i) {
    auto v = state_->segments[i].view(disk_, directory_);
    if (!v) return v.error();
    if (auto done = replay_segment(*v, directory_, from, now, config_->foreign, state_->producers, on_abort); !done)
      return done;
  }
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
    if (header.has_producer_id() && !header.is_control()) state_->producers.recall(header, config_->foreign);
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
  const auto unstable = state_ ? state_->producers.first_unstable() : std::nullopt;
  return std::max(unstable ? std::min(*unstable, high_watermark) : high_watermark, log_start_);
}

void partition_log::high_watermark_moved(offset high_watermark) {
  if (!state_) return;
  state_->producers.high_watermark_moved(high_watermark);
  if (high_watermark >= log_end_) state_->tail.newest.release();
}

}  // namespace jackdaw::log
