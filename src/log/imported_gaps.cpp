// The gaps that compaction left between the segments of an imported, moved or truncated log. Any other gap there is a
// loss. Kafka's are recorded when the log is opened, not by the import, so that logs from earlier releases get the list
// too.
#include <algorithm>

#include "batch_scan.hpp"
#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "log_opener.hpp"

namespace jackdaw::log {
namespace {

// The offset after the last readable batch header, or no_offset. The index has no checksum, so it is only a hint.
result<offset> end_of_batches(disk& d, const std::string& directory, segment s) {
  if (s.size_bytes() == 0) return no_offset;
  const auto view = s.view(d, directory);
  if (!view) return view.error();
  const auto indexed = boundary_at_or_before(*view, s.size_bytes() - 1, wait_mode::may_wait);
  offset end = no_offset;
  for (const std::uint64_t start : {indexed ? **indexed : 0, std::uint64_t{0}}) {
    header_scanner headers(*view->log_file, start, s.size_bytes(), wait_mode::may_wait);
    auto step = headers.next();
    for (end = no_offset; step && *step == scan_step::found; step = headers.next())
      end = headers.header().next_offset();
    if (!step) return step.error();
    if (*step == scan_step::end) break;
  }
  return end;
}

result<void> write_gaps(disk& d, const std::string& directory, offset boundary, std::span<const offset_range> gaps) {
  std::string text = std::to_string(boundary.value()) + '\n';
  for (const auto& gap : gaps) text += std::to_string(gap.first.value()) + ' ' + std::to_string(gap.end.value()) + '\n';
  return replace_file(d, directory + '/' + std::string(imported_gaps_name), as_bytes(text), true);
}

struct gap_list {
  offset boundary{0};
  std::vector<offset_range> gaps{};
};

std::optional<gap_list> decode_gaps(std::string_view text) {
  text_lines lines(text);
  const auto boundary = lines.next_number();
  if (!boundary) return std::nullopt;
  gap_list list{offset{*boundary}};
  while (!lines.at_end()) {
    text_words words(lines.next());
    const offset first{words.next_number().value_or(INT64_MAX)};
    list.gaps.push_back({first, offset{words.next_number().value_or(0)}});
    if (first >= list.gaps.back().end) return std::nullopt;
  }
  return list;
}

}  // namespace

void store_truncated_gap(disk& d, const partition_log& log, offset_range gap) {
  const auto text = read_whole(d, log.directory() + '/' + std::string(imported_gaps_name));
  auto list = text ? decode_gaps(as_text(*text)) : std::nullopt;
  if (!text && text.error().code == errc::not_found && gap.first < gap.end) {
    // The next opening of an imported log still has to list Kafka's gaps.
    const auto boundary = find_import_boundary(d, log.directory(), log.topic_id());
    if (boundary && *boundary <= log.local_log_start_offset()) list.emplace();
  }
  if (!list) return;
  const auto before = list->gaps;
  std::erase_if(list->gaps, [gap](const offset_range& one) { return one.first >= gap.first; });
  if (!list->gaps.empty()) list->gaps.back().end = std::min(list->gaps.back().end, gap.first);
  if (gap.first < gap.end) list->gaps.push_back(gap);
  if (list->gaps != before) static_cast<void>(write_gaps(d, log.directory(), list->boundary, list->gaps));
}

result<void> store_moved_gap(disk& d, const std::string& directory, offset_range gap) {
  if (gap.first < gap.end) return write_gaps(d, directory, offset{0}, {&gap, 1});
  return d.exists(directory + '/' + imported_marker_name) ? write_gaps(d, directory, offset{0}, {}) : result<void>();
}

// Nothing if the list is missing, corrupt or from an earlier import.
result<std::optional<std::vector<offset_range>>> log_opener::load_imported_gaps(offset boundary) const {
  std::optional<std::vector<offset_range>> gaps;
  if (boundary <= content.segments.front() && !content.has_imported_gaps)
    return std::optional(std::vector<offset_range>());
  const auto text = read_whole(d, log.directory_ + '/' + std::string(imported_gaps_name));
  if (!text && text.error().code != errc::not_found) return text.error();
  auto listed = decode_gaps(text ? as_text(*text) : std::string_view());
  if (plan.expected.imported || !listed || (listed->boundary != boundary && listed->boundary != offset{0})) return gaps;
  return std::optional(std::move(listed->gaps));
}

// Errors are ignored, because a log must open on a full or failing disk. The next opening tries again.
void log_opener::store_imported_gaps() {
  std::vector<offset_range> gaps;
  const auto& segments = state().segments;
  offset first = segments.front().base();
  for (const segment& s : std::span(segments).first(segments.size() - 1)) {
    if (s.end() > unlisted_until) break;
    const auto end = end_of_batches(d, log.directory_, s);
    if (!end) return;
    first = std::max(first, *end);
    if (first < s.end()) gaps.push_back({first, s.end()});
  }
  static_cast<void>(write_gaps(d, log.directory_, unlisted_until, gaps));
}

// Whether the segment ends in one of the gaps, and has its batches up to there. The cleaner keeps the last of them.
// An unreadable segment is left to a repair.
bool log_opener::has_only_imported_gap(const segment& s, std::span<const offset_range> gaps) const {
  const auto gap = std::ranges::lower_bound(gaps, s.end(), {}, &offset_range::end);
  if (gap == gaps.end() || gap->first >= s.end()) return false;
  const auto end = end_of_batches(d, log.directory_, s);
  return end && std::max(*end, s.base()) >= gap->first;
}

}  // namespace jackdaw::log
