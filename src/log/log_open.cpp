// Opening a log: nothing to do for an empty one, a look at the last segment after a clean shutdown, else recovery from
// the recovery point on.
#include <algorithm>

#include "compaction/swap_recovery.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/log/recovered_journal.hpp"
#include "log_opener.hpp"
#include "segment_recovery.hpp"
#include "txn_index_check.hpp"

namespace jackdaw::log {
namespace {

result<bool> is_blank_index(disk& d, const std::string& path) {
  const auto index = d.open(path, open_mode::read_existing);
  const auto size = index ? (*index)->size() : index.error();
  return size ? only_zeros(**index, 0, *size) : size.error();
}

}  // namespace

// An administrator, or the disk, may have removed records at the log's end: the other files don't show it.
void log_opener::note_loss() {
  if (log.log_end_ < journal_end) {
    report.damaged_below_recovery_point = true;
    say("records are missing: the log end offset is " + std::to_string(log.log_end_.value()) +
        ", and the journal's records up to " + std::to_string(journal_end.value()) + " do not continue it");
  }
  if (log.log_end_ >= report.synced_end) return;
  report.damaged_below_recovery_point = true;
  say("records are missing: the log end offset is " + std::to_string(log.log_end_.value()) +
      ", but the recovery point is " + std::to_string(report.synced_end.value()));
}

void log_opener::say(const std::string& what) {
  if (!report.detail.empty()) report.detail += "; ";
  report.detail += what;
}

partition_log::partition_log(disk& d, open_options& options)
    : disk_(d),
      directory_(std::move(options.directory)),
      topic_id_(options.topic_id),
      partition_(options.partition),
      config_(std::move(options.config)),
      log_start_(options.log_start_offset),
      log_end_(options.log_start_offset),
      recovery_point_(options.log_start_offset) {
  JD_ASSERT(config_ != nullptr, directory_);
}

partition_log::~partition_log() = default;

result<std::unique_ptr<partition_log>> partition_log::open(disk& d, open_options options, recovery_report* report) {
  recovery_report unwanted;
  std::unique_ptr<partition_log> log(new partition_log(d, options));
  log_opener opener{d, options, report ? *report : unwanted, *log, {}};
  if (auto opened = opener.open(); !opened) return opened.error();
  return log;
}

result<void> log_opener::open() {
  if (options.is_placeholder) return {};
  if (options.is_new) {
    // Makes the log's directory, not its parents: a data directory that is gone must not come back empty.
    if (auto made = d.create_directory(log.directory_); !made) return made;
    return check_metadata();
  }
  auto found = examine_directory(d, log.directory_);
  if (!found && found.error().code == errc::not_found && !options.must_exist) {
    options.is_new = true;
    return open();
  }
  if (!found) return found.error();
  content = std::move(*found);
  if (auto checked = check_metadata(); !checked) return checked;
  if (auto taken = take_handed_over(); !taken) return taken;
  if (auto restored = restore_lost_segments(); !restored) return restored;
  if (auto loaded = load_imported_end(); !loaded) return loaded;
  if (auto loaded = load_tiered_marker(); !loaded) return loaded;
  resume_restore();
  find_journal_entries();
  // The broker's clean shutdown doesn't count for this log: its failed sync wasn't repaired before.
  if (content.has_failed_sync) options.clean_shutdown = false;
  if (options.clean_shutdown && has_added_segment()) options.clean_shutdown = false;
  report.synced_end = synced_end();
  if (content.has_removal_checkpoint) {
    const auto removed = remove_merged_segments(d, log.directory_, content.segments, report.synced_end);
    if (!removed) return removed.error();
    for (const offset base : *removed)
      say("removed segment " + std::to_string(base.value()) + ", whose offsets are in an earlier segment");
  }
  if (auto loaded = load_epochs(); !loaded) return loaded;
  if (content.segments.empty()) {
    if (auto verified = verify_imported_end(offset{0}); !verified) return verified;
    log.log_start_ = log.log_end_ = log.recovery_point_ = options.log_start_offset;
    if (content.has_failed_sync) content.leftovers.emplace_back(sync_failed_name);
    for (const auto& name : content.leftovers) (void)d.remove(log.directory_ + '/' + name);
    note_loss();
    truncate_epochs();
    return {};
  }
  if (tiered) log.epochs_ = noted_epochs = tiered->continued_by(noted_epochs);
  return open_segments();
}

// An index between two segments may be all that is left of a lost one. With an empty log file, that segment is repaired
// like a truncated one, or removed if an interrupted compaction has merged it into the previous segment.
result<void> log_opener::restore_lost_segments() {
  if (content.has_imported_end) return {};  // Kafka's cleaner can leave such an index inside a gap
  const auto& segments = content.segments;
  bool is_restored = false;
  // The first segments that replace_deleted_segments() has left empty are treated as deleted while the log was closed.
  for (std::size_t i = 0; i + 1 < segments.size() && segments[i + 1] <= synced_end(); ++i) {
    const auto path = segment_path(log.directory_, segments[i], ".log");
    if (std::ranges::binary_search(content.indexed, segments[i])) break;
    if (const auto size = d.file_size(path); !size || *size != 0) break;
    if (auto removed = d.remove(path); !removed) return removed;
    is_restored = true;
  }
  for (const auto& name : content.indexes) {
    const offset base = *base_of_file(name);
    const auto next = std::ranges::lower_bound(segments, base);
    if (next == segments.begin() || next == segments.end() || *next == base) continue;
    if (*next <= options.log_start_offset || !(name.ends_with(".timeindex") || name.ends_with(".index"))) continue;
    const auto is_blank = is_blank_index(d, log.directory_ + '/' + name);
    if (!is_blank) return is_blank.error();
    if (*is_blank) continue;
    if (auto created = d.open(segment_path(log.directory_, base, ".log"), open_mode::truncate); !created)
      return created.error();
    is_restored = true;
  }
  if (!is_restored) return {};
  auto found = examine_directory(d, log.directory_);
  if (!found) return found.error();
  content = std::move(*found);
  return {};
}

// An export adds transaction markers to a closed log, in a segment that has no indexes and no snapshot at its end.
bool log_opener::has_added_segment() const {
  if (content.segments.empty()) return false;
  const offset last = content.segments.back();
  if (!content.snapshots.empty() && content.snapshots.back() > last) return false;
  if (std::binary_search(content.indexed.begin(), content.indexed.end(), last)) return false;
  const auto size = d.file_size(segment_path(log.directory_, last, ".log"));
  return size && *size != 0;
}

// The checkpoints may be from before the log moved to this data directory, or before it lost segments.
result<void> log_opener::take_handed_over() {
  if (!content.has_moved) return {};
  const auto handed = handed_over::read(d, log.directory_);
  if (!handed) return handed.error();
  const handed_over h = handed->value_or(handed_over{});
  const bool is_known = options.recovery_point >= h.recovery_point && options.log_start_offset >= h.log_start &&
                        options.cleaned_to >= h.cleaned_to;
  if (is_known) content.leftovers.emplace_back(handed_over_name);
  options.recovery_point = std::max(options.recovery_point, h.recovery_point);
  options.log_start_offset = std::max(options.log_start_offset, h.log_start);
  options.cleaned_to = std::max(options.cleaned_to, h.cleaned_to);
  return {};
}

// Restored segments are synced, so the gap after them is no torn write, whatever the checkpoint says.
void log_opener::resume_restore() {
  if (content.restoring_until == no_offset) return;
  if (content.segments.empty() || content.has_imported_end || content.restoring_until <= options.log_start_offset) {
    const offset until = std::exchange(content.restoring_until, no_offset);
    content.leftovers.push_back(segment_path("", until, restoring_suffix).substr(1));
  }
  options.recovery_point = std::max(options.recovery_point, content.restoring_until);
}

void log_opener::find_journal_entries() {
  if (content.journal == journal_id{}) return;
  if (options.journal != nullptr) journal_end = options.journal->end_of(content.journal);
  if (journal_end != no_offset) options.clean_shutdown = false;
  if (content.segments.empty()) content.leftovers.push_back(journal_id_file_name(std::exchange(content.journal, {})));
}

result<void> log_opener::resume_journal() {
  auto& s = state();
  if (content.journal == journal_id{}) return {};
  s.journal.id = content.journal;
  s.journal.barrier = s.sequence;
  if (journal_end > log.log_end_) {
    const offset from = log.log_end_;
    auto replayed = replay_journal(log, *options.journal, options.now);
    if (log.log_end_ > from)
      say("restored offsets " + std::to_string(from.value()) + " to " + std::to_string(log.log_end_.value() - 1) +
          " from the journal");
    return replayed;
  }
  if (!options.clean_shutdown) return {};
  s.journal.next = s.end_mark();
  s.journal.durable_end = log.log_end_;
  return {};
}

result<void> log_opener::load_tiered_marker() {
  const bool is_expected =
      options.has_remote_records && !content.segments.empty() && content.segments.front() > options.log_start_offset;
  if (!content.has_tiered_marker && !is_expected) return {};
  auto marker = tiered_marker::read(d, log.directory_);
  if (!marker && content.has_tiered_marker && marker.error().code != errc::corrupt) return marker.error();
  if (!marker) {
    // A log start offset that is too low is raised by the metadata. One that is too high would hide remote records.
    say("the file `tiered` was missing or corrupt");
    marker = tiered_marker{.generation = log.config_->remote_storage_enable ? log.config_->remote_generation : -1};
    if (log.config_->remote_storage_enable) static_cast<void>(marker->write(d, log.directory_));
  }
  options.log_start_offset = std::max(options.log_start_offset, marker->log_start);
  if (content.segments.empty()) return tiered_marker::remove(d, log.directory_);
  tiered = std::move(*marker);
  return {};
}

void log_opener::set_start_offsets() {
  const offset first = state().segments.front().base();
  if (tiered) state().marked_generation = tiered->generation;
  const bool has_remote_records = state().marked_generation >= log.config_->remote_generation;
  // Kafka's checkpoint omits the first segment's base, and the end of tiering deletes the remote records.
  const bool may_be_lost = options.may_have_copies && !content.has_imported_end && !tiered;
  const bool keeps_start = has_remote_records || (may_be_lost && first > options.log_start_offset);
  log.remote_until_ = keeps_start ? first : offset{0};
  log.log_start_ = keeps_start ? options.log_start_offset : std::max(options.log_start_offset, first);
}

// partition.metadata says which topic the directory belongs to; it is written if the directory is new, or if a crash
// took the file.
result<void> log_opener::check_metadata() {
  const std::string path = log.directory_ + "/partition.metadata";
  if (content.has_metadata) {
    auto bytes = read_whole(d, path, 4096);
    if (!bytes) return bytes.error();
    if (auto id = decode_partition_metadata(as_text(*bytes))) {
      if (log.topic_id_.is_zero()) log.topic_id_ = *id;
      if (log.topic_id_ == *id) return {};
      return fail(errc::invalid_argument, log.directory_ + " belongs to the topic with id " + to_string(*id) +
                                              ", not " + to_string(log.topic_id_));
    }
  }
  if (log.topic_id_.is_zero()) return {};
  auto opened = d.open(path, open_mode::truncate);
  if (!opened) return opened.error();
  const std::string text = encode_partition_metadata(log.topic_id_);
  const bytes_view parts[] = {as_bytes(text)};
  if (auto written = (*opened)->write_at(parts, 0); !written) return written;
  log.metadata_synced_ = !options.is_new;
  if (options.is_new) return {};  // the file is synced by create_logs, or with the first flush
  if (auto synced = (*opened)->sync(); !synced) return synced;
  return d.sync_directory(log.directory_);
}

result<void> log_opener::load_epochs() {
  auto bytes = read_whole(d, log.directory_ + "/leader-epoch-checkpoint");
  if (!bytes && bytes.error().code == errc::not_found) return {};
  if (!bytes) return bytes.error();
  if (bytes->empty()) return {};  // Kafka creates the file before the first epoch
  auto decoded = leader_epochs::decode(as_text(*bytes));
  if (decoded) {
    log.epochs_ = noted_epochs = std::move(*decoded);
  } else {
    say("ignored the corrupt leader-epoch-checkpoint");
  }
  return {};
}

// An epoch without records would let this log win an election against longer ones. True if it has removed one.
bool log_opener::truncate_epochs() {
  // An empty mirror keeps the epoch of its last, deleted record (see plan_failback).
  const bool keeps_epoch = log.config_->is_mirror && log.log_start_ == log.log_end_;
  return log.epochs_.truncate_from_end(log.log_end_ + (keeps_epoch ? 1 : 0));
}

// Without the checkpoint, the log may lack anything: the cleaner offset does not cover the gaps that a follower copied,
// and the topic may have been compacted earlier. The negative ID shows that the mark's end is only assumed. It is new,
// because Kafka or an earlier release may have removed a marker since the same end was last assumed.
result<void> log_opener::load_removals() {
  auto& s = state();
  if (content.has_removal_checkpoint) {
    const auto stored = removal_checkpoint::read(d, log.directory_);
    if (stored) {
      s.removals = *stored;
      return {};
    }
    if (stored.error().code == errc::io) return stored.error();
    say("ignored the corrupt removal checkpoint");
  }
  if (log.log_end_ > offset{0}) s.removals.mark = {log.log_end_, -std::max<std::int64_t>(options.now.value, 1)};
  // Otherwise every restart of a leader would make its lagging followers copy the log again.
  s.removals.is_dormant = !log.config_->cleanup_compact && !content.has_removal_checkpoint;
  return {};
}

result<void> log_opener::load_arrivals() {
  auto& s = state();
  if (!d.exists(arrival_table::path_in(log.directory_))) return {};
  auto stored = arrival_table::read(d, log.directory_, s.last().end());
  if (!stored && stored.error().code != errc::corrupt) return stored.error();
  if (stored) {
    s.arrivals = std::move(*stored);
  } else {
    // Any record may be late.
    say("the file arrival-times was corrupt; retention.ms counts from now");
    s.arrivals = s.arrivals.with_entry(offset{0}, s.last().end(), options.now, offset{0});
    static_cast<void>(s.arrivals.write(d, log.directory_));
  }
  if (!options.clean_shutdown) s.arrivals_changed = ++s.sequence;
  return {};
}

// Kafka's compaction removes the last batches of a segment too. A truncation of compacted records can leave the same
// gap, and only a copy can show that nothing is missing there. The cleaner has removed any aborted records before it.
result<void> log_opener::expect_no_gaps() {
  const auto closed = std::span(state().segments).first(state().segments.size() - 1);
  for (segment& s : closed) {
    if (s.end() <= content.restoring_until) s.expect_no_gap();
  }
  if (!options.keeps_corrupt_batches || closed.empty()) return {};
  const auto boundary = find_import_boundary(d, log.directory_, log.topic_id());
  const auto gaps = boundary ? load_imported_gaps(*boundary) : boundary.error();
  if (!gaps) return gaps.error();
  if (!*gaps) unlisted_until = *boundary;
  for (segment& s : closed) {
    if (s.end() <= std::max(unlisted_until, options.may_have_copies ? offset{0} : options.cleaned_to)) continue;
    if (!*gaps || !has_only_imported_gap(s, **gaps)) s.expect_no_gap();
  }
  return {};
}

result<void> log_opener::find_segments() {
  log.state_ = std::make_unique<partition_log::state>();
  auto& s = state();
  if (content.recovery_limit) {
    s.limited_until = options.recovery_point;
    options.recovery_point = std::min(options.recovery_point, *content.recovery_limit);
  }
  s.snapshots = content.snapshots;
  s.cleaned_to = options.cleaned_to;
  s.names_changed();
  if (!options.clean_shutdown) drop_unsafe_snapshots();
  if (!s.snapshots.empty()) s.found_until = s.snapshots.back();
  s.parent_changed = options.clean_shutdown ? 0 : s.sequence;
  for (const auto& name : content.leftovers) {
    const std::string path = log.directory_ + '/' + name;
    if (name.ends_with(".deleted")) {
      s.doomed.push_back({path, path, options.now});
    } else if (auto removed = d.remove(path); !removed) {
      return removed;  // a new segment may take the name, and must not find an old index there
    }
  }
  s.restoring_until = content.restoring_until;
  s.may_have_copies = options.may_have_copies;
  for (std::size_t i = 0; i < content.segments.size(); ++i) {
    const offset base = content.segments[i];
    auto size = d.file_size(segment_path(log.directory_, base, ".log"));
    if (!size) return size.error();
    if (*size > UINT32_MAX) return fail(errc::corrupt, segment_path(log.directory_, base, ".log") + " exceeds 4 GiB");
    const bool is_last = i + 1 == content.segments.size();
    s.segments.emplace_back(base, options.now);
    s.segments.back().set_found(is_last ? base : content.segments[i + 1], *size);
    if (std::binary_search(content.txn_indexes.begin(), content.txn_indexes.end(), base)) {
      s.segments.back().set_has_txn_index();
    }
  }
  return expect_no_gaps();
}

result<void> log_opener::open_segments() {
  if (auto found = find_segments(); !found) return found;
  if (options.clean_shutdown) options.recovery_point = offset{INT64_MAX};
  if (auto recovered = recover_segments(); !recovered) return recovered;
  if (auto verified = verify_imported_end(state().last().end()); !verified) return verified;
  if (unlisted_until != offset{0}) store_imported_gaps();
  return finish_opening();
}

result<void> log_opener::recover_segments() {
  const expected_log expected{options.recovery_point, options.clean_shutdown, log.config_->cleanup_compact,
                              options.keeps_corrupt_batches && !imported, imported};
  for (std::size_t i = 0; i < state().segments.size(); ++i) {
    if (auto recovered = segment_recovery(*this, i, expected).run(); !recovered) return recovered;
  }
  return {};
}

// A snapshot behind the recovery point may be of truncated records: a crash may have undone its removal. The snapshot
// at the log's first segment stays unless the log was cut: the records before it are gone, and nothing else tells of
// their producers. In a tiered log it always stays, because it was synced before those records were deleted.
void log_opener::drop_unsafe_snapshots() {
  auto& snapshots = state().snapshots;
  const offset first = content.recovery_limit && !tiered ? offset{0} : content.segments.front();
  while (!snapshots.empty() && snapshots.back() > std::max(options.recovery_point, first)) {
    (void)d.remove(segment_path(log.directory_, snapshots.back(), ".snapshot"));
    snapshots.pop_back();
  }
}

result<void> log_opener::finish_opening() {
  auto& s = state();
  log.log_end_ = s.last().end();
  s.last().end_verified();
  set_start_offsets();
  s.cleaned_to = std::min(s.cleaned_to, log.log_end_);
  if (auto loaded = load_removals(); !loaded) return loaded;
  log.size_bytes_ = 0;
  for (const auto& one : s.segments) {
    log.size_bytes_ += one.size_bytes();
    if (one.is_missing() && one.end() > log.log_start_)
      report.corrupt_batches.push_back(one.base());  // a repair was interrupted
  }
  s.tail.restart(log.log_end_ - s.last().base());
  if (truncate_epochs()) s.epochs_changed = ++s.sequence;
  if (!options.clean_shutdown) s.epochs_changed = ++s.sequence;
  log.recovery_point_ = std::min(options.recovery_point, log.log_end_);
  if (auto loaded = log.reload_producers(options.now, log.recovery_point_); !loaded) return loaded;
  if (auto resumed = resume_journal(); !resumed) return resumed;
  if (auto loaded = load_arrivals(); !loaded) return loaded;
  if (log.log_start_ > log.log_end_) {
    const offset start = log.log_start_;
    say("all records are below the log start offset " + std::to_string(start.value()));
    if (auto emptied = log.truncate_fully_and_start_at(start); !emptied) return emptied;
  }
  expect_lost_txn_indexes(s.segments, s.producers.transactions_end());
  log.drop_snapshots_below(s.segments.front().base());
  log.epochs_.truncate_from_start(log.log_start_);
  s.producers.synced_to(options.clean_shutdown ? log.log_end_ : log.recovery_point_);
  s.wants_flush = !s.unsynced_aborts.empty() || (!options.clean_shutdown && log.recovery_point_ < log.log_end_);
  if (s.gap && std::ranges::count(report.corrupt_batches, s.gap->skipped.first) == 0)
    report.corrupt_batches.push_back(s.gap->skipped.first);
  if (options.clean_shutdown) {
    if (!s.wants_flush) s.synced = s.sequence;
    if (!report.notable() && !s.last().has_unwritten_entries()) s.clean_end = log.log_end_;
    log.recovery_point_ = log.log_end_;
  }
  if (content.has_failed_sync) s.suspect = fail(errc::io, log.directory_ + ": fsync failed in a previous run");
  note_loss();
  log.release_files();
  log.check();
  return {};
}

}  // namespace jackdaw::log
