#include "segment_recovery.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "marker.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {
namespace {

constexpr std::uint32_t marker_bytes_max = 1 << 20;

// A node must start on a full disk. The metadata log is read only by offset, so a short index only makes it slower.
// Other logs need a complete time index for retention.
result<void> finish_recovered_index(disk& d, const partition_log& log, segment& s) {
  constexpr uuid metadata_topic_id{0, 1};
  auto finished = s.finish_index(d, log.directory());
  if (!finished && finished.error().code == errc::no_space && log.topic_id() == metadata_topic_id) return {};
  return finished;
}

// Preallocated zeros end at a page boundary, and remain after the setting is disabled.
result<bool> is_preallocated(file& f, std::uint64_t from, std::uint64_t file_size, const log_config& config) {
  if (!config.preallocate && file_size % preallocation_alignment != 0) return false;
  return only_zeros(f, from, file_size);
}

// Stops at a corrupt header: the repair of that range also rebuilds the transaction index.
result<bool> has_abort_marker(file& f, std::uint64_t file_size, offset below) {
  protocol::record_reader reader;
  std::vector<std::byte> bytes;
  for (header_scanner headers(f, 0, file_size, wait_mode::may_wait);;) {
    const auto step = headers.next();
    if (!step) return step.error();
    if (*step != scan_step::found || headers.header().base_offset() >= below) return false;
    if (!headers.header().is_control() || headers.size_bytes() > marker_bytes_max) continue;
    const auto batch = whole_batch(f, headers, bytes);
    if (!batch) return batch.error();
    if (const auto marker = parse_marker(*batch, reader); marker && *marker && !(*marker)->commit) return true;
  }
}

error unsupported_format(const std::string& path) {
  return fail(errc::unsupported, "Unsupported message format: " + path +
                                     " contains messages of format v0 or v1. To convert them, see \"Old message "
                                     "formats\" in docs/operations/migrating-from-kafka.md");
}

}  // namespace

segment_recovery::segment_recovery(log_opener& opener, std::size_t index, const expected_log& expected)
    : opener_(opener), index_(index), expected_(expected), file_size_(own().size_bytes()), facts_{own().base()} {}

result<void> segment_recovery::run() {
  const auto depth = decide_scan(listing(), expected_);
  if (depth == scan_depth::none) return {};
  const auto is_emptied = depth == scan_depth::indexes ? has_indexed_batches() : result<bool>(false);
  if (!is_emptied) return is_emptied.error();
  if (*is_emptied) {
    restore_epochs_from(own().base());
    return {};
  }
  if (auto marked = mark_lost_txn_index(); !marked) return marked;
  const auto action = survey_and_decide();
  if (!action) return action.error();
  if (auto applied = apply(*action); !applied) return applied;
  return *action == recovery_action::quarantine && facts_.has_gap() ? quarantine_later_segments() : finish();
}

// ---- survey

listed_segment segment_recovery::listing() const {
  if (index_ + 1 == segments().size()) return {};
  return {own().end(), file_size_ == 0, std::ranges::binary_search(opener_.content.indexed, own().base()),
          segments()[index_ + 1].size_bytes() == 0};
}

result<bool> segment_recovery::has_indexed_batches() {
  const auto view = own().view(opener_.d, directory());
  const auto had_batches = view ? had_batch_from(*view, own().base(), wait_mode::may_wait) : view.error();
  if (!had_batches) return had_batches.error();
  return had_batches->value_or(false);
}

result<recovery_action> segment_recovery::survey_and_decide() {
  auto done = read_last_indexed();
  if (done) done = rewind_before(file_size_);
  const std::uint64_t from = own().size_bytes();
  epochs_before_ = opener_.epochs();
  if (done) done = scan_from_intact_batch();
  // That rule is the first, and needs only the scan.
  if (done && decide_recovery(facts_, expected_).action == recovery_action::keep_corrupt_ranges)
    done = keep_corrupt_ranges();
  if (!done) return done.error();
  JD_ASSERT(own().size_bytes() <= file_size_, own().size_bytes(), file_size_);
  if (!expected_.was_clean) opener_.report.bytes_checked += own().size_bytes() - std::min(from, own().size_bytes());
  remove_overtaken();
  facts_.end = own().end();
  if (index_ + 1 < segments().size()) facts_.next_base = segments()[index_ + 1].base();
  if (done = facts_.fault == batch_fault::none ? survey_gap() : survey_tail(); !done) return done.error();
  return decide_recovery(facts_, expected_).action;
}

result<void> segment_recovery::read_last_indexed() {
  if (index_ + 1 == segments().size()) return {};
  const auto view = own().view(opener_.d, directory());
  const auto last = view ? last_time_entry(*view) : view.error();
  if (!last) return last.error();
  if (*last) facts_.last_indexed = view->base + (*last)->relative_offset;
  return {};
}

