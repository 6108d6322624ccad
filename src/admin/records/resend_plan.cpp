#include "resend_plan.hpp"

#include "jackdaw/protocol/murmur2.hpp"
#include "token_text.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::int64_t resend_state_version = 1;
// Keeps offset arithmetic, including the sum over all partitions, from overflowing.
constexpr std::int64_t resend_offset_max = INT64_MAX / 4;

bool is_resend_topic_name(std::string_view name) {
  constexpr std::string_view legal = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  return name.find_first_not_of(legal) == std::string_view::npos;
}

}  // namespace

std::optional<failure> resend_obstacle(const protocol::record_view& record, const record_origin& origin,
                                       bool allows_uncommitted) {
  if (origin.transaction && origin.transaction != record_transaction::committed && !allows_uncommitted) {
    return failure(failure_kind::failed,
                   "The record's transaction is aborted or open. Set allow_uncommitted to resend it.");
  }
  // Following the headers here would let their author choose what is copied under the caller's permissions.
  if (const auto letter = find_dead_letter_source(record); letter && !letter->has_copy) {
    return usage("This dead-letter record has no copy of the key or value. Resend the original record from topic '" +
                 letter->topic + "' instead.");
  }
  return std::nullopt;
}

std::vector<protocol::record_header> resent_headers(const protocol::record_view& record,
                                                    bool removes_dead_letter_headers) {
  std::vector<protocol::record_header> headers;
  headers.reserve(record.headers.size());
  for (const auto& header : record.headers) {
    if (!removes_dead_letter_headers || !is_dead_letter_header(header.key)) headers.push_back(header);
  }
  return headers;
}

outcome<std::string> resend_topic_of(const resend_request& request, const write_state* writes,
                                     const protocol::record_view& record, const record_origin& origin) {
  const auto skip = [](failure why) { return outcome<std::string>(std::move(why)); };
  if (auto obstacle = resend_obstacle(record, origin, request.allows_uncommitted)) return skip(std::move(*obstacle));
  auto topic = request.destination;
  if (!topic) {
    const auto letter = find_dead_letter_source(record);
    if (!letter || !is_resend_topic_name(letter->topic))
      return skip(usage("The record has no dead-letter header with a valid topic name."));
    topic = letter->topic;
  }
  if (writes != nullptr && std::ranges::count(writes->topics, *topic, &topic_write_state::name) == 0)
    return skip(usage("The record's original topic '" + *topic + "' is not a confirmed destination."));
  return {std::in_place, std::move(*topic)};
}

bool is_original_topic(const std::string& destination, const protocol::record_view& record) {
  const auto letter = find_dead_letter_source(record);
  return letter && letter->topic == destination;
}

std::optional<partition_id> original_partition_in(const std::string& destination, const std::string& source,
                                                  partition_id source_partition, const protocol::record_view& record) {
  if (destination == source) return source_partition;
  const auto letter = find_dead_letter_source(record);
  return letter && letter->topic == destination ? letter->partition : std::nullopt;
}

bool resend_batch::add(resend_position position, std::int64_t record_bytes, std::int32_t records_max) {
  is_closed |= !offsets.empty() && bytes + record_bytes > resend_step_bytes_max;
  if (is_closed) return false;
  partition = position.partition;
  offsets.push_back(position.at);
  bytes += record_bytes;
  is_closed = std::ssize(offsets) >= records_max;
  return true;
}

std::int64_t resend_state::remaining_offsets() const noexcept {
  std::int64_t sum = std::ssize(batch.offsets);
  for (const auto& range : ranges) sum += range.high - range.low;
  return sum;
}

void resend_state::advance(offset to) {
  ranges.front().low = to;
  if (to < ranges.front().high) return;
  ranges.erase(ranges.begin());
  if (ranges.empty() || ranges.front().partition != batch.partition) batch.is_closed = !batch.offsets.empty();
}

void resend_state::discard_batch() {
  if (!batch.offsets.empty())
    ranges.insert(ranges.begin(), {batch.partition, batch.offsets.front(), batch.offsets.back() + 1});
  batch = {};
  // The batch can span offsets between two ranges.
  total_offsets = std::max(total_offsets, remaining_offsets());
}

void resend_state::note_unsent(resend_position position) {
  if (!first_unsent || first_unsent->partition != position.partition || position < *first_unsent)
    first_unsent = position;
}

