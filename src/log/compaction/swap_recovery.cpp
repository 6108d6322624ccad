#include "swap_recovery.hpp"

#include <algorithm>
#include <optional>

#include "batch_scan.hpp"
#include "recovery.hpp"
#include "segment.hpp"
#include "swap_names.hpp"

namespace jackdaw::log {

namespace {

// Where the segment in this file ends; nothing if a batch in it isn't whole.
result<std::optional<offset>> end_of_segment(const result<std::shared_ptr<file>>& f, offset base) {
  if (!f) return f.error();
  auto size = (*f)->size();
  if (!size) return size.error();
  header_scanner headers(**f, 0, *size, wait_mode::may_wait);
  for (offset end = base;; end = headers.header().next_offset()) {
    auto step = headers.next();
    if (!step) return step.error();
    if (*step == scan_step::end) return std::optional{end};
    if (*step != scan_step::found || headers.header().base_offset() < end) return std::optional<offset>{};
  }
}

// The end of a segment whose batches reach `next`. No checksum covers a base offset, so one batch is no proof: another
// batch or an index must agree.
std::optional<offset> end_of_overlap(disk& d, const std::string& directory, offset base, offset next) {
  const auto path = segment_path(directory, base, ".log");
  const auto size = d.file_size(path);
  if (!size) return std::nullopt;
  segment s(base, {});
  s.set_found(next, *size);
  const auto view = s.view(d, directory);
  const auto first = view ? find_batch(*view, next, wait_mode::may_wait) : view.error();
  if (!first || (*first)->size_bytes == 0) return std::nullopt;
  const auto is_indexed = had_batch_from(*view, next, wait_mode::may_wait);
  if ((*first)->position + (*first)->size_bytes == *size && !(is_indexed && **is_indexed)) return std::nullopt;
  const auto end = end_of_segment(d.open(path, open_mode::read_existing), base);
  return end ? *end : std::nullopt;
}

// The base offsets of the files whose names end in `suffix`.
std::vector<offset> bases_of(const planned_directory& files, std::string_view suffix) {
  std::vector<offset> bases;
  for (const auto& [name, entry] : files.entries()) {
    const auto base = name.ends_with(suffix) ? base_of_file(name) : std::nullopt;
    if (base && !entry.is_directory) bases.push_back(*base);
  }
  std::sort(bases.begin(), bases.end());
  bases.erase(std::unique(bases.begin(), bases.end()), bases.end());
  return bases;
}

void plan_swap_undo(planned_directory& files, offset base) {
  for (const char* suffix : segment_suffixes) files.remove(segment_file_name(base, suffix) + swap_suffix);
}

void plan_source_removal(planned_directory& files, offset base, offset end) {
  for (const offset old : bases_of(files, ".log")) {
    if (old <= base || old >= end) continue;
    for (const char* suffix : segment_suffixes) files.remove(segment_file_name(old, suffix));
  }
  // Kafka writes no .txnindex for a new segment without aborted transactions; the old segment's would name some that
  // are gone.
  if (!files.contains(segment_file_name(base, ".index") + swap_suffix)) return;
  for (const char* suffix : {".txncrc", ".txnindex"}) {
    const std::string old = segment_file_name(base, suffix);
    if (!files.contains(old + swap_suffix)) files.remove(old);
  }
}

// The steps of segment_swap from the third on, each on the disk before the next one. Some may have been done before the
// crash.
result<void> plan_swap_completion(planned_directory& files, offset base) {
  const auto log_name = segment_file_name(base, ".log");
  const auto end = end_of_segment(files.open(log_name + swap_suffix), base);
  if (!end) return end.error();
  if (!*end && !files.contains(log_name)) {
    return fail(errc::corrupt,
                files.path() + '/' + log_name + swap_suffix + " is corrupt, and its source segments have been deleted");
  }
  if (!*end) {
    plan_swap_undo(files, base);
    return {};
  }
  const auto rename_and_sync = [&](std::initializer_list<const char*> suffixes) {
    for (const char* suffix : suffixes)
      files.rename(segment_file_name(base, suffix) + swap_suffix, segment_file_name(base, suffix));
    files.sync();
  };
  plan_source_removal(files, base, **end);
  files.sync();
  rename_and_sync({".index", ".timeindex"});
  rename_and_sync({".txncrc", ".txnindex"});
  rename_and_sync({".log"});
  return {};
}

}  // namespace

result<void> plan_swap_recovery(planned_directory& files) {
  const auto all = bases_of(files, swap_suffix);
  if (all.empty()) return {};
  const auto whole = bases_of(files, std::string(".log") + swap_suffix);
  const auto unfinished = bases_of(files, cleaned_suffix);
  for (const offset base : all) {
    const bool is_whole = std::binary_search(whole.begin(), whole.end(), base);
    // If Kafka has cut one segment into several, the highest ones get their names first: while one of them is
    // unfinished the old segment is still there.
    if (!is_whole || (!unfinished.empty() && unfinished.front() <= base)) {
      plan_swap_undo(files, base);
    } else if (auto planned = plan_swap_completion(files, base); !planned) {
      return planned;
    }
  }
  files.sync();
  return {};
}

std::vector<surveyed_segment> survey_overlaps(disk& d, const std::string& directory, std::span<const offset> bases) {
  std::vector<surveyed_segment> segments;
  offset overlapped_until{0};
  for (std::size_t i = 0; i < bases.size(); ++i) {
    auto& one = segments.emplace_back(surveyed_segment{bases[i]});
    if (i + 1 < bases.size() && one.base < overlapped_until) {
      const auto path = segment_path(directory, one.base, ".log");
      // A corrupt segment may have had any offset before the next one.
      if (const auto end = end_of_segment(d.open(path, open_mode::read_existing), one.base))
        one.end = end->value_or(bases[i + 1]);
    }
    if (i + 2 < bases.size()) one.overlap_end = end_of_overlap(d, directory, one.base, bases[i + 1]);
    overlapped_until = std::max(overlapped_until, one.overlap_end.value_or(offset{0}));
  }
  return segments;
}

result<void> remove_merged_segment(disk& d, const std::string& directory, offset base) {
  for (const char* suffix : segment_suffixes) {
    auto removed = d.remove(segment_path(directory, base, suffix));
    if (!removed && removed.error().code != errc::not_found) return removed;
  }
  return {};
}

}  // namespace jackdaw::log