result<void> segment_recovery::rewind_before(std::uint64_t position) {
  return own().rewind(opener_.d, directory(), expected_.complete_below, position, expected_.was_clean);
}

// Continues from the segment's end so far.
result<void> segment_recovery::scan() {
  scanned_from_ = own().size_bytes();
  auto checked = check_segment(opener_.d, directory(), own(), file_size_, bounds(), opener_.interval(),
                               opener_.epochs(), opener_.noted_epochs, opener_.content.allows_epoch_decrease);
  if (!checked) return checked.error();
  fault_ = std::move(checked->damage);
  facts_.fault = checked->fault;
  facts_.end = own().end();
  return {};
}

// Only an intact batch shows at which offset the segment would end.
result<void> segment_recovery::scan_from_intact_batch() {
  auto done = scan();
  while (done && scanned_from_ != 0 && own().size_bytes() == scanned_from_ && facts_.fault != batch_fault::unreadable) {
    done = rewind_before(scanned_from_);
    opener_.epochs() = epochs_before_;
    if (done) done = scan();
  }
  return done;
}

result<void> segment_recovery::survey_gap() {
  if (!facts_.has_gap()) return {};
  facts_.must_reach_next = own().gap() != gap_state::none;
  const auto boundary = find_import_boundary(opener_.d, directory(), opener_.log.topic_id());
  if (!boundary) return boundary.error();
  facts_.is_imported_gap = facts_.next_base <= std::min(*boundary, opener_.content.recovery_limit.value_or(*boundary));
  return {};
}

result<void> segment_recovery::survey_tail() {
  if (facts_.fault == batch_fault::unreadable) return {};
  file& f = *own().open_log_file();
  const auto is_legacy = is_legacy_message(f, own().size_bytes());
  if (!is_legacy) return is_legacy.error();
  facts_.is_legacy = *is_legacy;
  // The searches can read the rest of the file, and concern only a torn write.
  if (!facts_.is_last() || expected_.was_clean) return {};
  const auto is_unused = is_preallocated(f, own().size_bytes(), file_size_, opener_.log.config());
  if (!is_unused) return is_unused.error();
  facts_.is_preallocated = *is_unused;
  if (*is_unused) return {};
  const auto later = find_valid_batch(f, own().size_bytes(), file_size_, own().end());
  if (!later) return later.error();
  facts_.has_valid_batch = later->has_value();
  return {};
}

// The base of the next segment with records.
offset segment_recovery::next_records() const {
  for (std::size_t i = index_ + 1; i < segments().size(); ++i) {
    if (segments()[i].size_bytes() != 0) return segments()[i].base();
  }
  return offset{INT64_MAX};
}

// The active segment is not compacted, so it still has the batch that ended at the recovery point.
offset_bounds segment_recovery::bounds() const {
  const bool is_active = index_ + 1 == segments().size() && !expected_.imported;
  return {next_records(), is_active ? std::min(opener_.report.synced_end, expected_.complete_below) : no_offset};
}

// A failed roll, or a roll before a truncation that a crash undid, may leave a segment without records whose base lies
// inside the one before it.
void segment_recovery::remove_overtaken() {
  auto& all = segments();
  const std::size_t next = index_ + 1;
  while (next < all.size() && all[next].size_bytes() == 0 && all[next].base() < own().end()) {
    for (const auto& name : all[next].file_names(directory())) (void)opener_.d.remove(name);
    all.erase(all.begin() + static_cast<std::ptrdiff_t>(next));
    opener_.state().names_changed();
  }
}

// ---- actions

// A segment without its offset index may have lost its transaction index too, and reads would then return aborted
// records. The mark comes first, because the rebuilt offset index removes the evidence.
result<void> segment_recovery::mark_lost_txn_index() {
  if (own().has_txn_index() || std::ranges::binary_search(opener_.content.indexed, own().base())) return {};
  const auto f = own().log_file(opener_.d, directory());
  const auto has_aborts = f ? has_abort_marker(**f, file_size_, expected_.complete_below) : f.error();
  if (!has_aborts || !*has_aborts) return has_aborts ? result<void>() : has_aborts.error();
  opener_.say("the transaction index of segment " + std::to_string(own().base().value()) + " is missing");
  own().set_has_txn_index();
  // The replay rebuilds that of the last segment.
  if (index_ + 1 < segments().size()) opener_.report.corrupt_batches.push_back(own().base());
  return txn_index(opener_.d, directory(), own().base()).mark_corrupt();
}

