#include "log_tail_headers.hpp"

#include <algorithm>
#include <optional>

#include "producer_table.hpp"

namespace jackdaw::log {
namespace {

constexpr std::uint64_t tail_step_bytes = 256 << 10;
constexpr std::uint64_t tail_bytes_max = 64 << 20;
// Each large batch costs one read when a log opens, and a snapshot can list thousands of former producers.
constexpr std::size_t tail_producers_max = 12;

// The first indexed batch after `position`, or `end`.
result<std::uint64_t> next_boundary(const segment_view& v, std::uint64_t position, std::uint64_t end) {
  constexpr std::uint64_t page_bytes = 4096;
  for (std::uint64_t probe = position + page_bytes; probe < end; probe += page_bytes) {
    const auto boundary = boundary_at_or_before(v, probe, wait_mode::may_wait);
    if (!boundary) return boundary.error();
    if (**boundary > position) return **boundary;
  }
  return end;
}

// Returns the position of the first header, which is at or before `from`. Like corrupt batches, those that fail two
// reads are skipped, so that a repair is possible.
result<std::uint64_t> prepend_headers(const segment_view& v, std::uint64_t from, std::uint64_t to,
                                      std::vector<stored_header>& tail) {
  const auto boundary = boundary_at_or_before(v, from, wait_mode::may_wait);
  if (!boundary) return boundary.error();
  std::optional<header_scanner> headers(std::in_place, *v.log_file, boundary->value_or(0), to, wait_mode::may_wait);
  std::vector<stored_header> found;
  for (;;) {
    auto step = headers->next();
    if (!step) step = headers->next();
    if (!step) {
      const auto next = step.error().code == errc::io ? next_boundary(v, headers->next_position(), to) : step.error();
      if (!next) return next.error();
      from = found.empty() ? std::min(from, headers->next_position()) : from;
      headers.emplace(*v.log_file, *next, to, wait_mode::may_wait);
      continue;
    }
    if (*step != scan_step::found) break;
    // A sparse index can put the start far before `from`.
    if (headers->next_position() + tail_step_bytes <= from) continue;
    std::copy_n(headers->header().bytes().begin(), protocol::batch_header_bytes, found.emplace_back().bytes.begin());
    if (found.size() == 1) from = std::min(from, headers->position());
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
