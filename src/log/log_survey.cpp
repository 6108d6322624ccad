#include "log_survey.hpp"

#include <algorithm>

#include "jackdaw/log/recovered_journal.hpp"

namespace jackdaw::log {
namespace {

result<bool> is_blank_index(disk& d, const std::string& path) {
  const auto index = d.open(path, open_mode::read_existing);
  const auto size = index ? (*index)->size() : index.error();
  return size ? only_zeros(**index, 0, *size) : size.error();
}

// An index between two segments may be all that is left of a lost one. With an empty log file, that segment is repaired
// like a truncated one, or removed if an interrupted compaction has merged it into the previous segment.
// True if a name in the directory has changed.
result<bool> restore_lost_segments(disk& d, const std::string& directory, const directory_content& content,
                                   const checkpoint_offsets& checkpoints) {
  if (content.has_imported_end) return false;  // Kafka's cleaner can leave such an index inside a gap
  const auto& segments = content.segments;
  const offset synced_end = std::min(checkpoints.recovery_point, content.recovery_limit.value_or(offset{INT64_MAX}));
  bool is_restored = false;
  // The first segments that replace_deleted_segments() has left empty are treated as deleted while the log was closed.
  for (std::size_t i = 0; i + 1 < segments.size() && segments[i + 1] <= synced_end; ++i) {
    const auto path = segment_path(directory, segments[i], ".log");
    if (std::ranges::binary_search(content.indexed, segments[i])) break;
    if (const auto size = d.file_size(path); !size || *size != 0) break;
    if (auto removed = d.remove(path); !removed) return removed.error();
    is_restored = true;
  }
  for (const auto& name : content.indexes) {
    const offset base = *base_of_file(name);
    const auto next = std::ranges::lower_bound(segments, base);
    if (next == segments.begin() || next == segments.end() || *next == base) continue;
    if (*next <= checkpoints.log_start || !(name.ends_with(".timeindex") || name.ends_with(".index"))) continue;
    const auto is_blank = is_blank_index(d, directory + '/' + name);
    if (!is_blank) return is_blank.error();
    if (*is_blank) continue;
    if (auto created = d.open(segment_path(directory, base, ".log"), open_mode::truncate); !created)
      return created.error();
    is_restored = true;
  }
  return is_restored;
}

// An export adds transaction markers to a closed log, in a segment that has no indexes and no snapshot at its end.
bool has_added_segment(disk& d, const std::string& directory, const directory_content& content) {
  if (content.segments.empty()) return false;
  const offset last = content.segments.back();
  if (!content.snapshots.empty() && content.snapshots.back() > last) return false;
  if (std::ranges::binary_search(content.indexed, last)) return false;
  const auto size = d.file_size(segment_path(directory, last, ".log"));
  return size && *size != 0;
}

result<log_facts> read_log_facts(disk& d, const open_options& options, directory_content listed,
                                 const handed_over& handed) {
  log_facts facts{std::move(listed), handed};
  const auto& content = facts.content;
  if (content.has_imported_end) {
    const auto imported = read_imported_end(d, options.directory);
    if (!imported) return imported.error();
    facts.imported = *imported;
  }
  if (content.has_tiered_marker) {
    auto marker = tiered_marker::read(d, options.directory);
    if (!marker && marker.error().code != errc::corrupt) return marker.error();
    if (marker) facts.tiered = std::move(*marker);
  }
  if (options.journal != nullptr && content.journal != journal_id{})
    facts.journal_end = options.journal->end_of(content.journal);
  facts.has_added_segment = options.clean_shutdown && has_added_segment(d, options.directory, content);
  return facts;
}

}  // namespace

result<log_facts> survey_log(disk& d, const open_options& options, directory_content content) {
  const auto stored = content.has_moved ? handed_over::read(d, options.directory) : std::optional<handed_over>();
  if (!stored) return stored.error();
  const auto handed = stored->value_or(handed_over{});
  const auto has_changed = restore_lost_segments(d, options.directory, content, newest_checkpoints(options, handed));
  if (!has_changed) return has_changed.error();
  if (!*has_changed) return read_log_facts(d, options, std::move(content), handed);
  auto restored = examine_directory(d, options.directory);
  if (!restored) return restored.error();
  return read_log_facts(d, options, std::move(*restored), handed);
}

}  // namespace jackdaw::log
