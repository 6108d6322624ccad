// Appending: validate, give offsets, roll if need be, one write, then tell indexes, epochs and producers.
#include <algorithm>

#include "append_validation.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/empty_batches.hpp"
#include "log_state.hpp"
#include "log_upkeep.hpp"
#include "marker.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {

namespace {

using protocol::batch_view;
using protocol::mutable_batch;

// Calls `with` for each batch; the bytes were validated before.
template <class With>
void for_each_batch(mutable_bytes bytes, With with) {
  std::size_t at = 0;
  while (at < bytes.size()) {
    const auto size = protocol::peek_batch_size(bytes_view(bytes).subspan(at));
    JD_ASSERT(size, at, bytes.size());
    with(mutable_batch(bytes.subspan(at, *size)));
    at += *size;
  }
}

// So many aborted transactions are kept in memory until a flush is asked for.
constexpr std::size_t unsynced_aborts_max = 4096;

void refuse_storage(append_outcome& out, const error& why) {
  out.error = append_error::kafka_storage_error;
  out.storage = why.code == errc::no_space || why.code == errc::busy ? why.code : errc::io;
  out.message = why.detail;
}

// Nothing is appended to a log that is being cut, or whose disk is suspect: no look at the records is worth its time.
bool takes_nothing(bool is_away, const std::string& directory, const std::optional<error>& suspect,
                   append_outcome& out) {
  if (is_away) refuse_storage(out, fail(errc::busy, directory + " is being truncated"));
  if (!is_away && suspect) refuse_storage(out, *suspect);
  return !out.ok();
}

void answer_duplicate(const batch_memory& known, append_outcome& out) {
  out.duplicate = true;
  out.base_offset = known.first_offset();
  out.last_offset = known.last_offset;
  if (out.log_append_time.value >= 0) out.log_append_time = known.timestamp;
}

// Largest timestamp of all batches, for rolling by time.
timestamp_ms largest_timestamp(mutable_bytes bytes) {
  timestamp_ms largest{-1};
  for_each_batch(bytes, [&](const mutable_batch& batch) { largest = std::max(largest, batch.max_timestamp()); });
  return largest;
}

// Nothing if the timestamps already show when the batches arrived.
std::optional<timestamp_ms> arrival_to_store(const arrival_table& stored, const append_options& options,
                                             timestamp_ms largest, std::int64_t retention_ms) {
  if (!options.arrival) return std::nullopt;
  if (!keeps_offsets(options.origin)) return stored.time_for(largest, *options.arrival, retention_ms);
  // A time that the source stored to end the effect of a later one is needed in any case.
  return *options.arrival > largest || !stored.empty() ? options.arrival : std::nullopt;
}

}  // namespace

append_outcome partition_log::append(mutable_bytes records, const append_options& options, append_scratch& scratch) {
  append_outcome out;
  out.log_start_offset = log_start_;
  if (takes_nothing(away_, directory_, state_ ? state_->suspect : std::nullopt, out)) return out;
  const bool from_client = options.origin == append_origin::client;
  auto valid = from_client ? validate_client_batch(records, options, *config_, unpacked_soon_bytes_max, scratch, out)
                           : validate_trusted_batches(records, options, out);
  if (valid) store(*valid, options, scratch, out);
  return out;
}

append_outcome partition_log::append(const batch_check& checked, const append_options& options,
                                     append_scratch& scratch) {
  JD_ASSERT(checked.is_finished(), directory_);
  append_outcome out;
  if (!takes_nothing(away_, directory_, state_ ? state_->suspect : std::nullopt, out)) out = checked.outcome();
  out.log_start_offset = log_start_;
  if (out.ok()) store(*checked.valid(), options, scratch, out);
  return out;
}

void partition_log::store(const valid_batches& valid, const append_options& options, append_scratch& scratch,
                          append_outcome& out) {
  if (!admit(valid.bytes, options, scratch, out) || out.duplicate) return;
  if (options.guard != nullptr && !options.guard->lets_pass(batch_view(valid.bytes), valid.plain, out)) return;
  give_offsets(valid.bytes, options, out);
  const bool reaches_over_start = out.base_offset < log_start_;
  if (auto written = write(valid.bytes, options, out.last_offset); !written) {
    refuse_storage(out, written.error());
    out.base_offset = out.last_offset = no_offset;
    out.log_append_time = {-1};
    return;
  }
  out.records = static_cast<std::int32_t>(valid.records);
  commit(valid.bytes, options, scratch);
  if (reaches_over_start) {
    static_cast<void>(epochs_.truncate_from_start(log_start_));
    state_->producers.log_start_moved(log_start_);
  }
}

