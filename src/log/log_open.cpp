// Opening a log: surveys it (log_survey.hpp), decides what it must contain (opening_rules.hpp), and applies that plan,
// which ends with the replay of the journal.
#include <algorithm>

#include "compaction/swap_recovery.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/log/recovered_journal.hpp"
#include "log_opener.hpp"
#include "log_survey.hpp"
#include "segment_recovery.hpp"
#include "txn_index_check.hpp"

namespace jackdaw::log {
namespace {

result<std::shared_ptr<file>> write_partition_metadata(disk& d, const std::string& directory, const uuid& topic_id) {
  auto opened = d.open(directory + "/partition.metadata", open_mode::truncate);
  if (!opened) return opened;
  const std::string text = encode_partition_metadata(topic_id);
  const bytes_view parts[] = {as_bytes(text)};
  if (auto written = (*opened)->write_at(parts, 0); !written) return written.error();
  return opened;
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

partition_log::partition_log(disk& d, const open_options& options)
    : disk_(d),
      directory_(options.directory),
      topic_id_(options.topic_id),
      partition_(options.partition),
      config_(options.config),
      log_start_(options.log_start_offset),
      log_end_(options.log_start_offset),
      recovery_point_(options.log_start_offset) {
  JD_ASSERT(config_ != nullptr, directory_);
}

partition_log::~partition_log() = default;

result<std::unique_ptr<partition_log>> partition_log::open(disk& d, const open_options& options,
                                                           recovery_report* report) {
  recovery_report unwanted;
  std::unique_ptr<partition_log> log(new partition_log(d, options));
  if (options.is_placeholder) return log;
  const auto opened =
      options.is_new ? log_opener::create(*log) : log_opener::open(*log, options, report ? *report : unwanted);
  if (!opened) return opened.error();
  return log;
}

// Creates the log's directory, not its parents: a data directory that is gone must not come back empty.
result<void> log_opener::create(partition_log& log) {
  if (auto made = log.disk_.create_directory(log.directory_); !made) return made;
  if (log.topic_id_.is_zero()) return {};
  log.metadata_synced_ = false;  // the file is synced by create_logs, or with the first flush
  const auto written = write_partition_metadata(log.disk_, log.directory_, log.topic_id_);
  return written ? result<void>() : written.error();
}

result<void> log_opener::open(partition_log& log, const open_options& options, recovery_report& report) {
  auto entries = log.disk_.list(log.directory_);
  if (!entries && entries.error().code == errc::not_found && !options.must_exist) return create(log);
  if (!entries) return entries.error();
  const auto facts = survey_log(log.disk_, options, std::move(*entries));
  if (!facts) return facts.error();
  const auto plan = decide_opening(options, *facts);
  return log_opener{log.disk_, options, facts->content, facts->journal_end, plan, report, log}.apply();
}

result<void> log_opener::apply() {
  log.topic_id_ = plan.topic_id;
  if (auto repaired = apply_repairs(d, log.directory_, plan.repairs); !repaired) return repaired;
  if (auto stored = store_topic_id(); !stored) return stored;
  report.synced_end = plan.synced_end;
  if (auto updated = update_tiered_marker(); !updated) return updated;
  auto bases = content.segments;
  if (content.has_removal_checkpoint) {
    const auto merged = decide_merged_segments(survey_overlaps(d, log.directory_, bases), plan.synced_end);
    for (const offset base : merged) {
      if (auto removed = remove_merged_segment(d, log.directory_, base); !removed) return removed;
      say("removed segment " + std::to_string(base.value()) + ", whose offsets are in an earlier segment");
    }
    std::erase_if(bases, [&merged](offset base) { return std::ranges::binary_search(merged, base); });
  }
  if (auto loaded = load_epochs(); !loaded) return loaded;
  return bases.empty() ? open_empty() : open_segments(bases);
}

result<void> log_opener::open_empty() {
  if (auto verified = verify_imported_end(offset{0}); !verified) return verified;
  log.log_start_ = log.log_end_ = log.recovery_point_ = plan.log_start;
  for (const auto& name : plan.leftovers) (void)d.remove(log.directory_ + '/' + name);
  note_loss();
  truncate_epochs();
  return {};
}

result<void> log_opener::resume_journal() {
  auto& s = state();
  if (plan.journal == journal_id{}) return {};
  s.journal.id = plan.journal;
  s.journal.barrier = s.sequence;
  if (journal_end > log.log_end_) {
    const offset from = log.log_end_;
    auto replayed = replay_journal(log, *options.journal, options.now);
    if (log.log_end_ > from)
      say("restored offsets " + std::to_string(from.value()) + " to " + std::to_string(log.log_end_.value() - 1) +
          " from the journal");
    return replayed;
  }
  if (!was_clean()) return {};
  s.journal.next = s.end_mark();
  s.journal.durable_end = log.log_end_;
  return {};
}

result<void> log_opener::update_tiered_marker() {
  if (plan.is_tiered_marker_lost) say("the file `tiered` was missing or corrupt");
  if (!plan.tiered) return content.has_tiered_marker ? tiered_marker::remove(d, log.directory_) : result<void>();
  if (plan.is_tiered_marker_lost && log.config_->remote_storage_enable)
    static_cast<void>(plan.tiered->write(d, log.directory_));
  return {};
}

void log_opener::set_start_offsets() {
  const offset first = state().segments.front().base();
  if (plan.tiered) state().marked_generation = plan.tiered->generation;
  const bool has_remote_records = state().marked_generation >= log.config_->remote_generation;
  // Kafka's checkpoint omits the first segment's base, and the end of tiering deletes the remote records.
  const bool may_be_lost = options.may_have_copies && !content.has_imported_end && !plan.tiered;
  const bool keeps_start = has_remote_records || (may_be_lost && first > plan.log_start);
  log.remote_until_ = keeps_start ? first : offset{0};
  log.log_start_ = keeps_start ? plan.log_start : std::max(plan.log_start, first);
}

result<void> log_opener::store_topic_id() {
  if (!plan.writes_topic_id) return {};
  const auto written = write_partition_metadata(d, log.directory_, plan.topic_id);
  if (!written) return written.error();
  if (auto synced = (*written)->sync(); !synced) return synced;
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
  if (!was_clean()) s.arrivals_changed = ++s.sequence;
  return {};
}

// Kafka's compaction removes the last batches of a segment too. A truncation of compacted records can leave the same
// gap, and only a copy can show that nothing is missing there. The cleaner has removed any aborted records before it.
result<void> log_opener::expect_no_gaps() {
  const auto closed = std::span(state().segments).first(state().segments.size() - 1);
  for (segment& s : closed) {
    if (s.end() <= plan.restoring_until) s.expect_no_gap();
  }
  if (!options.keeps_corrupt_batches || closed.empty()) return {};
  const auto boundary = find_import_boundary(d, log.directory_, log.topic_id());
  const auto gaps = boundary ? load_imported_gaps(*boundary) : boundary.error();
  if (!gaps) return gaps.error();
  if (!*gaps) unlisted_until = *boundary;
  for (segment& s : closed) {
    if (s.end() <= std::max(unlisted_until, options.may_have_copies ? offset{0} : plan.cleaned_to)) continue;
    if (!*gaps || !has_only_imported_gap(s, **gaps)) s.expect_no_gap();
  }
  return {};
}

result<void> log_opener::find_segments(std::span<const offset> bases) {
  log.state_ = std::make_unique<partition_log::state>();
  auto& s = state();
  if (content.recovery_limit) s.limited_until = plan.recovery_point;
  s.snapshots = content.snapshots;
  s.cleaned_to = plan.cleaned_to;
  s.names_changed();
  if (!was_clean()) drop_unsafe_snapshots();
  if (!s.snapshots.empty()) s.found_until = s.snapshots.back();
  s.parent_changed = was_clean() ? 0 : s.sequence;
  for (const auto& name : plan.leftovers) {
    const std::string path = log.directory_ + '/' + name;
    if (name.ends_with(".deleted")) {
      s.doomed.push_back({path, path, options.now});
    } else if (auto removed = d.remove(path); !removed) {
      return removed;  // a new segment may take the name, and must not find an old index there
    }
  }
  s.restoring_until = plan.restoring_until;
  s.may_have_copies = options.may_have_copies;
  for (std::size_t i = 0; i < bases.size(); ++i) {
    const offset base = bases[i];
    auto size = d.file_size(segment_path(log.directory_, base, ".log"));
    if (!size) return size.error();
    if (*size > UINT32_MAX) return fail(errc::corrupt, segment_path(log.directory_, base, ".log") + " exceeds 4 GiB");
    const bool is_last = i + 1 == bases.size();
    s.segments.emplace_back(base, options.now);
    s.segments.back().set_found(is_last ? base : bases[i + 1], *size);
    if (std::binary_search(content.txn_indexes.begin(), content.txn_indexes.end(), base)) {
      s.segments.back().set_has_txn_index();
    }
  }
  return expect_no_gaps();
}

result<void> log_opener::open_segments(std::span<const offset> bases) {
  if (plan.tiered) log.epochs_ = noted_epochs = plan.tiered->continued_by(noted_epochs);
  if (auto found = find_segments(bases); !found) return found;
  if (auto recovered = recover_segments(); !recovered) return recovered;
  if (auto verified = verify_imported_end(state().last().end()); !verified) return verified;
  if (unlisted_until != offset{0}) store_imported_gaps();
  return finish_opening();
}

result<void> log_opener::recover_segments() {
  for (std::size_t i = 0; i < state().segments.size(); ++i) {
    if (auto recovered = segment_recovery(*this, i, plan.expected).run(); !recovered) return recovered;
  }
  return {};
}

// A snapshot behind the recovery point may be of truncated records: a crash may have undone its removal. The snapshot
// at the log's first segment stays unless the log was cut: the records before it are gone, and nothing else tells of
// their producers. In a tiered log it always stays, because it was synced before those records were deleted.
void log_opener::drop_unsafe_snapshots() {
  auto& snapshots = state().snapshots;
  const offset first = content.recovery_limit && !plan.tiered ? offset{0} : content.segments.front();
  while (!snapshots.empty() && snapshots.back() > std::max(plan.synced_end, first)) {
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
  if (!was_clean()) s.epochs_changed = ++s.sequence;
  log.recovery_point_ = std::min(plan.expected.complete_below, log.log_end_);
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
  s.producers.synced_to(was_clean() ? log.log_end_ : log.recovery_point_);
  s.wants_flush = !s.unsynced_aborts.empty() || (!was_clean() && log.recovery_point_ < log.log_end_);
  if (s.gap && std::ranges::count(report.corrupt_batches, s.gap->skipped.first) == 0)
    report.corrupt_batches.push_back(s.gap->skipped.first);
  if (was_clean()) {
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
