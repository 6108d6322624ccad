// The format is the topic ID, a dot and a state token of numbers, whose last dot is replaced by an underscore. The
// first number is the version.
#include "scan_cursor.hpp"

#include <algorithm>

#include "token_text.hpp"
#include "value_condition.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::int64_t cursor_version = 1;

failure invalid_cursor() { return usage("Invalid cursor: expected the next_cursor or tail_cursor of a response"); }

}  // namespace

std::string encode_cursor(const scan_cursor& cursor) {
  state_token_writer out;
  out.numbers({cursor_version, cursor.is_forward(), cursor.start.at.value_or(-1), cursor.start.timestamp.value_or(-1),
               cursor.start.is_read_committed, static_cast<std::int64_t>(cursor.extent),
               std::ssize(cursor.partitions)});
  for (const auto& p : cursor.partitions) {
    out.numbers({p.id.value(), p.low.value(), p.high - p.low, p.rank == unknown_rank ? 0 : p.rank, p.offsets_per_mib,
                 p.batch_bytes, p.gap_span, p.gap_floor.value()});
  }
  if (cursor.now_ms) out.numbers({*cursor.now_ms});
  auto text = jackdaw::to_string(cursor.topic_id) + '.' + out.finish();
  text.back() = '_';  // Detects a cursor that was truncated after any number.
  return text;
}

scan_cursor decode_cursor(std::string_view text) {
  const auto dot = text.find('.');
  const auto topic_id = parse_uuid(text.substr(0, dot));
  if (!topic_id || dot == std::string_view::npos || !text.ends_with('_')) throw invalid_cursor();
  std::string token(text.substr(dot + 1));
  token.back() = '.';
  state_token_reader in(token, invalid_cursor);
  scan_cursor cursor{*topic_id, {}};
  in.number(cursor_version, cursor_version);
  if (in.number(0, 1) == 1) cursor.start.order = record_order::oldest_first;
  if (const auto at = in.number(-1, INT64_MAX); at >= 0) cursor.start.at = at;
  if (const auto time = in.number(-1, INT64_MAX); time >= 0) cursor.start.timestamp = time;
  cursor.start.is_read_committed = in.number(0, 1) == 1;
  cursor.extent = static_cast<scan_extent>(in.number(0, cursor.is_forward() ? 2 : 0));
  // Keeps offset arithmetic, including the sum over all partitions, from overflowing.
  constexpr std::int64_t offset_max = INT64_MAX / 4;
  std::int64_t total = 0;
  std::int64_t previous = -1;
  for (auto left = in.number(0, INT64_MAX); left > 0; --left) {
    previous = in.number(previous + 1, INT32_MAX);
    partition_cursor p{partition_id{static_cast<std::int32_t>(previous)}};
    p.low = offset{in.number(-1, offset_max)};
    p.high = p.low + in.number(0, p.is_resolved() ? offset_max - total : 0);
    total += p.high - p.low;
    if (const auto rank = in.number(unknown_rank, INT64_MAX); rank != 0) p.rank = rank;
    p.offsets_per_mib = in.number(0, offset_max);
    p.batch_bytes = in.number(0, INT32_MAX);
    p.gap_span = in.number(0, offset_max);
    p.gap_floor = offset{in.number(0, offset_max)};
    cursor.partitions.push_back(p);
  }
  if (!in.is_at_end()) cursor.now_ms = in.number(0, INT64_MAX);
  in.finish();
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
