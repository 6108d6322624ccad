#include "arrival_table.hpp"

#include <algorithm>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/arrivals.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "log_upkeep.hpp"

namespace jackdaw::log {
namespace {

constexpr std::int64_t precision_min_ms = 1'000;
constexpr std::int64_t precision_max_ms = 60'000;
// Replicas agree on the cluster time only to within a minute each.
constexpr std::int64_t plausible_lead_ms = 3 * precision_max_ms;
// A merge makes an arrival time later by at most this part of its age, which leaves a few hundred entries after years.
constexpr std::int64_t age_per_merged_span = 32;
constexpr std::size_t entries_max = 1024;
constexpr std::size_t table_page_bytes = 4096;
constexpr std::uint64_t table_file_bytes_max = 1 << 20;

std::int64_t precision_for(std::int64_t retention_ms) noexcept {
  return retention_ms < 0 ? precision_max_ms : std::clamp(retention_ms / 100, precision_min_ms, precision_max_ms);
}

}  // namespace

std::optional<timestamp_ms> arrival_table::latest(offset first, offset end) const noexcept {
  if (first >= std::min(end, end_)) return std::nullopt;
  auto one = std::ranges::upper_bound(entries_, first, {}, &entry::first);
  if (one != entries_.begin()) --one;
  std::optional<timestamp_ms> found;
  for (; one != entries_.end() && one->first < end; ++one) found = std::max(found.value_or(one->time), one->time);
  return found;
}

std::optional<timestamp_ms> arrival_table::time_for(timestamp_ms timestamp, timestamp_ms now,
                                                    std::int64_t retention_ms) const noexcept {
  const auto precision_ms = precision_for(retention_ms);
  const timestamp_ms last = empty() ? timestamp_ms{INT64_MIN} : entries_.back().time;
  // After a restart, the last entry covers all later records. A time from a wrong clock must not retain them.
  if (last > add_ms(now, plausible_lead_ms)) return add_ms(now, precision_ms);
  if (timestamp >= subtract_ms(now, precision_ms)) return std::nullopt;
  return last >= now ? last : add_ms(now, precision_ms);
}

bool arrival_table::try_extend(offset first, offset end, timestamp_ms time) noexcept {
  if (empty() || entries_.back().time != time || entries_.back().first > first) return false;
  end_ = end;
  return true;
}

arrival_table arrival_table::with_entry(offset first, offset end, timestamp_ms time, offset log_start) const {
  arrival_table next;
  for (const entry& one : entries_) {
    if (one.first >= first || end_ <= log_start) break;
    if (one.first <= log_start) next.entries_.clear();
    next.entries_.push_back(one);
  }
  next.entries_.push_back({first, time});
  next.end_ = end;
  next.merge_old_entries();
  return next;
}

void arrival_table::merge_old_entries() {
  const timestamp_ms newest = entries_.back().time;
  std::vector<entry> kept;
  for (const entry& one : entries_) {
    // The records of the last kept entry arrived after the time of the entry before it.
    const auto span_ms = kept.size() < 2 ? -1 : subtract_ms(one.time, kept[kept.size() - 2].time.value).value;
    const bool is_close = span_ms >= 0 && span_ms < subtract_ms(newest, one.time.value).value / age_per_merged_span;
    // Only times that jump back and forth can fill the table.
    const bool needs_space = entries_.size() > entries_max && &one == &entries_[1];
    if (is_close || needs_space) {
      kept.back().time = std::max(kept.back().time, one.time);
    } else {
      kept.push_back(one);
    }
  }
  entries_ = std::move(kept);
}

std::string arrival_table::encode() const {
  std::string text = "0\n" + std::to_string(entries_.size()) + '\n';
  for (const entry& one : entries_)
    text += std::to_string(one.first.value()) + ' ' + std::to_string(one.time.value) + '\n';
  return text + std::to_string(crc32c(as_bytes(text))) + '\n';
}

result<void> arrival_table::write(disk& d, const std::string& directory) const {
  const auto opened = d.open(path_in(directory), open_mode::create);
  if (!opened) return opened.error();
  // With whole pages, a power failure rarely leaves the new content with the old size.
  std::string text = encode();
  text.resize((text.size() / table_page_bytes + 1) * table_page_bytes, '\n');
  const bytes_view parts[] = {as_bytes(text)};
  return (*opened)->write_at(parts, 0);
}

result<arrival_table> arrival_table::read(disk& d, const std::string& directory, offset log_end) {
  const auto bytes = read_whole(d, path_in(directory), table_file_bytes_max);
  if (!bytes && bytes.error().code != errc::too_large) return bytes.error();
  const std::string_view text = bytes ? as_text(*bytes) : std::string_view();
  text_lines lines(text);
  lines.next();
  arrival_table table;
  for (auto left = lines.next_number().value_or(0); left > 0 && !lines.at_end(); --left) {
    text_words words(lines.next());
    const offset first{words.next_number().value_or(0)};
    table.entries_.push_back({first, timestamp_ms{words.next_number().value_or(0)}});
  }
  // Padding and the rest of a longer, earlier version can follow.
  if (!text.starts_with(table.encode())) return fail(errc::corrupt, path_in(directory) + " is corrupt");
  std::erase_if(table.entries_, [log_end](const entry& one) { return one.first >= log_end; });
  table.end_ = log_end;
  return table;
}

std::optional<timestamp_ms> late_arrival(const partition_log& log, offset first, offset end) noexcept {
  const auto* s = log_upkeep::state_of(log);
  return s == nullptr ? std::nullopt : s->arrivals.latest(first, end);
}

std::optional<timestamp_ms> late_arrival_in_segment(const partition_log& log, offset first) noexcept {
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr || s->arrivals.empty()) return std::nullopt;
  std::size_t next = s->segment_of(first);
  // A read continues in the next segment if compaction has removed the rest of this one.
  while (next < s->segments.size() && (s->segments[next].end() <= first || s->segments[next].size_bytes() == 0)) ++next;
  return s->arrivals.latest(first, next < s->segments.size() ? s->segments[next].end() : log.log_end_offset());
}

std::optional<timestamp_ms> arrival_of(const partition_log& log, const segment& s, timestamp_ms now,
                                       timestamp_ms cluster_time) noexcept {
  const auto stored = late_arrival(log, s.base(), s.end());
  if (stored <= cluster_time) return stored;
  return subtract_ms(cluster_time, std::max<std::int64_t>(now.value - s.last_arrival().value, 0));
}

// Called before the batches are written, so that a kill cannot leave late records without their time.
result<void> log_upkeep::store_arrival(partition_log& log, offset first, offset end, timestamp_ms time) {
  state& s = *log.state_;
  if (s.arrivals.try_extend(first, end, time)) return {};
  auto next = s.arrivals.with_entry(first, end, time, log.log_start_);
  if (s.arrivals.empty()) s.names_changed();
  s.arrivals_changed = ++s.sequence;
  if (auto written = next.write(log.disk_, log.directory_); !written) return written;
  s.arrivals = std::move(next);
  return {};
}

}  // namespace jackdaw::log
