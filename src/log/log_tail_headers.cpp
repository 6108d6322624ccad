#include "log_tail_headers.hpp"

#include <algorithm>

#include "producer_table.hpp"

namespace jackdaw::log {
namespace {

constexpr std::uint64_t tail_step_bytes = 256 << 10;
constexpr std::uint64_t tail_bytes_max = 64 << 20;
// Each large batch costs one read when a log opens, and a snapshot can list thousands of former producers.
constexpr std::size_t tail_producers_max = 12;

// Returns the position of the first header, which is at or before `from`.
result<std::uint64_t> prepend_headers(const segment_view& v, std::uint64_t from, std::uint64_t to,
                                      std::vector<stored_header>& tail) {
  const auto boundary = boundary_at_or_before(v, from, wait_mode::may_wait);
  if (!boundary) return boundary.error();
  const std::uint64_t start = boundary->value_or(0);
  header_scanner headers(*v.log_file, start, to, wait_mode::may_wait);
  std::vector<stored_header> found;
  for (;;) {
    const auto step = headers.next();
    if (!step) return step.error();
    if (*step != scan_step::found) break;
    // A sparse index can put the start far before `from`.
    if (headers.next_position() + tail_step_bytes <= from) continue;
    std::copy_n(headers.header().bytes().begin(), protocol::batch_header_bytes, found.emplace_back().bytes.begin());
    if (found.size() == 1) from = std::min(from, headers.position());
  }
  tail.insert(tail.begin(), found.begin(), found.end());
  return from;
}

}  // namespace

result<std::vector<stored_header>> read_tail_headers(const std::function<result<segment_view>(std::size_t)>& segment_at,
                                                     std::size_t last, std::size_t producers) {
  const std::size_t wanted = producer_entry::batches_kept * std::min(producers, tail_producers_max);
  std::vector<stored_header> tail;
  std::uint64_t covered = 0;
  for (std::size_t i = last + 1; i-- > 0;) {
    const auto v = segment_at(i);
    if (!v) return v.error();
    for (std::uint64_t end = v->size_bytes; end > 0;) {
      const auto start = prepend_headers(*v, end - std::min(end, tail_step_bytes), end, tail);
      if (!start) return start.error();
      covered += end - *start;
      end = *start;
      if (covered >= (tail.size() >= wanted ? tail_step_bytes : tail_bytes_max)) return tail;
    }
  }
  return tail;
}

}  // namespace jackdaw::log
