#include "jackdaw/log/marker_lookup.hpp"

#include <utility>
#include <vector>

#include "log_upkeep.hpp"
#include "segment_view.hpp"

namespace jackdaw::log {
namespace {

result<bool> has_marker_since(const segment_view& v, producer_id producer, timestamp_ms since, offset before) {
  const auto start = scan_start_for(v, since, wait_mode::may_wait);
  if (!start) return start.error();
  header_scanner headers(*v.log_file, **start, v.size_bytes, wait_mode::may_wait);
  while (true) {
    const auto step = headers.next();
    if (!step) return step.error();
    if (*step == scan_step::end) return false;
    if (*step != scan_step::found) return fail(errc::corrupt, "a segment is corrupt");
    const auto& header = headers.header();
    if (header.base_offset() >= before) return false;
    if (header.is_control() && header.producer_id() == producer && header.max_timestamp() >= since) return true;
  }
}

}  // namespace

unique_function<result<bool>(disk&)> prepare_marker_lookup(const partition_log& log, producer_id producer,
                                                           timestamp_ms since, offset before) {
  std::vector<segment> segments;
  for (const segment& s : log_upkeep::state_of(log)->segments) {
    if (s.base() >= before) break;
    if (s.size_bytes() != 0 && (!s.knows_times() || s.known_max_timestamp() >= since)) segments.push_back(s);
  }
  return [segments = std::move(segments), directory = log.directory(), producer, since,
          before](disk& d) mutable -> result<bool> {
    // The marker is most likely in the last segment.
    for (; !segments.empty(); segments.pop_back()) {
      const auto v = segments.back().view(d, directory);
      if (!v) return v.error();
      if (auto found = has_marker_since(*v, producer, since, before); !found || *found) return found;
    }
    return false;
  };
}

}  // namespace jackdaw::log
