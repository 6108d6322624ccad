#include "log_survey.hpp"

#include <algorithm>

#include "compaction/swap_recovery.hpp"
#include "jackdaw/log/orphans.hpp"
#include "jackdaw/log/recovered_journal.hpp"

namespace jackdaw::log {
namespace {

// Empty if a crash has lost or torn partition.metadata.
result<std::optional<uuid>> read_own_topic_id(disk& d, const open_options& options) {
  const auto id = read_topic_id(d, options.directory);
  if (!id && (id.error().code == errc::not_found || id.error().code == errc::corrupt)) return std::optional<uuid>();
  if (!id) return id.error();
  if (options.topic_id.is_zero() || options.topic_id == *id) return std::optional(*id);
  return fail(errc::invalid_argument, options.directory + " belongs to the topic with id " + to_string(*id) + ", not " +
                                          to_string(options.topic_id));
}

result<bool> is_blank_index(const planned_directory& files, const std::string& name) {
  const auto index = files.open(name);
  const auto size = index ? (*index)->size() : index.error();
  return size ? only_zeros(**index, 0, *size) : size.error();
}

// An index between two segments may be all that is left of a lost one. With an empty log file, that segment is repaired
// like a truncated one, or removed if an interrupted compaction has merged it into the previous segment.
result<void> plan_lost_segments(planned_directory& files, const directory_content& content, offset synced_end,
                                offset log_start) {
  if (content.has_imported_end) return {};  // Kafka's cleaner can leave such an index inside a gap
  const auto& segments = content.segments;
  // The first segments that replace_deleted_segments() has left empty are treated as deleted while the log was closed.
  for (std::size_t i = 0; i + 1 < segments.size() && segments[i + 1] <= synced_end; ++i) {
    const auto name = segment_file_name(segments[i], ".log");
    if (std::ranges::binary_search(content.indexed, segments[i])) break;
    if (const auto size = files.file_size(name); !size || *size != 0) break;
    files.remove(name);
  }
  for (const auto& name : content.indexes) {
    const offset base = *base_of_file(name);
    const auto next = std::ranges::lower_bound(segments, base);
    if (next == segments.begin() || next == segments.end() || *next == base) continue;
    if (*next <= log_start || !(name.ends_with(".timeindex") || name.ends_with(".index"))) continue;
    const auto is_blank = is_blank_index(files, name);
    if (!is_blank) return is_blank.error();
    if (!*is_blank) files.create_empty(segment_file_name(base, ".log"));
  }
  return {};
}

// Returns the directory's content after the repairs.
result<directory_content> plan_file_repairs(disk& d, planned_directory& files, const open_options& options,
                                            handed_over& handed) {
  if (auto planned = plan_swap_recovery(files); !planned) return planned.error();
  auto content = classify_files(files.list());
  std::optional<offset> limit;
  if (content.recovery_limit) {
    const auto stored = read_recovery_limit(d, options.directory);
    if (!stored) return stored.error();
    limit = *stored;
  }
  if (content.has_moved) {
    const auto stored = handed_over::read(d, options.directory);
    if (!stored) return stored.error();
    handed = stored->value_or(handed_over{});
  }
  const auto checkpoints = newest_checkpoints(options, handed);
  const offset synced_end = std::min(checkpoints.recovery_point, limit.value_or(offset{INT64_MAX}));
  const auto swap_repairs = files.repairs().size();
  if (auto planned = plan_lost_segments(files, content, synced_end, checkpoints.log_start); !planned)
    return planned.error();
  if (files.repairs().size() != swap_repairs) content = classify_files(files.list());
  content.recovery_limit = limit;
  return content;
}

// An export adds transaction markers to a closed log, in a segment that has no indexes and no snapshot at its end.
bool has_added_segment(const planned_directory& files, const directory_content& content) {
  if (content.segments.empty()) return false;
  const offset last = content.segments.back();
  if (!content.snapshots.empty() && content.snapshots.back() > last) return false;
  if (std::ranges::binary_search(content.indexed, last)) return false;
  const auto size = files.file_size(segment_file_name(last, ".log"));
  return size && *size != 0;
}

}  // namespace

result<log_facts> survey_log(disk& d, const open_options& options, std::vector<directory_entry> entries) {
  // First, so that a corrupt file of another topic cannot block this partition.
  const auto topic_id = read_own_topic_id(d, options);
  if (!topic_id) return topic_id.error();
  log_facts facts{.topic_id = *topic_id};
  planned_directory files(d, options.directory, std::move(entries));
  auto repaired = plan_file_repairs(d, files, options, facts.handed);
  if (!repaired) return repaired.error();
  facts.content = std::move(*repaired);
  facts.repairs = files.repairs();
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
  facts.has_added_segment = options.clean_shutdown && has_added_segment(files, content);
  return facts;
}

}  // namespace jackdaw::log
