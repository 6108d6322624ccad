// The Fetch requests of a fetcher, and the meaning of the source's responses.
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/link/fetch_state.hpp"
#include "jackdaw/protocol/arrival_time.hpp"
#include "jackdaw/protocol/removal_mark.hpp"

namespace jackdaw::link {
namespace {

using metadata::mirror_state;
using protocol::error_code;

constexpr std::int64_t fetch_wait_ms = 500;

template <class Topic>
Topic& entry_for(std::vector<Topic>& topics, const mirror_source& source) {
  if (topics.empty() || topics.back().topic != source.name) {
    topics.emplace_back().topic = source.name;
    topics.back().topic_id = source.id;
  }
  return topics.back();
}

void note_epochs(const mirror_key& key, const usable_batches& usable, source_epochs& epochs, fetch_effects& out) {
  if (!usable.bytes.empty()) {
    epochs.fetched_end = usable.end;
    epochs.fetched_epoch = usable.last_epoch;
  }
  if (usable.high_epoch) out.high_epochs[key.topic] = std::max(out.high_epochs[key.topic], *usable.high_epoch);
}

mirror_stop in_partition(partition_id id, mirror_stop stop) {
  stop.detail = fmt::format("partition {}: {}", id.value(), stop.detail);
  return stop;
}

mirror_stop truncated_to(offset source_end, offset mirror_end) {
  return {mirror_state::source_truncated,
          fmt::format("the source lost records from offset {} on; the mirror ends at {}", source_end.value(),
                      mirror_end.value())};
}

// Whether the batches start a first copy or follow skipped offsets. No transaction stays open across that gap.
bool starts_again(const mirror_write& write) {
  return write.from == offset{0} ||
         write.from < std::min(write.source_log_start, protocol::batch_view(write.batches).base_offset());
}

}  // namespace

protocol::fetch_request fetch_state::next_request(broker_id broker, std::int32_t max_bytes, time_point now) {
  const auto next = brokers_.at(broker).session.next();
  protocol::fetch_request request;
  // A partition that returns from a backoff cannot join a fetch that waits at the source.
  const auto until_due = std::chrono::ceil<std::chrono::milliseconds>(std::min(next_due(), now + longest_wait) - now);
  request.max_wait_ms = static_cast<std::int32_t>(std::clamp<std::int64_t>(until_due.count(), 5, fetch_wait_ms));
  if (!next.forgotten.empty()) request.max_wait_ms = 0;
  request.min_bytes = 1;
  request.max_bytes = max_bytes;
  request.session_id = next.id;
  request.session_epoch = next.epoch;
  for (const auto& [key, point] : next.changed) {
    auto& entry = entry_for(request.topics, topics_.at(key.topic).source).partitions.emplace_back();
    entry.partition = key.partition;
    entry.current_leader_epoch = point.source_epoch;
    entry.fetch_offset = point.from;
    if (brokers_.at(broker).validates_epochs) entry.last_fetched_epoch = point.last_epoch;
    entry.partition_max_bytes = max_bytes;
  }
  for (const auto& key : next.forgotten)
    entry_for(request.forgotten_topics_data, topics_.at(key.topic).source).partitions.push_back(key.partition);
  return request;
}

fetch_effects fetch_state::on_response(broker_id broker, const protocol::fetch_response& response, time_point now) {
  auto& from = brokers_.at(broker);
  fetch_effects out;
  // A source that enforces a quota responds without partitions, although it may have new records.
  out.is_throttled = response.throttle_time_ms > 0 &&
                     std::ranges::all_of(response.responses, [](const auto& t) { return t.partitions.empty(); });
  if (out.is_throttled) from.session.keep_order();
  from.session.succeeded(response.session_id);
  std::set<mirror_key> seen;
  for (const auto& entry : response.responses) {
    const auto by_id = by_source_id_.find(entry.topic_id);
    const auto by_name = by_name_.find(entry.topic);
    if (by_id == by_source_id_.end() && by_name == by_name_.end()) continue;
    for (const auto& data : entry.partitions) {
      const mirror_key key{by_id != by_source_id_.end() ? by_id->second : by_name->second, data.partition_index};
      if (from.session.is_current(key) && seen.insert(key).second) {
        on_row(key, *find(key), data, out, now);
      } else if (auto* p = find(key); p != nullptr && p->session == broker) {
        // The source will not repeat what this row said, unless the partition joins the session again.
        p->is_confirmed = false;
        if (data.error_code != error_code::none) p->epochs.verified_in.reset();
        leave_session(key, *p);
        place(key, *p);
      }
    }
  }
  from.throttled_at = out.is_throttled ? std::optional(now) : std::nullopt;
  if (!out.is_throttled) from.responded_at = now;
  return out;
}

void fetch_state::on_row(const mirror_key& key, partition& p, const row& data, fetch_effects& out, time_point now) {
  auto& broker = brokers_.at(p.session);
  if (p.is_confirmed) p.lag.confirm(broker.responded_at);
  if (data.error_code == error_code::offset_out_of_range) {
    out.out_of_range.emplace_back(key, broker.session.partitions().at(key));
    return fail(key, p, p.error, now);
  }
  if (data.error_code != error_code::none) {
    needs_metadata_ = true;
    return fail(key, p, source_error("Fetch", data.error_code), now);
  }
  if (is_redirected(key, p, data, out, now) || waits_for_start(key, p, data, now) ||
      needs_tail_check(key, p, data, out))
    return;
  if (data.high_watermark < offset{0} || data.high_watermark > source_offset_max ||
      data.log_start_offset > data.high_watermark)
    return fail(key, p, "the source returned an invalid high watermark or log start offset", now);
  on_high_watermark(key, p, data.high_watermark, now);
  p.has_begun = true;
  p.skip.reset();
  p.error.clear();
  on_records(key, p, data, out, now);
}

void fetch_state::on_records(const mirror_key& key, partition& p, const row& data, fetch_effects& out, time_point now) {
  const auto& mirror = *p.position;
  const auto records = data.records ? data.records->bytes() : bytes_view{};
  auto usable = check_batches(records, mirror, data.high_watermark);
  note_epochs(key, usable, p.epochs, out);
  // Only the first batch of a response is always complete.
  if (!records.empty() && usable.bytes.empty() && usable.problem.empty() && out.record_bytes == 0)
    usable.problem = "the source returned an incomplete batch";
  // Only a Jackdaw source reports its removals. Those that a first copy meets concern records that it never received.
  // A negative ID shows that the source only assumes removals, for example after an upgrade.
  const auto mark = protocol::removal_mark::from(data.unknown_tags);
  // No deleted key survives below the source's log start offset, except in a protected mirror, which accepts that.
  const bool has_records = mirror.log_end > std::max(mirror.log_start, p.source_start);
  if (mark.end <= mirror.log_end || !has_records || mark.id < 0) p.has_passed_removals = mark.end <= mirror.log_end;
  auto stop = missed_removals(key, p, mirror.log_end, mark.end);
  if (!stop && usable.stop) stop = in_partition(key.partition, *usable.stop);
  if (stop) out.stops.emplace(key.topic, *stop);
  if (stop || !usable.problem.empty()) return fail(key, p, stop ? stop->detail : usable.problem, now);
  // Records that the mirror lacks must not be skipped, so a start beyond the fetch offset waits for the next response.
  const auto [from, last_epoch, source_epoch] = brokers_.at(p.session).session.partitions().at(key);
  report_start(key, p, {std::min(data.log_start_offset, from), data.high_watermark});
  // The response belongs to the fetcher, and the log does not change replicated batches.
  const mutable_bytes batches(const_cast<std::byte*>(usable.bytes.data()), usable.bytes.size());
  if (mirror.log_end == offset{0}) p.copy_start = p.source_start;
  auto write = write_for(key, p, batches);
  write.late_arrival = protocol::find_arrival_time(data.unknown_tags);
  owner_call call{key, write};
  if (batches.empty() && mirror.log_end < from && data.high_watermark == from)
    call.own_batch = empty_batch_before(from);
  out.record_bytes += batches.size();
  if (!has_records) p.intact_at = now;
  p.copied.add(has_records ? mirror.log_end : offset{0},
               call.own_batch.empty() ? usable.bytes : bytes_view(call.own_batch));
  if (usable.has_gap && !starts_again(write)) {
    const bool is_harmless =
        data.unknown_tags.find(protocol::removal_mark_tag) != nullptr && mark.end <= mirror.log_end;
    return out.gaps.push_back({key, write, topics_.at(key.topic).source, source_epoch, now, has_records,
                               !is_harmless && !p.knows_exposure(), is_harmless, mark.end});
  }
  if (batches.empty() && call.own_batch.empty()) {
    p.backoff = {};
    if (mirror.log_end == offset{0}) unrecorded_.insert(key);
    if (!write.moves_start(mirror)) return;
  }
  out.writes.push_back(std::move(call));
}

void fetch_state::on_failure(broker_id broker, const std::string& why, time_point now) {
  auto& from = brokers_.at(broker);
  from.session.reset();
  needs_metadata_ |= !why.empty();
  for (const auto& key : partitions_at(broker)) {
    auto& p = *find(key);
    if (std::exchange(p.is_confirmed, false)) p.lag.confirm(from.responded_at);
    p.epochs.verified_in.reset();
    p.error = why;
    if (std::exchange(p.read_replica, broker_id{}) != broker_id{}) back_off(key, p, std::chrono::milliseconds(20), now);
  }
}

std::optional<mirror_stop> fetch_state::on_range(const mirror_key& key, const fetch_point& fetched, offset start,
                                                 offset end, time_point now) {
  auto* p = find(key);
  if (p == nullptr || !p->position || !topics_.at(key.topic).source.is_active) return std::nullopt;
  if (is_range_inconclusive(*p, fetched, start, end, now)) return std::nullopt;
  const offset mirror_end = p->position->log_end;
  const bool is_known = start >= offset{0} && end >= start && end <= source_offset_max;
  const bool is_current = is_known && fetched.from == p->fetch_offset();
  if (is_current && start > fetched.from) {
    if (mirror_end > offset{0} || p->has_begun) p->lag.source_ends_at(end, now);
    report_start(key, *p, {start, end, true});
    return std::nullopt;
  }
  // The source has less than when the mirror chose the offset to continue at.
  if (is_current && mirror_end < fetched.from && end >= mirror_end) {
    p->source_start = start;
    schedule(key, *p, now);
    return std::nullopt;
  }
  needs_metadata_ = true;
  p->error = source_error("Fetch", error_code::offset_out_of_range);
  if (!is_current || end >= mirror_end) return std::nullopt;
  return in_partition(key.partition, truncated_to(end, mirror_end));
}

}  // namespace jackdaw::link