// Checks sequence numbers, epochs of producers and coordinators, and whether a leader's batches continue this log.
bool partition_log::admit(mutable_bytes bytes, const append_options& options, append_scratch& scratch,
                          append_outcome& out) {
  if (bytes.size() > static_cast<std::size_t>(config_->segment_bytes) && !keeps_offsets(options.origin)) {
    refuse(out, append_error::record_list_too_large,
           "the records have " + std::to_string(bytes.size()) + " bytes; segment.bytes is " +
               std::to_string(config_->segment_bytes));
    return false;
  }
  if (keeps_offsets(options.origin)) {
    const batch_view first(bytes);
    if (first.base_offset() >= log_end_) return true;
    // After DeleteRecords a leader's log may start inside a batch, which a follower that begins there gets whole.
    const bool is_empty = size_bytes_ == 0 && log_start_ == log_end_;
    if (is_empty && first.last_offset() >= log_end_ && options.origin == append_origin::replication) return true;
    refuse(out, append_error::unexpected_offset,
           "unexpected append offset: the batches start at " + std::to_string(first.base_offset().value()) +
               ", but the log end offset is " + std::to_string(log_end_.value()));
    return false;
  }
  if (!state_ || (state_->producers.empty() && !state_->gap)) return true;
  for_each_batch(bytes, [&](const mutable_batch& batch) {
    if (!out.ok() || !batch.has_producer_id()) return;
    producer_table::verdict verdict;
    if (!batch.is_control()) {
      verdict = state_->check_data(batch, options.original);
    } else if (auto marker = parse_marker(batch, scratch.reader); marker && *marker) {
      verdict = state_->producers.check_marker(**marker, options.marker_epoch_rises);
      if (verdict.error == append_error::none && options.marker_epoch_rises &&
          state_->producers.has_epoch((*marker)->id, (*marker)->epoch)) {
        // The log doesn't know the marker's offset any more. The end of the log will do: the marker lies before it.
        out.duplicate = true;
        out.base_offset = out.last_offset = log_end_ - 1;
        return;
      }
    }
    if (verdict.error == append_error::kafka_storage_error) out.storage = errc::busy;
    if (verdict.error != append_error::none) refuse(out, verdict.error, std::move(verdict.message));
    if (verdict.duplicate && options.origin == append_origin::client) answer_duplicate(*verdict.duplicate, out);
  });
  return out.ok();
}

void partition_log::give_offsets(mutable_bytes bytes, const append_options& options, append_outcome& out) {
  if (keeps_offsets(options.origin)) {
    out.base_offset = batch_view(bytes).base_offset();
    for_each_batch(bytes, [&](const mutable_batch& batch) { out.last_offset = batch.last_offset(); });
    JD_ASSERT(out.last_offset >= std::max(out.base_offset, log_end_), out.base_offset.value(), out.last_offset.value(),
              log_end_.value(), directory_);
    return;
  }
  offset next = log_end_;
  for_each_batch(bytes, [&](mutable_batch batch) {
    batch.set_base_offset(next);
    batch.set_leader_epoch(options.epoch);
    next = batch.next_offset();
  });
  out.base_offset = log_end_;
  out.last_offset = next - 1;
  JD_ASSERT(out.last_offset >= out.base_offset, out.base_offset.value(), out.last_offset.value(), directory_);
}

// Writes the batches into the last segment, or a new one. After an error the log is as before.
result<void> partition_log::write(mutable_bytes bytes, const append_options& options, offset last) {
  if (const offset first = batch_view(bytes).base_offset(); first < log_end_) {
    // The log is empty, and its first batch begins before its start: so does the segment that takes it.
    const offset start = log_start_;
    auto written = truncate_fully_and_start_at(first);
    if (written) written = write(bytes, options, last);
    if (!written) static_cast<void>(truncate_fully_and_start_at(start));
    log_start_ = log_end_ = start;
    return written;
  }
  if (!state_) {
    if (auto made = make_state(options.now); !made) return made;
  }
  const timestamp_ms largest = largest_timestamp(bytes);
  if (must_roll(bytes.size(), last, largest, options.now)) {
    if (auto rolled = roll(options.now); !rolled) return rolled;
  }
  if (const auto arrival = arrival_to_store(state_->arrivals, options, largest, config_->retention_ms)) {
    if (auto stored = log_upkeep::store_arrival(*this, log_end_, last + 1, *arrival); !stored) return stored;
  }
  segment& s = state_->last();
  JD_ASSERT(last >= s.base() && s.size_bytes() + bytes.size() <= UINT32_MAX, last.value(), s.size_bytes(), bytes.size(),
            directory_);
  auto opened = s.log_file(disk_, directory_);
  if (!opened) return opened.error();
  return write_at_end(**opened, bytes);
}

