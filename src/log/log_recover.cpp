// Recovery of a segment after a kill or a power failure: a torn tail is cut, and batches that damage in the middle
// separates from the log are put aside.
#include <algorithm>
#include <array>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "log_opener.hpp"
#include "repair/segment_walk.hpp"

namespace jackdaw::log {
namespace {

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

}  // namespace

// The offset in a closed segment's last time index entry, before recovery rewrites the index; otherwise no_offset.
result<offset> log_opener::last_indexed_offset(std::size_t index) {
  if (index + 1 == state().segments.size()) return no_offset;
  const auto view = state().segments[index].view(d, log.directory_);
  if (!view) return view.error();
  const auto last = last_time_entry(*view);
  if (!last) return last.error();
  return *last ? view->base + (*last)->relative_offset : no_offset;
}

// Kafka's compaction leaves gaps between segments, and so does the truncation of a compacted log. In an imported log,
// they can be above the recovery point, and they remain if the topic is no longer compacted. An index entry inside such
// a gap shows a loss instead. A gap that is no torn write is left to a repair.
result<bool> log_opener::keeps_gap(const segment& before, offset to, offset last_indexed) {
  const bool is_synced = to <= options.recovery_point;
  if (before.expects_no_gap() && is_synced && !imported) return true;
  if (last_indexed >= before.end()) return false;
  const bool is_explained = options.keeps_corrupt_batches && !imported;  // see expect_no_gaps()
  if ((log.config_->cleanup_compact || is_explained) && is_synced) return true;
  const auto boundary = find_import_boundary(d, log.directory_, log.topic_id());
  if (!boundary) return boundary.error();
  return to <= *boundary && to <= content.recovery_limit.value_or(to);
}

// Scanning a segment drops all later epochs, but the complete batches that follow are not scanned to find them again.
void log_opener::restore_epochs_from(offset start) {
  for (const epoch_start& e : noted_epochs.entries()) {
    if (e.start_offset < start || e.start_offset >= options.recovery_point) continue;
    if (content.allows_epoch_decrease || log.epochs_.latest() < e.epoch) log.epochs_.assign(e.epoch, e.start_offset);
  }
}

// Whether ending the log at `end` loses records that Kafka would have kept. After an unclean shutdown, Kafka's recovery
// also truncates at a batch that is incomplete or has a wrong CRC.
bool log_opener::drops_imported_records(offset end, const segment_check& checked) const {
  if (!imported) return false;
  return imported->is_exact ? end < imported->end : checked.damage.empty() || checked.has_invalid_offsets;
}

// The active segment is not compacted, so it still has the batch that ended at the recovery point.
offset_bounds log_opener::bounds_of(std::size_t index) const {
  const bool is_active = index + 1 == log.state_->segments.size() && !imported;
  return {next_records(index), is_active ? std::min(report.synced_end, options.recovery_point) : no_offset};
}

// Notes the complete batches before `end_position`, whose checksums the caller has verified. No checksum covers a
// batch's base offset or epoch, so the checkpoints may have to correct them.
result<void> log_opener::note_intact_batches(std::size_t index, std::uint64_t end_position, bool corrects_epochs) {
  segment& s = state().segments[index];
  const auto bounds = bounds_of(index);
  header_scanner headers(*s.open_log_file(), s.size_bytes(), end_position, wait_mode::may_wait);
  const auto correct = [&](const std::string& name, std::size_t field, auto found, auto expected) -> result<void> {
    if (found == expected) return {};
    say("corrected the " + name + " of the batch at position " + std::to_string(headers.position()) + " from " +
        std::to_string(found.value()) + " to " + std::to_string(expected.value()));
    std::array<std::byte, sizeof(expected.value())> bytes{};
    store_be(bytes.data(), expected.value());
    const auto written = s.open_log_file()->write_at(std::array{bytes_view(bytes)}, headers.position() + field);
    return written ? s.open_log_file()->sync() : written;
  };
  for (;;) {
    const auto step = headers.next();
    if (!step) return step.error();
    if (*step != scan_step::found) return {};
    const auto& batch = headers.header();
    const offset base = bounds.is_displaced(batch, s.end()) ? s.end() : batch.base_offset();
    const offset last = base + batch.last_offset_delta();
    if (base < s.end() || last >= options.recovery_point) return {};
    const auto epoch = corrects_epochs ? noted_epochs.epoch_at(base) : std::nullopt;
    auto done = correct("base offset", protocol::batch_field::base_offset, batch.base_offset(), base);
    if (done && epoch)
      done = correct("leader epoch", protocol::batch_field::leader_epoch, batch.leader_epoch(), *epoch);
    if (!done) return done;
    s.note_batch({base, last, headers.size_bytes(), batch.max_timestamp()}, interval());
  }
}

// The part of a corrupt range that is no torn write, if something shows where that ends: an intact batch, the next
// segment, or a batch inside the range that ends at the recovery point. Otherwise an empty range.
result<corrupt_range> log_opener::complete_part(std::size_t index, corrupt_range range, std::uint64_t file_size) {
  const auto& segments = state().segments;
  if (range.position + range.size_bytes == file_size)
    range.offsets.end = index + 1 < segments.size() ? segments[index + 1].base() : offset{INT64_MAX};
  if (range.offsets.end != offset{INT64_MAX} && range.offsets.end <= options.recovery_point) return range;
  range.size_bytes = 0;
  if (report.synced_end <= range.offsets.first) return range;
  const auto last = find_valid_batch(*segments[index].open_log_file(), range.position, file_size, range.offsets.first,
                                     report.synced_end);
  if (!last) return last.error();
  if (!*last) return range;
  range.offsets.end = report.synced_end;
  range.size_bytes = (*last)->position + (*last)->size_bytes - range.position;
  return range;
}

// Corruption below the recovery point must not end the log. Notes the batches again from before `position`, and each
// corrupt range as one batch. False if it has stopped at a range that has to be truncated.
result<bool> log_opener::keep_complete_batches(std::size_t index, std::uint64_t position, std::uint64_t file_size,
                                               bool corrects_epochs) {
  segment& s = state().segments[index];
  const offset end = s.base() + std::min<std::int64_t>(next_records(index) - s.base(), std::int64_t{INT32_MAX} + 1);
  const auto walk_from_before = [&](std::uint64_t limit) -> result<std::vector<corrupt_range>> {
    const auto rewound = s.rewind(d, log.directory_, options.recovery_point, limit, options.clean_shutdown);
    auto view = rewound ? s.view(d, log.directory_) : rewound.error();
    if (!view) return view.error();
    view->size_bytes = file_size;
    view->end = end;
    return walk_segment(*view, s.size_bytes(), {});
  };
  auto ranges = walk_from_before(position);
  // Only an intact batch or the segment's base shows at which offset a range starts.
  if (ranges && s.size_bytes() != 0 && !ranges->empty() && ranges->front().position == s.size_bytes())
    ranges = walk_from_before(0);
  if (!ranges) return ranges.error().code == errc::unsupported ? result<bool>(true) : ranges.error();
  for (const corrupt_range& found : *ranges) {
    if (auto noted = note_intact_batches(index, found.position, corrects_epochs); !noted) return noted.error();
    if (s.size_bytes() != found.position || s.end() >= options.recovery_point || found.size_bytes == 0) return true;
    const auto range = complete_part(index, found, file_size);
    if (!range) return range.error();
    if (range->size_bytes == 0 || s.end() >= range->offsets.end || range->offsets.end > end) return false;
    report.corrupt_batches.push_back(s.end());
    s.note_batch({s.end(), range->offsets.end - 1, static_cast<std::uint32_t>(range->size_bytes), {-1}}, UINT32_MAX);
  }
  if (auto noted = note_intact_batches(index, file_size, corrects_epochs); !noted) return noted.error();
  return true;
}

result<segment_check> log_opener::check_batches(std::size_t index, std::uint64_t file_size) {
  segment& s = state().segments[index];
  const leader_epochs epochs = log.epochs_;
  std::uint64_t from = 0;
  const auto check = [&] {
    from = s.size_bytes();
    return check_segment(d, log.directory_, s, file_size, bounds_of(index), interval(), log.epochs_, noted_epochs,
                         content.allows_epoch_decrease);
  };
  auto checked = check();
  // Only an intact batch shows at which offset the segment would end.
  while (checked && from != 0 && checked->valid_bytes == from) {
    if (auto rewound = s.rewind(d, log.directory_, options.recovery_point, from, options.clean_shutdown); !rewound)
      return rewound.error();
    log.epochs_ = epochs;
    checked = check();
  }
  if (!checked || checked->damage.empty() || !options.keeps_corrupt_batches || imported) return checked;
  // A base offset that is too high is noticed only at the next batch.
  const offset intact_end = checked->has_invalid_offsets ? s.base() : s.end();
  if (intact_end >= options.recovery_point) return checked;
  // Only if the batches contradict each other, because the checkpoint has no checksum either.
  const bool corrects_epochs = checked->has_invalid_offsets && !content.allows_epoch_decrease;
  const auto is_kept = keep_complete_batches(index, from, file_size, corrects_epochs);
  if (!is_kept) return is_kept.error();
  log.epochs_ = epochs;
  log.epochs_.truncate_from_end(s.base());
  restore_epochs_from(s.base());
  return *is_kept ? check() : segment_check{s.size_bytes(), checked->damage};
}

// False if the segments behind this one don't continue the log any more.
result<bool> log_opener::recover(std::size_t index) {
  auto& segments = state().segments;
  segment& s = segments[index];
  const std::uint64_t file_size = s.size_bytes();
  const bool trusted = options.clean_shutdown;
  const auto last_indexed = last_indexed_offset(index);
  if (!last_indexed) return last_indexed.error();
  if (auto rewound = s.rewind(d, log.directory_, options.recovery_point, file_size, trusted); !rewound) {
    return rewound.error();
  }
  const std::uint64_t from = s.size_bytes();
  auto checked = check_batches(index, file_size);
  if (!checked) return checked.error();
  JD_ASSERT(checked->valid_bytes <= file_size, checked->valid_bytes, file_size);
  remove_overtaken(index);
  const bool is_last = index + 1 == segments.size();
  const offset limit = is_last ? offset{INT64_MAX} : segments[index + 1].base();
  if (!trusted) report.bytes_checked += checked->valid_bytes - std::min(from, checked->valid_bytes);
  // With the next segment right behind it, bytes too many at its end are no loss.
  const bool continued = is_last || s.end() == limit;
  const auto is_intact = continued ? result<bool>(true) : keeps_gap(s, limit, *last_indexed);
  if (!is_intact) return is_intact.error();
  const bool ends_early = checked->damage.empty() ? !*is_intact : is_last || !continued;
  if (ends_early && drops_imported_records(s.end(), *checked))
    return incomplete_import(s.end(), checked->damage.empty() ? "gap between segments" : checked->damage);
  if (!checked->damage.empty()) {
    if (auto done = cut(s, file_size, *checked, is_last, continued); !done) return done.error();
    if (!continued) return false;
  } else if (!*is_intact) {
    say("offset gap: segment " + std::to_string(limit.value()) +
        " is not contiguous with the previous segment, which ends at offset " + std::to_string(s.end().value()));
    return false;
  }
  if (!is_last) {
    if (auto finished = finish_recovered_index(d, log, s); !finished) return finished.error();
    restore_epochs_from(s.end());
    if (continued) s.end_verified();
    s.set_end(limit);
  }
  if (!trusted) {
    // The segment may have been cut, here or in an earlier run that crashed.
    state().must_sync(s.open_log_file());
    for (auto& f : s.index_files()) state().must_sync(std::move(f));
  }
  return true;
}

result<void> log_opener::cut(segment& s, std::uint64_t file_size, const segment_check& checked, bool is_last,
                             bool continued) {
  auto f = s.log_file(d, log.directory_);
  if (!f) return f.error();
  const auto is_legacy = is_legacy_message(**f, checked.valid_bytes);
  if (!is_legacy) return is_legacy.error();
  if (*is_legacy) {
    return fail(errc::unsupported,
                "Unsupported message format: " + segment_path(log.directory_, s.base(), ".log") +
                    " contains messages of format v0 or v1. To convert them, see \"Old message formats\" in "
                    "docs/operations/migrating-from-kafka.md");
  }
  if (is_last && !options.clean_shutdown && s.end() >= options.recovery_point) {
    const auto is_unused = is_preallocated(**f, checked.valid_bytes, file_size, *log.config_);
    if (!is_unused) return is_unused.error();
    if (*is_unused) return cut_at(**f, checked.valid_bytes);
  }
  // A torn tail has no valid batch behind it: else it is damage.
  bool damaged = !continued || options.clean_shutdown;
  if (is_last && !damaged) {
    auto behind = find_valid_batch(**f, checked.valid_bytes, file_size, s.end());
    if (!behind) return behind.error();
    damaged = behind->has_value();
  }
  const std::string where = segment_path(log.directory_, s.base(), ".log") + " at position " +
                            std::to_string(checked.valid_bytes) + " (offset " + std::to_string(s.end().value()) + ")";
  if (s.end() < options.recovery_point && !options.clean_shutdown) report.damaged_below_recovery_point = true;
  if (damaged) {
    say("corrupt data in " + where + ": " + checked.damage + "; the rest of the log was quarantined");
    if (auto copied = copy_aside(s, checked.valid_bytes, file_size); !copied) return copied;
  } else {
    say("truncated a torn write in " + where + ": " + checked.damage);
    report.bytes_cut += file_size - checked.valid_bytes;
  }
  return cut_at(**f, checked.valid_bytes);
}

// Copies the bytes to <segment>.log.<position>.quarantined. The copy is on the disk before the original is cut.
result<void> log_opener::copy_aside(segment& s, std::uint64_t from, std::uint64_t to) {
  const std::string path = segment_path(log.directory_, s.base(), ".log.") + std::to_string(from) + ".quarantined";
  auto source = s.log_file(d, log.directory_);
  if (!source) return source.error();
  auto target = d.open(path, open_mode::truncate);
  if (!target) return target.error();
  std::vector<std::byte> chunk(1024 * 1024);
  for (std::uint64_t at = from; at < to;) {
    auto got = (*source)->read_at(mutable_bytes(chunk).first(std::min<std::uint64_t>(chunk.size(), to - at)), at);
    if (!got) return got.error();
    if (*got == 0) break;
    const bytes_view parts[] = {bytes_view(chunk).first(*got)};
    if (auto written = (*target)->write_at(parts, at - from); !written) return written;
    at += *got;
  }
  if (auto synced = (*target)->sync(); !synced) return synced;
  if (auto synced = d.sync_directory(log.directory_); !synced) return synced;
  report.quarantined.push_back(path);
  return {};
}

result<void> log_opener::put_aside_from(std::size_t index) {
  auto& segments = state().segments;
  JD_ASSERT(index > 0 && index <= segments.size(), index, segments.size(), log.directory_);  // a log has one
  for (std::size_t i = index; i < segments.size(); ++i) {
    if (segments[i].base() < options.recovery_point && !options.clean_shutdown) {
      report.damaged_below_recovery_point = true;
    }
    for (const auto& name : segments[i].file_names(log.directory_)) {
      if (!d.exists(name)) continue;
      if (auto renamed = d.rename(name, name + ".quarantined"); !renamed) return renamed;
      report.quarantined.push_back(name + ".quarantined");
    }
  }
  segments.erase(segments.begin() + static_cast<std::ptrdiff_t>(index), segments.end());
  return {};
}

}  // namespace jackdaw::log
