// The format is a list of base-36 numbers, each preceded by a dot, after the topic ID. The first is the version.
#include "scan_cursor.hpp"

#include <algorithm>
#include <charconv>

#include "value_condition.hpp"

namespace jackdaw::admin {
namespace {

constexpr int cursor_radix = 36;
constexpr std::int64_t cursor_version = 1;

failure invalid_cursor() { return usage("Invalid cursor: expected the next_cursor or tail_cursor of a response"); }

void append_cursor_numbers(std::string& out, std::initializer_list<std::int64_t> numbers) {
  for (const auto number : numbers) {
    std::array<char, 16> digits{'.'};
    out.append(digits.begin(), std::to_chars(digits.begin() + 1, digits.end(), number, cursor_radix).ptr);
  }
}

std::int64_t take_cursor_number(std::string_view& text, std::int64_t min, std::int64_t max = INT64_MAX) {
  if (!text.starts_with('.')) throw invalid_cursor();
  std::int64_t number = 0;
  const auto [end, problem] = std::from_chars(text.begin() + 1, text.end(), number, cursor_radix);
  if (problem != std::errc() || number < min || number > max) throw invalid_cursor();
  text = {end, text.end()};
  return number;
}

}  // namespace

std::string encode_cursor(const scan_cursor& cursor) {
  std::string out = jackdaw::to_string(cursor.topic_id);
  append_cursor_numbers(
      out, {cursor_version, cursor.is_forward(), cursor.start.at.value_or(-1), cursor.start.timestamp.value_or(-1),
            cursor.start.is_read_committed, static_cast<std::int64_t>(cursor.extent), std::ssize(cursor.partitions)});
  for (const auto& p : cursor.partitions) {
    append_cursor_numbers(out, {p.id.value(), p.low.value(), p.high - p.low, p.rank == unknown_rank ? 0 : p.rank,
                                p.offsets_per_mib, p.batch_bytes, p.gap_span, p.gap_floor.value()});
  }
  if (cursor.now_ms) append_cursor_numbers(out, {*cursor.now_ms});
  // Detects a cursor that was truncated in its last number.
  return out + '_';
}

scan_cursor decode_cursor(std::string_view text) {
  const auto id = text.substr(0, text.find('.'));
  const auto topic_id = parse_uuid(id);
  if (!topic_id) throw invalid_cursor();
  text.remove_prefix(id.size());
  scan_cursor cursor{*topic_id, {}};
  take_cursor_number(text, cursor_version, cursor_version);
  if (take_cursor_number(text, 0, 1) == 1) cursor.start.order = record_order::oldest_first;
  if (const auto at = take_cursor_number(text, -1); at >= 0) cursor.start.at = at;
  if (const auto time = take_cursor_number(text, -1); time >= 0) cursor.start.timestamp = time;
  cursor.start.is_read_committed = take_cursor_number(text, 0, 1) == 1;
  cursor.extent = static_cast<scan_extent>(take_cursor_number(text, 0, cursor.is_forward() ? 2 : 0));
  // Keeps offset arithmetic, including the sum over all partitions, from overflowing.
  constexpr std::int64_t offset_max = INT64_MAX / 4;
  std::int64_t total = 0;
  std::int64_t previous = -1;
  for (auto left = take_cursor_number(text, 0); left > 0; --left) {
    previous = take_cursor_number(text, previous + 1, INT32_MAX);
    partition_cursor p{partition_id{static_cast<std::int32_t>(previous)}};
    p.low = offset{take_cursor_number(text, -1, offset_max)};
    p.high = p.low + take_cursor_number(text, 0, p.is_resolved() ? offset_max - total : 0);
    total += p.high - p.low;
    if (const auto rank = take_cursor_number(text, unknown_rank); rank != 0) p.rank = rank;
    p.offsets_per_mib = take_cursor_number(text, 0, offset_max);
    p.batch_bytes = take_cursor_number(text, 0, INT32_MAX);
    p.gap_span = take_cursor_number(text, 0, offset_max);
    p.gap_floor = offset{take_cursor_number(text, 0, offset_max)};
    cursor.partitions.push_back(p);
  }
  if (text != "_") cursor.now_ms = take_cursor_number(text, 0);
  if (text != "_") throw invalid_cursor();
  return cursor;
}

scan_cursor cursor_of_request(const scan_request& request, std::int64_t now_ms) {
  auto cursor = request.cursor.empty() ? scan_cursor{{}, request.start} : decode_cursor(request.cursor);
  const auto& filter = request.filter;
  const bool needs_time =
      filter.from_time || filter.to_time || std::ranges::any_of(filter.conditions, has_relative_time);
  if (!cursor.now_ms && needs_time) cursor.now_ms = now_ms;
  return cursor;
}

}  // namespace jackdaw::admin