void partition_log::commit(mutable_bytes bytes, const append_options& options, append_scratch& scratch) {
  segment& s = state_->last();
  JD_ASSERT(s.end() <= log_end_, s.end().value(), log_end_.value(), directory_);
  const std::uint64_t size_before = s.size_bytes();
  s.note_arrival(options.now);
  state_->trusted.expire(options.now, log_end_);
  state_->trusted.note_append(log_end_);
  for_each_batch(bytes, [&](const mutable_batch& batch) {
    const auto position = static_cast<std::uint32_t>(s.size_bytes());
    state_->tail.push(static_cast<std::uint32_t>(batch.last_offset() - s.base()), position);
    s.note_batch({batch.base_offset(), batch.last_offset(), static_cast<std::uint32_t>(batch.size_bytes()),
                  batch.max_timestamp()},
                 static_cast<std::uint32_t>(config_->index_interval_bytes));
    note_epoch(batch.leader_epoch(), batch.base_offset());
    if (batch.has_producer_id()) note_producer(batch, options.now, scratch.reader);
    log_end_ = batch.next_offset();
    state_->journal.last_crc = batch.crc();
    if (is_sparse(batch)) {
      // Neither shortcut looks at a batch's header, which a consumer's read of this one needs.
      state_->trusted.restart_at(log_end_);
      state_->tail.restart(log_end_ - s.base());
    }
  });
  state_->tail.newest.release();
  if (!keeps_offsets(options.origin)) state_->tail.newest.appended(bytes, size_before);
  size_bytes_ += bytes.size();
  JD_ASSERT(s.end() == log_end_, s.end().value(), log_end_.value(), directory_);
  JD_ASSERT(s.size_bytes() == size_before + bytes.size(), s.size_bytes(), size_before, bytes.size(), directory_);
  // If it can't be written now, the entries stay in memory and are tried again with the next append.
  (void)write_index_page();
}

// Index entries must be on the disk before the recovery point moves beyond their batches.
result<void> partition_log::write_index_page() {
  segment& s = state_->last();
  if (!s.wants_index_write()) return {};
  const bool is_new = s.index_files().empty();
  if (auto written = s.write_index(disk_, directory_); !written) return written;
  if (is_new) state_->names_changed();
  for (auto& f : s.index_files()) state_->must_sync(std::move(f));
  return {};
}

void partition_log::note_epoch(leader_epoch epoch, offset start) {
  const auto latest = epochs_.latest();
  if (latest && *latest >= epoch) return;
  if (epochs_.assign(epoch, start)) state_->epochs_changed = ++state_->sequence;
}

void partition_log::note_producer(const protocol::batch_view& batch, timestamp_ms now,
                                  protocol::record_reader& reader) {
  if (!batch.is_control()) {
    state_->producers.apply_data(batch, now, config_->foreign);
    return;
  }
  auto marker = parse_marker(batch, reader);
  if (!marker || !*marker) return;
  if (const auto aborted = state_->producers.apply_marker(**marker, now, config_->foreign)) note_aborted(*aborted);
}

void partition_log::note_aborted(const aborted_transaction& aborted) {
  state_->unwritten_aborts.push_back(aborted);
  // If the entry can't be written, that is tried again before the next flush; meanwhile readers find it in memory.
  (void)write_unwritten_aborts();
}

result<void> partition_log::write_unwritten_aborts() {
  auto& left = state_->unwritten_aborts;
  auto& unsynced = state_->unsynced_aborts;
  while (!left.empty()) {
    segment& s = state_->segments[state_->segment_of(left.front().last_offset)];
    const bool is_open = !unsynced.empty() && unsynced.back().segment == s.base();
    const auto index = is_open ? unsynced.back().entry.index : txn_index(disk_, directory_, s.base()).open();
    if (!index) return index.error();
    if (!is_open) {
      // Even a segment that has entries can lack the file with their checksums.
      const auto size = index->checksums->size();
      if (!s.has_txn_index() || !size || *size == 0) state_->names_changed();
    }
    const auto number = append_txn_entry(*index, left.front());
    if (!number) return number.error();
    // Entries from before this run aren't known, and lie before this one.
    s.set_has_txn_index(left.front().last_offset);
    state_->must_sync(index->entries);
    state_->must_sync(index->checksums);
    unsynced.push_back({{*index, *number, left.front()}, s.base(), state_->sequence});
    left.erase(left.begin());
  }
  if (unsynced.size() >= unsynced_aborts_max) state_->wants_flush = true;
  return {};
}

}  // namespace jackdaw::log