result<void> segment_recovery::apply(recovery_action action) {
  const bool has_fault = facts_.fault != batch_fault::none;
  switch (action) {
    case recovery_action::keep:
    case recovery_action::keep_corrupt_ranges: return {};
    case recovery_action::trim: return cut_at(*own().open_log_file(), own().size_bytes());
    case recovery_action::truncate: return remove_tail(false);
    case recovery_action::reject_import:
      return opener_.incomplete_import(own().end(), has_fault ? fault_ : "gap between segments");
    case recovery_action::reject_format: return unsupported_format(segment_path(directory(), own().base(), ".log"));
    case recovery_action::fail: return fail(errc::io, fault_);
    case recovery_action::quarantine: break;
  }
  if (has_fault) return remove_tail(true);
  opener_.say("offset gap: segment " + std::to_string(segments()[index_ + 1].base().value()) +
              " is not contiguous with the previous segment, which ends at offset " +
              std::to_string(own().end().value()));
  return {};
}

result<void> segment_recovery::remove_tail(bool keeps_copy) {
  const segment& s = own();
  const std::string where = segment_path(directory(), s.base(), ".log") + " at position " +
                            std::to_string(s.size_bytes()) + " (offset " + std::to_string(s.end().value()) + ")";
  if (s.end() < expected_.complete_below && !expected_.was_clean) opener_.report.damaged_below_recovery_point = true;
  if (keeps_copy) {
    opener_.say("corrupt data in " + where + ": " + fault_ + "; the rest of the log was quarantined");
    if (auto copied = quarantine_tail(); !copied) return copied;
  } else {
    opener_.say("truncated a torn write in " + where + ": " + fault_);
    opener_.report.bytes_cut += file_size_ - s.size_bytes();
  }
  return cut_at(*s.open_log_file(), s.size_bytes());
}

// Copies the bytes to <segment>.log.<position>.quarantined. The copy is durable before the original is truncated.
result<void> segment_recovery::quarantine_tail() {
  const std::uint64_t from = own().size_bytes();
  const std::string path = segment_path(directory(), own().base(), ".log.") + std::to_string(from) + ".quarantined";
  auto target = opener_.d.open(path, open_mode::truncate);
  if (!target) return target.error();
  std::vector<std::byte> chunk(std::min<std::uint64_t>(std::uint64_t{1} << 20U, file_size_ - from));
  for (std::uint64_t at = from; at < file_size_;) {
    const auto wanted = mutable_bytes(chunk).first(std::min<std::uint64_t>(chunk.size(), file_size_ - at));
    const auto got = own().open_log_file()->read_at(wanted, at);
    if (!got) return got.error();
    if (*got == 0) break;
    if (auto written = (*target)->write_at(std::array{bytes_view(wanted).first(*got)}, at - from); !written)
      return written;
    at += *got;
  }
  if (auto synced = (*target)->sync(); !synced) return synced;
  if (auto synced = opener_.d.sync_directory(directory()); !synced) return synced;
  opener_.report.quarantined.push_back(path);
  return {};
}

result<void> segment_recovery::quarantine_later_segments() {
  auto& all = segments();
  const auto later = all.begin() + static_cast<std::ptrdiff_t>(index_) + 1;
  for (const segment& s : std::span(later, all.end())) {
    if (s.base() < expected_.complete_below && !expected_.was_clean) opener_.report.damaged_below_recovery_point = true;
    for (const auto& name : s.file_names(directory())) {
      if (!opener_.d.exists(name)) continue;
      if (auto renamed = opener_.d.rename(name, name + ".quarantined"); !renamed) return renamed;
      opener_.report.quarantined.push_back(name + ".quarantined");
    }
  }
  all.erase(later, all.end());
  return {};
}

result<void> segment_recovery::finish() {
  segment& s = own();
  if (facts_.next_base) {
    if (auto finished = finish_recovered_index(opener_.d, opener_.log, s); !finished) return finished;
    restore_epochs_from(s.end());
    if (!facts_.has_gap()) s.end_verified();
    s.set_end(*facts_.next_base);
  }
  if (expected_.was_clean) return {};
  // The segment may have been truncated, here or in an earlier run that crashed.
  opener_.state().must_sync(s.open_log_file());
  for (auto& f : s.index_files()) opener_.state().must_sync(std::move(f));
  return {};
}

// Scanning a segment drops all later epochs, but the complete batches that follow are not scanned to find them again.
void segment_recovery::restore_epochs_from(offset start) {
  auto& epochs = opener_.epochs();
  for (const epoch_start& e : opener_.noted_epochs.entries()) {
    if (e.start_offset < start || e.start_offset >= expected_.complete_below) continue;
    if (opener_.content.allows_epoch_decrease || epochs.latest() < e.epoch) epochs.assign(e.epoch, e.start_offset);
  }
}

}  // namespace jackdaw::log
