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
result<std::optional<offset>> end_of_segment(disk& d, const std::string& path, offset base) {
  auto f = d.open(path, open_mode::read_existing);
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
  const auto end = end_of_segment(d, path, base);
  return end ? *end : std::nullopt;
}

struct swap_recovery {
  disk& d;
  const std::string& directory;
  const std::vector<directory_entry>& entries;

  // The bases of the files whose names end in `suffix`.
  std::vector<offset> bases_of(std::string_view suffix) const {
    std::vector<offset> bases;
    for (const auto& entry : entries) {
      const auto base = base_of_file(entry.name);
      if (base && !entry.is_directory && entry.name.ends_with(suffix)) bases.push_back(*base);
    }
    std::sort(bases.begin(), bases.end());
    bases.erase(std::unique(bases.begin(), bases.end()), bases.end());
    return bases;
  }

  result<void> undo(offset base) const;
  result<void> finish_swap(offset base) const;
  result<void> remove_replaced(offset base, offset end) const;
};

result<void> swap_recovery::undo(offset base) const {
  for (const char* suffix : segment_suffixes) {
    auto removed = d.remove(segment_path(directory, base, suffix) + swap_suffix);
    if (!removed && removed.error().code != errc::not_found) return removed;
  }
  return {};
}

// The steps of segment_swap from the third on, each on the disk before the next one. Some may have been done before the
// crash.
result<void> swap_recovery::finish_swap(offset base) const {
  const auto name = [&](const char* suffix) { return segment_path(directory, base, suffix); };
  const auto end = end_of_segment(d, name(".log") + swap_suffix, base);
  if (!end) return end.error();
  if (!*end && d.exists(name(".log"))) return undo(base);
  if (!*end)
    return fail(errc::corrupt, name(".log") + swap_suffix + " is corrupt, and its source segments have been deleted");
  if (auto removed = remove_replaced(base, **end); !removed) return removed;
  if (auto synced = d.sync_directory(directory); !synced) return synced;
  for (const char* suffix : {".index", ".timeindex"}) {
    if (auto moved = move_if_there(d, name(suffix) + swap_suffix, name(suffix)); !moved) return moved;
  }
  if (auto synced = d.sync_directory(directory); !synced) return synced;
  for (const char* suffix : {".txncrc", ".txnindex"}) {
    if (auto moved = move_if_there(d, name(suffix) + swap_suffix, name(suffix)); !moved) return moved;
  }
  if (auto synced = d.sync_directory(directory); !synced) return synced;
  if (auto moved = d.rename(name(".log") + swap_suffix, name(".log")); !moved) return moved;
  return d.sync_directory(directory);
}

result<void> swap_recovery::remove_replaced(offset base, offset end) const {
  for (const offset old : bases_of(".log")) {
    if (old <= base || old >= end) continue;
    for (const char* suffix : segment_suffixes) {
      auto removed = d.remove(segment_path(directory, old, suffix));
      if (!removed && removed.error().code != errc::not_found) return removed;
    }
  }
  // Kafka writes no .txnindex for a new segment without aborted transactions; the old segment's would name some that
  // are gone.
  if (!d.exists(segment_path(directory, base, ".index") + swap_suffix)) return {};
  for (const char* suffix : {".txncrc", ".txnindex"}) {
    const std::string old = segment_path(directory, base, suffix);
    if (d.exists(old + swap_suffix) || !d.exists(old)) continue;
    if (auto removed = d.remove(old); !removed) return removed;
  }
  return {};
}

}  // namespace

result<bool> settle_swaps(disk& d, const std::string& directory, const std::vector<directory_entry>& entries) {
  const swap_recovery here{d, directory, entries};
  const auto all = here.bases_of(swap_suffix);
  if (all.empty()) return false;
  const auto whole = here.bases_of(std::string(".log") + swap_suffix);
  const auto unfinished = here.bases_of(cleaned_suffix);
  for (const offset base : all) {
    const bool is_whole = std::binary_search(whole.begin(), whole.end(), base);
    // If Kafka has cut one segment into several, the highest ones get their names first: while one of them is
    // unfinished the old segment is still there.
    const bool is_undone = !is_whole || (!unfinished.empty() && unfinished.front() <= base);
    if (auto settled = is_undone ? here.undo(base) : here.finish_swap(base); !settled) return settled.error();
  }
  if (auto synced = d.sync_directory(directory); !synced) return synced.error();
  return true;
}

result<std::vector<offset>> remove_merged_segments(disk& d, const std::string& directory, std::vector<offset>& bases,
                                                   offset synced_end) {
  std::vector<offset> merged;
  for (std::size_t next = 1; next + 1 < bases.size(); ++next) {
    const auto end = end_of_overlap(d, directory, bases[next - 1], bases[next]);
    // Only closed and synced segments are compacted. Later overlaps are truncations that a crash has undone.
    if (!end || *end > std::min(synced_end, bases.back())) continue;
    for (; bases[next] < *end; bases.erase(bases.begin() + static_cast<std::ptrdiff_t>(next))) {
      const auto own_end = end_of_segment(d, segment_path(directory, bases[next], ".log"), bases[next]);
      if (!own_end || own_end->value_or(bases[next + 1]) > *end) break;  // it may have the only copy of later records
      for (const char* suffix : segment_suffixes) {
        auto removed = d.remove(segment_path(directory, bases[next], suffix));
        if (!removed && removed.error().code != errc::not_found) return removed.error();
      }
      merged.push_back(bases[next]);
    }
  }
  return merged;
}

}  // namespace jackdaw::log
