// Look-ups by time. The largest timestamp noted for a segment may be of a record that is compacted, deleted or not
// visible yet. So only a record that was read is an answer.
#include <algorithm>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "lookup.hpp"
#include "segment_view.hpp"

namespace jackdaw::log {

timestamp_lookup::timestamp_lookup(std::unique_ptr<candidates> looked_at) : looked_at_(std::move(looked_at)) {
  JD_ASSERT(looked_at_ != nullptr);
}
timestamp_lookup::timestamp_lookup(timestamp_lookup&&) noexcept = default;
timestamp_lookup& timestamp_lookup::operator=(timestamp_lookup&&) noexcept = default;
timestamp_lookup::~timestamp_lookup() = default;

// The known times only tell which segments can be skipped.
void timestamp_lookup::candidates::take_from(const std::vector<segment>& all) {
  for (const segment& s : all) {
    if (s.base() >= upper_bound) break;
    const bool has_no_match = s.size_bytes() == 0 || (s.knows_times() && s.known_max_timestamp() < target);
    if (s.end() > from && (!has_no_match || s.gap() != gap_state::none)) segments.push_back(s);
  }
}

namespace {

using candidates = timestamp_lookup::candidates;
using found_record = std::optional<timestamp_and_offset>;

// Retention may have removed the segment meanwhile; it never removes the partition's directory.
bool has_gone(const error& why, const candidates& all) {
  return why.code == errc::not_found && all.d.exists(all.directory);
}

error damaged_segment(const segment_view& s, std::uint64_t position, const candidates& all) {
  const auto is_legacy = is_legacy_message(*s.log_file, position);
  if (is_legacy && *is_legacy) return fail(errc::unsupported, all.directory + " has messages of format v0 or v1");
  return fail(errc::corrupt, all.directory + ": a segment is corrupt");
}

// Lost records can have any timestamp. segment::max_timestamp() must have tried to verify the end.
result<void> check_for_gap(const segment& s, candidates& all) {
  if (s.gap() == gap_state::none) return {};
  all.reached = s.end() - 1;
  return fail(errc::corrupt, all.directory + ": a segment is missing or truncated");
}

// Calls `stop` with each record of the batch that may be seen, until it says so.
template <class Stop>
result<bool> look_into(const protocol::batch_view& batch, const candidates& all, protocol::record_reader& reader,
                       Stop stop) {
  if (auto opened = reader.open(batch); !opened) return opened.error();
  protocol::record_view record;
  while (true) {
    auto more = reader.skim(record);
    if (!more || !*more) return more;
    if (record.offset < all.from || record.offset >= all.upper_bound) continue;
    if (stop(timestamp_and_offset{record.timestamp, record.offset, batch.leader_epoch()})) return true;
  }
}

result<found_record> first_since(const segment_view& s, candidates& all, timestamp_ms target,
                                 protocol::record_reader& reader) {
  all.reached = s.base;
  auto start = scan_start_for(s, target, wait_mode::may_wait);
  if (!start) return start.error();
  batch_stream batches(*s.log_file, **start, s.size_bytes);
  while (true) {
    const std::uint64_t position = batches.next_position();
    auto step = batches.skim();
    if (!step) return step.error();
    if (*step == scan_step::end) return found_record{};
    if (*step != scan_step::found || !batches.validate()) return damaged_segment(s, position, all);
    const auto& batch = batches.batch();
    all.reached = std::min(batch.next_offset(), s.end - 1);
    if (batch.base_offset() >= all.upper_bound) return found_record{};
    if (batch.max_timestamp() < target || batch.last_offset() < all.from) continue;
    if (auto loaded = batches.load(); !loaded) return loaded.error();
    found_record found;
    const auto stopped = look_into(batch, all, reader, [&](const timestamp_and_offset& record) {
      if (record.timestamp >= target) found = record;
      return found.has_value();
    });
    if (!stopped) return stopped.error();
    if (found) return found;
  }
}

// Reads all headers, and whole batches that may have the largest timestamp.
result<found_record> largest_in(const segment_view& s, const candidates& all, protocol::record_reader& reader) {
  found_record largest;
  std::vector<std::byte> bytes;
  header_scanner headers(*s.log_file, 0, s.size_bytes, wait_mode::may_wait);
  while (true) {
    auto step = headers.next();
    if (!step) return step.error();
    if (*step == scan_step::end || headers.header().base_offset() >= all.upper_bound) return largest;
    if (*step != scan_step::found) return damaged_segment(s, headers.next_position(), all);
    const auto is_larger = [&largest](timestamp_ms t) { return t > (largest ? largest->timestamp : timestamp_ms{-1}); };
    if (!is_larger(headers.header().max_timestamp()) || headers.header().last_offset() < all.from) continue;
    const auto batch = whole_batch(*s.log_file, headers, bytes);
    if (!batch) return batch.error();
    const auto all_seen = look_into(*batch, all, reader, [&](const timestamp_and_offset& record) {
      if (is_larger(record.timestamp)) largest = record;
      return false;
    });
    if (!all_seen) return all_seen.error();
  }
}

// The largest timestamp noted for a segment, and the record once it was read.
struct claim {
  segment* of;
  timestamp_ms timestamp;
  found_record record{};
};

result<std::vector<claim>> claims_of(candidates& all) {
  std::vector<claim> claims;
  for (segment& s : all.segments) {
    const auto largest = s.max_timestamp(all.d, all.directory);
    if (!largest && !has_gone(largest.error(), all)) return largest.error();
    if (auto whole = largest ? check_for_gap(s, all) : result<void>(); !whole) return whole.error();
    if (largest && *largest) claims.push_back({&s, (*largest)->first});
  }
  return claims;
}

// Checks the segment with the largest claim; a claim that isn't true is replaced by the timestamp that was found.
result<found_record> find_largest(candidates& all) {
  auto claims = claims_of(all);
  if (!claims) return claims.error();
  protocol::record_reader reader;
  while (!claims->empty()) {
    const auto best = std::max_element(claims->begin(), claims->end(),
                                       [](const claim& a, const claim& b) { return a.timestamp < b.timestamp; });
    if (best->record) return best->record;
    auto seen = best->of->view(all.d, all.directory);
    if (!seen && !has_gone(seen.error(), all)) return seen.error();
    result<found_record> found = found_record{};
    if (seen) found = first_since(*seen, all, best->timestamp, reader);
    if (seen && found && !*found) found = largest_in(*seen, all, reader);
    if (!found) return found;
    best->of->release_files();
    if (*found) {
      *best = {best->of, (*found)->timestamp, *found};
    } else {
      claims->erase(best);
    }
  }
  return found_record{};
}

result<found_record> find_first(candidates& all) {
  protocol::record_reader reader;
  for (segment& s : all.segments) {
    const auto largest = s.max_timestamp(all.d, all.directory);
    // A segment whose largest timestamp can't be read is searched.
    if (!largest || (*largest && (*largest)->first >= all.target)) {
      auto seen = s.view(all.d, all.directory);
      if (!seen && has_gone(seen.error(), all)) continue;
      if (!seen) return seen.error();
      auto found = first_since(*seen, all, all.target, reader);
      if (!found || *found) return found;
    }
    if (auto whole = check_for_gap(s, all); !whole) return whole.error();
    s.release_files();
  }
  return found_record{};
}

}  // namespace

offset timestamp_lookup::failed_at() const noexcept { return std::max(looked_at_->reached, looked_at_->from); }

result<std::optional<timestamp_and_offset>> timestamp_lookup::run() {
  if (looked_at_->is_truncating) return fail(errc::busy, looked_at_->directory + " is being truncated");
  return looked_at_->wants_largest ? find_largest(*looked_at_) : find_first(*looked_at_);
}

}  // namespace jackdaw::log
