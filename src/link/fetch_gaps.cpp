// Whether a mirror may pass records that compaction has removed at the source. The source removes a tombstone or marker
// `delete.retention.ms` after it first compacts it, and a mirror that misses one may still hold the records before it.
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/link/fetch_state.hpp"
#include "jackdaw/protocol/removal_mark.hpp"

namespace jackdaw::link {
namespace {

// A first copy cannot tell old gaps from new ones, so a topic with a short delete.retention.ms could otherwise never be
// copied. It causes a warning instead.
constexpr duration tolerated_first_copy = std::chrono::hours(1);
constexpr duration warning_interval = std::chrono::minutes(1);
constexpr std::int64_t tolerated_clock_skew_ms = 3'600'000;

mirror_stop expired(const mirror_key& key, std::string_view why) {
  return {metadata::mirror_state::source_expired, fmt::format("partition {}: {}", key.partition.value(), why)};
}

timestamp_ms newest_plausible(const mirror_history& history) {
  return history.newest <= add_ms(history.now, tolerated_clock_skew_ms) ? history.newest : timestamp_ms{-1};
}

// Whatever the mirror lacks was written after its newest record, and concerns it only if compacted after the copy
// began.
duration stored_lag(const mirror_history& history) {
  const auto complete_at = std::max({history.copy_began, newest_plausible(history), timestamp_ms{0}});
  return duration_of_ms(std::max<std::int64_t>(history.now.value - complete_at.value, 0));
}

// Whether the mirror is still among the records that the source had when the copy began.
bool predates_copy(const gap_check& gap, const mirror_history& history) {
  const auto next = protocol::batch_iterator(gap.write.batches).next();
  return next && *next && std::max((*next)->max_timestamp(), history.newest) < history.copy_began;
}

}  // namespace

protocol::fetch_request gap_check::probe(offset from, std::int32_t max_bytes) const {
  protocol::fetch_request request;
  request.max_wait_ms = request.min_bytes = 0;
  request.max_bytes = max_bytes;
  auto& topic = request.topics.emplace_back();
  topic.topic = source.name;
  topic.topic_id = source.id;
  auto& entry = topic.partitions.emplace_back();
  entry.partition = key.partition;
  entry.current_leader_epoch = source_epoch;
  entry.fetch_offset = from;
  entry.partition_max_bytes = max_bytes;
  return request;
}

std::string gap_check::on_probe(const protocol::fetch_response& response, missed_markers& markers) {
  if (response.error_code != protocol::error_code::none) return source_error("Fetch", response.error_code);
  if (!response.responses.empty() && !response.responses[0].partitions.empty()) {
    const auto& data = response.responses[0].partitions[0];
    if (data.error_code != protocol::error_code::none) return source_error("Fetch", data.error_code);
    const auto mark = protocol::removal_mark::from(data.unknown_tags);
    if (mark.id >= 0) probed_removed_end = std::max(probed_removed_end, mark.end);
    if (data.records && markers.on_probe(data.records->bytes())) return {};
  }
  return "the source returned no batch at the offsets of an open transaction";
}

std::optional<mirror_stop> fetch_state::missed_removals(const mirror_key& key, const partition& p, offset from,
                                                        offset removed_end) {
  if (p.has_passed_removals != true || removed_end <= from) return std::nullopt;
  return expired(key, fmt::format("the source removed tombstones or transaction markers between offsets {} and {} "
                                  "before they were copied; the link lagged by more than delete.retention.ms",
                                  from.value(), removed_end.value() - 1));
}

std::optional<mirror_stop> fetch_state::missed_tombstones(const gap_check& gap, partition& p,
                                                          const mirror_history& history, duration lag) {
  if (!gap.has_records) return std::nullopt;
  // The removals that a first copy may ignore precede the records that were written after it began.
  if (!p.has_passed_removals) p.has_passed_removals = newest_plausible(history) > history.copy_began;
  if (auto stop = missed_removals(gap.key, p, gap.write.from, gap.removed_end)) return stop;
  const auto& retention = gap.source.delete_retention;
  if (!retention || lag <= *retention) return std::nullopt;
  // After a resume, too, the mirror must pass gaps of unknown age.
  const bool is_first_copy =
      !p.lag.has_caught_up() && (p.lag.is_exact() || p.was_resumed || predates_copy(gap, history));
  if (is_first_copy && lag <= tolerated_first_copy) return std::nullopt;
  return expired(gap.key, fmt::format("the link lagged by more than delete.retention.ms, so the source may have "
                                      "removed tombstones after offset {}",
                                      gap.write.from.value() - 1));
}

// For a mirror that passes a gap, although its lag exceeds delete.retention.ms or is too imprecise to rule that out.
void fetch_state::warn_of_tombstones(const gap_check& gap, partition& p, duration lag, fetch_effects& out,
                                     time_point now) {
  if (!gap.has_records || !gap.source.delete_retention || now < p.next_warning) return;
  if (p.lag.has_caught_up()) lag += fetch_lag::idle_fetch_time;
  if (gap.needs_timestamp && !p.was_resumed) lag += duration_of_ms(tolerated_clock_skew_ms);
  if (lag < *gap.source.delete_retention) return;
  p.next_warning = now + warning_interval;
  out.warnings.emplace(gap.key.topic,
                       fmt::format("partition {}: deleted keys may remain, because the link may have lagged by more "
                                   "than delete.retention.ms at a compaction gap after offset {}",
                                   gap.key.partition.value(), gap.write.from.value() - 1));
}

void fetch_state::on_gap(const gap_check& gap, const mirror_history& history, const missed_markers& markers,
                         fetch_effects& out, time_point now) {
  auto* p = find(gap.key);
  if (p == nullptr || !topics_.at(gap.key.topic).source.is_active) return;
  // A resume covers only what the mirror missed until it caught up.
  if (p->lag.is_exact()) p->was_resumed = false;
  const duration lag = gap.needs_timestamp ? std::max(p->lag.lag(now), stored_lag(history)) : p->lag.lag(now);
  const duration unaccepted_lag = p->was_resumed ? p->lag.lag(now) : lag;
  auto stop = gap.is_harmless ? std::nullopt : missed_tombstones(gap, *p, history, unaccepted_lag);
  owner_call call{gap.key, gap.write};
  // An abort marker also undoes the transaction's own tombstones, if it was committed and they have expired. Where the
  // source reports or assumes such a removal but confirms the gap, the mirror relies on the real marker, which follows.
  // Other confirmed gaps get abort markers too, because the source may have copied them from an earlier release.
  auto first = markers.first_removed();
  if (gap.is_harmless && first < std::max(gap.removed_end, gap.probed_removed_end)) first.reset();
  if (first && !stop) {
    const bool may_have_expired = !gap.is_harmless && lag >= gap.source.delete_retention.value_or(duration::zero());
    if (may_have_expired && !p->was_resumed) stop = missed_removals(gap.key, *p, *first, gap.probed_removed_end);
    if (auto batches = markers.with_abort_markers()) {
      call.own_batch = std::move(*batches);
    } else if (may_have_expired || !p->was_resumed) {
      // Timestamps or a changed config can hide the lag, so only an operator can accept a short one.
      stop = expired(gap.key, fmt::format("the source may have removed the marker of a transaction that is open at "
                                          "offset {}, and the mirror has no unused offset to abort it",
                                          gap.write.from.value()));
    }
  }
  if (stop) {
    out.stops.emplace(gap.key.topic, *stop);
    return fail(gap.key, *p, stop->detail, now);
  }
  if (!gap.is_harmless) warn_of_tombstones(gap, *p, unaccepted_lag, out, now);
  out.writes.push_back(std::move(call));
}

void fetch_state::on_gap_failure(const mirror_key& key, std::string why, time_point now) {
  if (auto* p = find(key); p != nullptr && topics_.at(key.topic).source.is_active) fail(key, *p, std::move(why), now);
}

}  // namespace jackdaw::link
