#include "raft_log.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "jackdaw/raft/wire.hpp"
#include "raft_snapshot.hpp"
#include "unsynced_tail.hpp"

namespace jackdaw::broker {
namespace {

offset offset_of(raft_index index) { return offset{index.value() - 1}; }
leader_epoch epoch_of(raft_term term) { return leader_epoch{static_cast<std::int32_t>(term.value())}; }

// The one record of an entry's batch. The key is the entry's kind.
result<raft::entry> entry_of(const protocol::batch_view& batch, protocol::record_reader& reader) {
  if (auto opened = reader.open(batch); !opened) return opened.error();
  protocol::record_view record;
  auto got = reader.next(record);
  if (!got) return got.error();
  if (!*got || !record.key || record.key->size() != 1 || !record.value)
    return fail(errc::corrupt, "batch is not a raft entry");
  raft::entry e;
  e.index = raft_index{batch.base_offset().value() + 1};
  e.term = raft_term{batch.leader_epoch().value()};
  e.kind = static_cast<raft::entry_kind>(record.key->front());
  if (e.kind > raft::entry_kind::voters) {
    return fail(errc::unsupported, fmt::format("raft entry {} has unknown type {}; run the later version that wrote it",
                                               e.index.value(), static_cast<int>(record.key->front())));
  }
  e.payload = raft::make_payload(*record.value);
  return e;
}

}  // namespace

result<std::unique_ptr<raft_log>> raft_log::open(log::disk& d, const open_options& options, restored& found) {
  std::unique_ptr<raft_log> self(new raft_log(d, options.directory, options.directory_id));
  auto loaded = self->load(options, found);
  if (!loaded && loaded.error().code == errc::corrupt && options.clean) {
    // The log was closed cleanly, so its files were trusted: this time all of them are checked.
    auto suspect = options;
    suspect.clean = false;
    found = {};
    loaded = self->load(suspect, found);
  }
  if (!loaded) return loaded.error();
  if (auto synced = self->sync_found(options, found); !synced) return synced.error();
  return self;
}

result<void> raft_log::load(const open_options& options, restored& found) {
  if (auto ok = open_log(options, found); !ok) return ok;
  synced_.load();
  const auto end = last_index();
  if (auto ok = load_snapshot(options.first_voters, found); !ok) return ok;
  const auto known = std::max(end, found.state.snapshot.position.index);
  if (known < synced_.at()) found.lost = lost_entries{known + 1, synced_.at()};
  if (auto ok = load_state(found.state.hard_state); !ok) return ok;
  return replay(found);
}

result<void> raft_log::open_log(const open_options& options, restored& found) {
  log::open_options how;
  how.directory = options.directory;
  how.topic_id = {0, 1};  // Kafka's id of the metadata topic
  log::log_config config;
  config.segment_bytes = options.segment_bytes;
  config.retention_ms = -1;
  config.preallocate = true;
  config.file_delete_delay_ms = 0;  // entries that a snapshot has replaced aren't read
  how.config = std::make_shared<const log::log_config>(config);
  how.clean_shutdown = options.clean;
  how.now = options.now;
  log::recovery_report report;
  auto opened = log::partition_log::open(disk_, how, &report);
  if (!opened) return opened.error();
  log_ = std::move(*opened);
  found.repaired = report.detail;
  return log_->repair_now();
}

// Entries that a killed process left in the page cache are read like those on the disk. Raft must not take them for
// durable before they are.
result<void> raft_log::sync_found(const open_options& options, restored& found) {
  const auto& state = found.state.hard_state;
  if (!options.clean && state != raft::hard_state{}) unsynced_state_ = stored_vote{state, own_directory_id_};
  if (!options.clean) {
    // A full copy-on-write file system rejects the rewrite, and the node must start anyway.
    auto rewritten = rewrite_unsynced_tail(*log_, offset_of(synced_.at() + 1));
    if (!rewritten && rewritten.error().code != errc::no_space) return rewritten;
  }
  const sync_job job = prepare_sync();
  auto synced = sync_name(disk_, directory_);
  if (synced) synced = job.run(disk_);
  if (synced) {
    sync_done(job);
    // While entries are lost the mark stays, until quorum::go_on_after_loss() has decided what follows.
    const raft_index mark = found.lost ? synced_.at() : last_index();
    if (found.lost || mark != synced_.at() || !disk_.exists(synced_.path())) synced = synced_.set(mark);
    if (synced) return {};
  } else {
    sync_failed(job, synced.error());
  }
  if (synced.error().code != errc::no_space) return synced;
  found.state.is_synced = false;
  found.unsynced = synced.error();
  return {};
}

result<void> raft_log::begin_anew(const uuid& directory, const raft::hard_state& state) {
  if (!directory.is_zero()) {
    own_directory_id_ = directory;
    unsynced_state_.reset();
    if (auto written = write_vote(disk_, directory_, {state, own_directory_id_}); !written) return written;
  }
  return synced_.set(last_index());
}

// Lowers the mark before entries are cut: else the next start would take them for lost.
result<void> raft_log::will_end_at(raft_index last) { return last < synced_.at() ? synced_.set(last) : result<void>{}; }

result<void> raft_log::load_state(raft::hard_state& state) {
  const auto vote = read_vote(disk_, directory_);
  if (!vote) return vote.error();
  state = vote->state;
  own_directory_id_ = vote->own_directory;
  return {};
}

result<void> raft_log::load_snapshot(const raft::voter_set& first_voters, restored& found) {
  found.image = metadata::image::empty();
  found.state.snapshot.voters = first_voters;
  auto newest = load_newest_snapshot(disk_, directory_);
  if (!newest || !*newest) return newest ? result<void>() : result<void>(newest.error());
  found.image = (*newest)->image;
  found.parts = std::move((*newest)->parts);
  found.snapshot_bytes = (*newest)->size_bytes;
  found.state.snapshot = (*newest)->info;
  auto fits = continues(found.state.snapshot.position);
  if (!fits) return fits.error();
  // The snapshot was installed after the log had been cut off, or instead of a log that went another way.
  if (*fits) return {};
  const auto last = found.state.snapshot.position.index;
  if (log_->log_start_offset() > offset_of(last) + 1 && synced_.at() > last) {
    return fail(
        errc::corrupt,
        fmt::format("Metadata log entries lost: entries {} to {} are missing from {}. Restore the missing segment "
                    "or snapshot. If the other voters form a majority, you can replace this node's disk instead",
                    last.value() + 1, log_->log_start_offset().value(), directory_));
  }
  // If entries are missing already the mark stays, so that the loss is noticed.
  if (last_index() >= synced_.at()) {
    if (auto noted = will_end_at(last); !noted) return noted;
  }
  return log_->truncate_fully_and_start_at(offset_of(last) + 1);
}

// Whether the log holds the snapshot's last entry, or begins right behind it.
result<bool> raft_log::continues(const raft::log_position& snapshot) {
  const offset last = offset_of(snapshot.index);
  if (log_->log_start_offset() == last + 1) return true;
  if (last < log_->log_start_offset() || last >= log_->log_end_offset()) return false;
  auto entry = entries(snapshot.index, snapshot.index, 1);
  if (!entry) return entry.error();
  return !entry->empty() && entry->front().position() == snapshot;
}

result<void> raft_log::replay(restored& found) {
  const auto base = found.state.snapshot.position;
  found.state.log = raft::restored_log(base);
  raft_index next = base.index + 1;
  const raft_index last = last_index();
  while (next <= last) {
    auto some = entries(next, last, 4 << 20);
    if (!some) return some.error();
    for (const auto& e : *some) {
      if (e.index != next)
        return fail(errc::corrupt, fmt::format("raft entry {} is missing in {}", next.value(), directory_));
      found.state.log.add(e);
      next = e.index + 1;
    }
  }
  JD_ASSERT(next == last + 1 || last < base.index, next.value(), last.value(), base.index.value(), directory_);
  return {};
}

result<std::vector<std::byte>> raft_log::read(raft_index from, raft_index to, std::size_t max_bytes) {
  const auto bytes = static_cast<std::uint32_t>(std::min<std::size_t>(max_bytes, 64 << 20));
  auto found = log_->read(offset_of(from), bytes, offset_of(to) + 1, true);
  if (!found) return found.error();
  log::read_slice slice = std::move(found->slice);
  if (found->cold) {
    auto read = found->cold->run();
    if (!read) return read.error();
    slice = std::move(*read);
  }
  if (slice.empty())
    return fail(errc::corrupt, fmt::format("raft entry {} is missing in {}", from.value(), directory_));
  std::vector<std::byte> buffer(slice.size_bytes);
  auto got = slice.file->read_at(buffer, slice.position);
  if (!got) return got.error();
  buffer.resize(*got);
  return buffer;
}

result<std::vector<raft::entry>> raft_log::entries(raft_index from, raft_index to, std::size_t max_bytes) {
  JD_ASSERT(from <= to, from.value(), to.value(), directory_);
  if (is_truncating()) return retained_entries(from, to, max_bytes);
  const auto buffer = read(from, to, max_bytes);
  if (!buffer) return buffer.error();
  std::vector<raft::entry> entries;
  protocol::record_reader reader;
  protocol::batch_iterator batches(*buffer);
  for (;;) {
    auto batch = batches.next();
    if (!batch) return batch.error();
    if (!*batch) break;
    if (auto valid = protocol::validate(**batch); !valid) return valid.error();
    auto e = entry_of(**batch, reader);
    if (!e) return e.error();
    if (e->index >= from && e->index <= to) entries.push_back(std::move(*e));
  }
  return entries;
}

std::optional<timestamp_ms> raft_log::newest_entry_time() {
  if (is_truncating() || offset_of(last_index()) < log_->log_start_offset()) return std::nullopt;
  const auto buffer = read(last_index(), last_index(), 1);
  if (!buffer) return std::nullopt;
  protocol::batch_iterator batches(*buffer);
  const auto batch = batches.next();
  return batch && *batch ? std::optional((*batch)->max_timestamp()) : std::nullopt;
}

result<void> raft_log::write(const raft::ready& r, timestamp_ms now) {
  if (r.hard_state && r.hard_state->is_replaced) own_directory_id_ = directory_id();
  if (r.hard_state) unsynced_state_ = stored_vote{*r.hard_state, own_directory_id_};
  rest_.push_back({r.reset_log, r.truncate_from, r.append});
  return write_rest(now);
}

result<void> raft_log::write_rest(timestamp_ms now) {
  while (!rest_.empty() && !needs_truncation()) {
    while (!rest_.front().append.empty()) {
      if (auto ok = append(rest_.front().append, now); !ok) return ok;
    }
    rest_.pop_front();
  }
  return {};
}

// Writes the first entries, as many of one term as make a decent write, and takes them out of `entries`.
result<void> raft_log::append(std::vector<raft::entry>& entries, timestamp_ms now) {
  constexpr std::size_t write_bytes_max = 8U << 20;
  log::append_options options;
  JD_ASSERT(offset_of(entries.front().index) == log_->log_end_offset(), entries.front().index.value(),
            log_->log_end_offset().value(), directory_);
  options.epoch = epoch_of(entries.front().term);
  options.now = now;
  options.origin = log::append_origin::raft;
  std::vector<std::byte> bytes;
  std::size_t count = 0;
  for (; count < entries.size() && bytes.size() < write_bytes_max; ++count) {
    const auto& e = entries[count];
    if (e.term != entries.front().term) break;
    protocol::batch_options how;
    how.base_offset = offset_of(e.index);
    how.leader_epoch = options.epoch;
    protocol::batch_builder builder(how);
    const auto kind = static_cast<std::byte>(e.kind);
    protocol::new_record record;
    record.timestamp = now;
    record.key = bytes_view(&kind, 1);
    record.value = e.bytes();
    builder.add(record);
    auto batch = builder.finish();
    if (!batch) return batch.error();
    bytes.insert(bytes.end(), batch->bytes().begin(), batch->bytes().end());
  }
  const auto outcome = log_->append(bytes, options, scratch_);
  if (!outcome.ok()) {
    const bool disk = outcome.error == log::append_error::kafka_storage_error;
    return fail(disk ? outcome.storage : errc::corrupt, "the metadata log cannot be written: " + outcome.message);
  }
  JD_ASSERT(outcome.last_offset == offset_of(entries[count - 1].index), outcome.last_offset.value(), count, directory_);
  entries.erase(entries.begin(), entries.begin() + static_cast<std::ptrdiff_t>(count));
  return {};
}

raft_log::sync_job raft_log::prepare_sync() {
  sync_job job;
  job.directory_ = directory_;
  job.state_ = std::exchange(unsynced_state_, std::nullopt);
  job.flush_ = log_->prepare_flush();
  return job;
}

void raft_log::sync_done(const sync_job& job) {
  log_->flush_done(job.flush_);
  synced_.rise_to(raft_index{log_->recovery_point().value()});
}

result<void> raft_log::close() {
  const raft_index last = last_index();
  auto closed = log_->close(true);
  if (closed) synced_.rise_to(last);
  return closed;
}

void raft_log::sync_failed(const sync_job& job, const error& why) {
  if (!unsynced_state_) unsynced_state_ = job.state_;
  if (!job.flush_.empty()) log_->flush_failed(job.flush_, why);
}

result<void> raft_log::repair_done(const log::repair_job& job, const log::repair_job::outcome& outcome) {
  if (!outcome.complete) {
    return fail(errc::corrupt, fmt::format("raft entries starting at {} are missing from {}",
                                           outcome.valid_end.value() + 1, directory_));
  }
  return log_->repair_done(job, outcome);
}

result<void> raft_log::sync_job::run(log::disk& d) const {
  if (state_) {
    if (auto ok = write_vote(d, directory_, *state_); !ok) return ok;
  }
  return flush_.run(d);
}

void raft_log::drop_before(raft_index first, timestamp_ms now) {
  const offset start = std::min(offset_of(first), log_->log_end_offset());
  if (start <= log_->log_start_offset()) return;
  if (log_->move_log_start(start)) static_cast<void>(log_->apply_retention(log_->log_end_offset(), now));
}

}  // namespace jackdaw::broker