std::int64_t resend_fingerprint(const resend_request& request) {
  state_token_writer out;
  const auto& filter = request.search.filter;
  const auto& formats = request.search.formats;
  for (const auto* text : {&request.destination, &filter.text, &filter.key, &filter.header, &filter.header_value,
                           &filter.field, &filter.field_value, &filter.from_time, &filter.to_time}) {
    out.numbers({text->has_value()});
    out.text(text->value_or(""));
  }
  out.numbers({request.removes_dead_letter_headers, request.allows_uncommitted, filter.is_malformed,
               request.search.start.is_read_committed, static_cast<std::int64_t>(filter.match),
               static_cast<std::int64_t>(formats.key), static_cast<std::int64_t>(formats.value),
               static_cast<std::int64_t>(formats.style), static_cast<std::int64_t>(formats.key_window),
               formats.window_size_ms.value_or(0), std::ssize(filter.conditions)});
  for (const auto* text : {&formats.proto_file, &formats.key_message, &formats.value_message}) out.text(*text);
  for (const auto& condition : filter.conditions) {
    out.numbers({static_cast<std::int64_t>(condition.field.section), static_cast<std::int64_t>(condition.op),
                 condition.ignores_case});
    out.text(condition.field.path);
    out.text(condition.value);
  }
  for (const auto& position : request.selection) out.numbers({position.partition.value(), position.at.value()});
  return static_cast<std::uint32_t>(protocol::murmur2(as_bytes(out.finish())));
}

std::string encode_resend_state(const resend_state& state) {
  state_token_writer out;
  out.numbers({resend_state_version});
  out.text(jackdaw::to_string(state.topic_id));
  out.numbers({state.fingerprint, state.total_offsets, std::ssize(state.ranges)});
  for (const auto& range : state.ranges)
    out.numbers({range.partition.value(), range.low.value(), range.high - range.low});
  const auto& batch = state.batch;
  out.numbers({state.step_records, state.resent_records, batch.partition.value(), batch.bytes, batch.is_closed,
               std::ssize(batch.offsets)});
  offset previous{-1};
  for (const auto at : batch.offsets) out.numbers({at - std::exchange(previous, at)});
  out.numbers({state.started_ms});
  out.text(state.writes ? encode_write_state(*state.writes) : "");
  if (const auto& unsent = state.first_unsent) out.numbers({unsent->partition.value(), unsent->at.value()});
  // A rejected record also sets first_unsent.
  for (const auto rejected : batch.rejected) out.numbers({rejected.value()});
  return out.finish();
}

resend_state decode_resend_state(std::string_view text) {
  if (text.size() > resend_token_bytes_max) throw state_token_reader::invalid();
  state_token_reader in(text);
  in.number(resend_state_version, resend_state_version);
  resend_state state{in.topic_id(), in.number(0, UINT32_MAX), in.number(0, resend_offset_max)};
  auto unassigned = state.total_offsets;
  for (auto left = in.number(0, INT32_MAX); left > 0; --left) {
    const partition_id partition{in.number<std::int32_t>(0, INT32_MAX)};
    const offset low{in.number(0, resend_offset_max)};
    const auto count = in.number(1, unassigned);
    unassigned -= count;
    state.ranges.push_back({partition, low, low + count});
  }
  state.step_records = in.number<std::int32_t>(1, resend_step_records_max);
  state.resent_records = in.number(0, resend_offset_max);
  auto& batch = state.batch;
  batch = {partition_id{in.number<std::int32_t>(0, INT32_MAX)}, {}, in.number(0, INT32_MAX), in.number<bool>(0, 1)};
  offset at{-1};
  const std::int64_t open_records_max = state.ranges.empty() ? 0 : state.step_records - 1;
  for (auto left = batch.is_closed ? in.number(1, state.step_records) : in.number(0, open_records_max); left > 0;
       --left)
    batch.offsets.push_back(at = at + in.number(1, resend_offset_max - at.value()));
  state.started_ms = in.number(0, INT64_MAX / 2);
  if (const auto writes = in.text(write_state_bytes_max); !writes.empty()) state.writes = decode_write_state(writes);
  if (!in.is_at_end())
    state.first_unsent =
        resend_position{partition_id{in.number<std::int32_t>(0, INT32_MAX)}, offset{in.number(0, resend_offset_max)}};
  while (!in.is_at_end() && batch.rejected.size() < batch.offsets.size())
    batch.rejected.emplace_back(in.number(0, resend_offset_max));
  in.finish();
  return state;
}

void add_unsent(std::vector<unsent_records>& list, unsent_records entry) {
  auto* last = list.empty() ? nullptr : &list.back();
  if (last != nullptr && last->partition == entry.partition && last->last + 1 == entry.first &&
      last->reason == entry.reason) {
    last->last = entry.last;
  } else {
    list.push_back(std::move(entry));
  }
}

}  // namespace jackdaw::admin
