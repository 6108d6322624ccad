#include "segment_view.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/empty_batches.hpp"
#include "jackdaw/log/partition_survey.hpp"

namespace jackdaw::log {

namespace {

// How many entries the last read of a search takes.
constexpr std::uint32_t entries_at_once = 340;

template <class Entry>
struct search_end {
  bool would_block = false;
  std::optional<Entry> entry;  // nothing: all entries are above
};

result<bool> read_entries(file& f, mutable_bytes into, std::uint64_t position, wait_mode wait) {
  result<std::size_t> got = std::size_t{0};
  if (wait == wait_mode::no_wait) {
    auto tried = f.try_read_at(into, position);
    if (!tried) return false;
    got = std::move(*tried);
  } else {
    got = f.read_at(into, position);
  }
  if (!got) return got.error();
  if (*got != into.size()) return fail(errc::corrupt, "an index was truncated unexpectedly");
  return true;
}

// The last entry in the file for which `at_or_before` holds; entries rise.
template <class Entry, class Predicate>
result<search_end<Entry>> last_in_file(file& f, std::uint32_t count, Predicate at_or_before, wait_mode wait) {
  std::array<std::byte, entries_at_once * Entry::encoded_bytes> page;
  std::uint32_t low = 0;  // all entries before it are at or before
  std::uint32_t high = count;
  while (high - low > entries_at_once) {
    const std::uint32_t middle = low + (high - low) / 2;
    const mutable_bytes one(page.data(), Entry::encoded_bytes);
    auto got = read_entries(f, one, std::uint64_t{middle} * Entry::encoded_bytes, wait);
    if (!got) return got.error();
    if (!*got) return search_end<Entry>{true, {}};
    if (at_or_before(Entry::decode(page.data()))) {
      low = middle;
    } else {
      high = middle;
    }
  }
  const mutable_bytes rest(page.data(), (high - low) * Entry::encoded_bytes);
  auto got = read_entries(f, rest, std::uint64_t{low} * Entry::encoded_bytes, wait);
  if (!got) return got.error();
  if (!*got) return search_end<Entry>{true, {}};
  search_end<Entry> found;
  for (std::uint32_t i = 0; i < high - low; ++i) {
    const Entry entry = Entry::decode(page.data() + i * Entry::encoded_bytes);
    if (!at_or_before(entry)) break;
    found.entry = entry;
  }
  return found;
}

// The same over the entries in memory, then those in the file.
template <class Entry, class Predicate>
result<search_end<Entry>> last_entry(std::span<const Entry> pending, file* f, std::uint32_t count,
                                     Predicate at_or_before, wait_mode wait) {
  const auto after = std::partition_point(pending.begin(), pending.end(), at_or_before);
  if (after != pending.begin()) return search_end<Entry>{false, *std::prev(after)};
  if (count == 0) return search_end<Entry>{};
  JD_ASSERT(f != nullptr, count);
  return last_in_file<Entry>(*f, count, at_or_before, wait);
}

result<search_end<offset_entry>> last_indexed(const segment_view& s, std::int64_t relative, wait_mode wait) {
  const auto at_or_before = [relative](const offset_entry& e) { return std::int64_t{e.relative_offset} <= relative; };
  return last_entry<offset_entry>(s.pending, s.index_file.get(), s.index_count, at_or_before, wait);
}

// Whether all bytes of the slice can be sent without waiting.
bool slice_is_cached(const segment_view& s, const read_slice& slice) {
  return slice.empty() || s.log_file->is_cached(slice.position, slice.size_bytes);
}

result<search_end<offset_entry>> indexed_at_or_before(const segment_view& s, std::uint64_t position, wait_mode wait) {
  const auto at_or_before = [position](const offset_entry& e) { return e.position <= position; };
  return last_entry<offset_entry>(s.pending, s.index_file.get(), s.index_count, at_or_before, wait);
}

// Where a slice ends: what lies before `position` has offsets below `bound`.
struct slice_end {
  std::uint64_t position = 0;
  offset bound;
};

// The index has a batch's last offset, and its header has the first. No checksum covers that offset, and an end that
// is too low would hide aborted transactions, so the two must agree.
result<std::optional<slice_end>> end_before_indexed(const segment_view& s, const offset_entry& entry, wait_mode wait) {
  header_scanner headers(*s.log_file, entry.position, s.size_bytes, wait);
  const auto step = headers.next();
  if (step && *step == scan_step::would_block) return std::optional<slice_end>{};
  // If the batch is unreadable, the next read reports it.
  const offset last = s.base + entry.relative_offset;
  const bool agrees = step && *step == scan_step::found && headers.header().last_offset() == last;
  return std::optional{slice_end{entry.position, agrees ? headers.header().base_offset() : last}};
}

// Where a slice from `start` must end so that it holds whole batches, at most `max_bytes` of them or one; `limit` is
// a batch's start (or the segment's end) further on.
result<std::optional<slice_end>> cut_at_batch(const segment_view& s, std::uint64_t start, const slice_end& limit,
                                              std::uint32_t max_bytes, bool min_one_batch, wait_mode wait) {
  auto indexed = indexed_at_or_before(s, start + max_bytes, wait);
  if (!indexed) return indexed.error();
  if (indexed->would_block) return std::optional<slice_end>{};
  if (indexed->entry && indexed->entry->position > start) {
    if (indexed->entry->position >= limit.position) return std::optional{limit};
    return end_before_indexed(s, *indexed->entry, wait);
  }
  // No indexed batch starts within reach: walk, the distance is short.
  header_scanner headers(*s.log_file, start, limit.position, wait);
  slice_end end{start, s.base};
  while (true) {
    auto step = headers.next();
    if (!step) return step.error();
    if (*step == scan_step::would_block) return std::optional<slice_end>{};
    if (*step != scan_step::found) return std::optional{end};
    const slice_end next{headers.next_position(), headers.header().next_offset()};
    if (next.position - start > max_bytes) {
      if (end.position == start && min_one_batch) end = next;
      return std::optional{end};
    }
    end = next;
  }
}

std::string name_of_segment(const segment_view& s) {
  return "the segment with base offset " + std::to_string(s.base.value());
}

error corrupt_at(const segment_view& s, std::uint64_t position) {
  return fail(errc::corrupt, name_of_segment(s) + " is corrupt at position " + std::to_string(position));
}

// Kafka's compaction can leave a gap at the end of a segment, but no index entry for it.
result<std::optional<batch_place>> place_at_end(const segment_view& s, offset target, wait_mode wait) {
  const auto is_lost = target < s.end ? had_batch_from(s, target, wait) : std::optional(false);
  if (!is_lost) return is_lost.error();
  if (!*is_lost) return std::optional<batch_place>{};
  if (**is_lost) return corrupt_at(s, s.size_bytes);
  return std::optional<batch_place>{{s.size_bytes, 0, s.end}};
}

// A message of format v0 or v1 is not corruption. All replicas have it, so none may truncate its log to copy it again.
result<std::optional<batch_place>> reject_unreadable_batch(const segment_view& s, std::uint64_t position,
                                                           wait_mode wait) {
  if (wait == wait_mode::no_wait) {
    std::array<std::byte, protocol::batch_peek_bytes> head{};
    const bool is_cached = s.log_file->try_read_at(head, position).has_value();
    if (is_cached && (head.back() > std::byte{1} || !protocol::peek_batch_size(head))) return corrupt_at(s, position);
    return std::optional<batch_place>{};
  }
  const auto is_legacy = is_legacy_message(*s.log_file, position);
  if (!is_legacy) return is_legacy.error();
  if (!*is_legacy) return corrupt_at(s, position);
  return fail(errc::unsupported,
              "Unsupported message format: " + name_of_segment(s) + " has messages of format v0 or v1");
}

}  // namespace

std::unique_ptr<segment_view> segment_view::owned() const {
  auto copy = std::make_unique<segment_view>(*this);
  copy->own_pending.assign(pending.begin(), pending.end());
  copy->own_time_pending.assign(time_pending.begin(), time_pending.end());
  copy->pending = copy->own_pending;
  copy->time_pending = copy->own_time_pending;
  return copy;
}

result<std::optional<std::uint64_t>> scan_start_for(const segment_view& s, offset target, wait_mode wait) {
  auto found = last_indexed(s, target - s.base, wait);
  if (!found) return found.error();
  if (found->would_block) return std::optional<std::uint64_t>{};
  return std::optional<std::uint64_t>{found->entry ? found->entry->position : 0};
}

result<std::optional<std::uint64_t>> boundary_at_or_before(const segment_view& s, std::uint64_t position,
                                                           wait_mode wait) {
  auto found = indexed_at_or_before(s, position, wait);
  if (!found) return found.error();
  if (found->would_block) return std::optional<std::uint64_t>{};
  return std::optional<std::uint64_t>{found->entry ? found->entry->position : 0};
}

result<std::optional<bool>> had_batch_from(const segment_view& s, offset from, wait_mode wait) {
  if (s.expects_no_gap) return std::optional(true);
  const auto any = [](const auto&) { return true; };
  const auto last = last_entry<offset_entry>(s.pending, s.index_file.get(), s.index_count, any, wait);
  if (!last) return last.error();
  const auto newest = last_entry<time_entry>(s.time_pending, s.time_index_file.get(), s.time_index_count, any, wait);
  if (!newest) return newest.error();
  if (last->would_block || newest->would_block) return std::optional<bool>{};
  // Zeros are the unused end of an index that Kafka did not trim.
  return std::optional(
      (last->entry && last->entry->position != 0 && s.base + last->entry->relative_offset >= from) ||
      (newest->entry && newest->entry->timestamp > 0 && s.base + newest->entry->relative_offset >= from));
}

result<void> verify_end(const segment_view& s) {
  if (s.end == s.base) return {};
  const auto last = find_batch(s, s.end - 1, wait_mode::may_wait);
  return last || last.error().code == errc::unsupported ? result<void>() : last.error();
}

namespace {

// No checksum covers a base offset or an index entry, and a wrong one would make the reader skip records.
result<std::optional<batch_place>> find_batch_or_end(const segment_view& s, offset target, wait_mode wait) {
  const auto start = last_indexed(s, target - s.base, wait);
  if (!start) return start.error();
  if (start->would_block) return std::optional<batch_place>{};
  const auto entry = start->entry.value_or(offset_entry{});
  const offset indexed = s.base + entry.relative_offset;
  header_scanner headers(*s.log_file, entry.position, s.size_bytes, wait);
  for (offset next = s.base;; next = headers.header().next_offset()) {
    auto step = headers.next();
    if (!step) return step.error();
    if (*step == scan_step::would_block) return std::optional<batch_place>{};
    if (*step == scan_step::end) return std::optional<batch_place>{{s.size_bytes, 0, s.end}};
    if (*step != scan_step::found) return reject_unreadable_batch(s, headers.next_position(), wait);
    const offset base = headers.header().base_offset();
    const bool skips_indexed = entry.position != 0 && next <= indexed && indexed < base;
    if (base < next || skips_indexed) return corrupt_at(s, headers.position());
    if (headers.header().last_offset() >= target)
      return std::optional<batch_place>{{headers.position(), headers.size_bytes(), base, is_sparse(headers.header())}};
  }
}

}  // namespace

result<std::optional<batch_place>> find_batch(const segment_view& s, offset target, wait_mode wait) {
  auto place = find_batch_or_end(s, target, wait);
  return place && *place && (*place)->position == s.size_bytes ? place_at_end(s, target, wait) : place;
}

result<std::optional<std::uint64_t>> scan_start_for(const segment_view& s, timestamp_ms timestamp, wait_mode wait) {
  const auto at_or_before = [timestamp](const time_entry& e) { return e.timestamp <= timestamp.value; };
  auto found = last_entry<time_entry>(s.time_pending, s.time_index_file.get(), s.time_index_count, at_or_before, wait);
  if (!found) return found.error();
  if (found->would_block) return std::optional<std::uint64_t>{};
  if (!found->entry) return std::optional<std::uint64_t>{0};
  return scan_start_for(s, s.base + found->entry->relative_offset, wait);
}

result<std::optional<time_entry>> last_time_entry(const segment_view& s) {
  const auto any = [](const time_entry&) { return true; };
  auto found =
      last_entry<time_entry>(s.time_pending, s.time_index_file.get(), s.time_index_count, any, wait_mode::may_wait);
  if (!found) return found.error();
  // Zeros are the unused end of an index that Kafka did not trim. As a timestamp, they would expire the segment.
  return found->entry == time_entry{0, 0} ? std::nullopt : found->entry;
}

result<slice_search> make_slice(const segment_view& s, offset from, std::uint32_t max_bytes, offset upper_bound,
                                bool min_one_batch, wait_mode wait) {
  slice_search found;
  const auto blocked = [&found] {
    found.would_block = true;
    return found;
  };
  auto first = find_batch(s, from, wait);
  if (!first) return first.error();
  if (!*first) return blocked();
  const std::uint64_t start = (*first)->position;
  found.past_end = start >= s.size_bytes;
  slice_end limit{s.size_bytes, s.end};
  if (upper_bound < s.end) {
    auto bound = find_batch_or_end(s, upper_bound, wait);  // the batches before a lost end can be read
    if (!bound) return bound.error();
    if (!*bound) return blocked();
    limit = {(*bound)->position, upper_bound};
  }
  if (start >= limit.position) return found;
  slice_end last = limit;
  if (limit.position - start > max_bytes) {
    auto cut = cut_at_batch(s, start, limit, max_bytes, min_one_batch, wait);
    if (!cut) return cut.error();
    if (!*cut) return blocked();
    last = **cut;
  }
  const std::uint64_t end = last.position;
  found.slice.end = last.bound;
  found.slice.more = end < limit.position || upper_bound > s.end;
  if (end == start) return found;
  JD_ASSERT(start < end && end <= s.size_bytes, start, end, s.size_bytes);
  JD_ASSERT(end - start <= max_bytes || min_one_batch, start, end, max_bytes);
  found.slice.file = s.log_file;
  found.slice.position = start;
  if ((*first)->is_sparse && (*first)->base < from) found.slice.content = slice_content::mixed;
  found.slice.size_bytes = static_cast<std::uint32_t>(end - start);
  if (wait == wait_mode::no_wait && !slice_is_cached(s, found.slice)) return blocked();
  return found;
}

}  // namespace jackdaw::log
