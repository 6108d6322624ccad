#include "log_repairer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "deleted_segments.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/log/producer_rebuild.hpp"

namespace jackdaw::broker {
namespace {

using copy_state = missing_range::copy_state;
using missing_cause = missing_range::cause;

constexpr backoff repair_backoff(std::chrono::milliseconds(50), std::chrono::seconds(10));
// About 20 seconds, so that a failover or a short outage does not give consumers CORRUPT_MESSAGE.
constexpr int attempts_for_unavailable_source = 9;
// The next leader may be as corrupt, and hand the partition back.
constexpr duration resignation_interval = std::chrono::minutes(10);
constexpr duration failed_gap_interval = std::chrono::seconds(30);  // each attempt reads up to repair_bytes_max
constexpr duration rebuild_interval = std::chrono::hours(1);

// Whether this replica is incomplete and an in-sync follower is not, which then does not hand the partition back.
bool has_complete_successor(const shard_context& shard, const partition& p) {
  const auto* state = shard.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr || !p.health().is_incomplete()) return false;
  return std::ranges::any_of(state->isr, [&](broker_id id) {
    const auto* b = shard.image->find_broker(id);
    if (id == shard.node_id() || b == nullptr) return false;
    return !b->fast_failover || !std::ranges::binary_search(b->fast_failover->incomplete_topics, p.topic_id());
  });
}

events::event corruption_event(events::event_type type, const partition& p, log::offset_range offsets) {
  return events::event(type)
      .with("topic", p.name().topic)
      .with("partition", p.name().partition.value())
      .with("first_offset", offsets.first.value())
      .with("last_offset", offsets.end.value() - 1);
}

void set_copy_state(partition& p, const log::corrupt_range& range, copy_state state) {
  for (const auto& known : p.health().missing().all(missing_cause::corrupt)) {
    if (known.first == range.offsets.first) p.report_missing({known.first, known.end, known.why, state});
  }
}

std::vector<log::range_copy> empty_copies(const partition& p, const log::segment_damage& damage) {
  std::vector<log::range_copy> copies;
  copies.reserve(damage.ranges.size());
  for (const auto& range : damage.ranges) copies.emplace_back(range, log::history_of(p.log()));
  return copies;
}

// Forgets a diverged batch that has been deleted.
offset find_divergence(partition& p) {
  const auto diverged = p.health().missing().first(missing_cause::diverged);
  if (diverged && diverged->first >= p.log().local_log_start_offset()) return diverged->first;
  p.resolve_missing(missing_cause::diverged);
  return no_offset;
}

// Whether a replay would get further than the last one.
bool can_rebuild_producers(const partition& p) {
  const offset skipped = log::first_unreplayed(p.log());
  return skipped != no_offset && !log::has_lost_start(p.log()) &&
         (log::is_replay_outdated(p.log()) || !p.health().missing().contains(missing_cause::corrupt, skipped));
}

bool is_within(const log::corrupt_range& range, log::offset_range offsets) {
  return offsets.first <= range.offsets.first && range.offsets.end <= offsets.end &&
         range.offsets.first < range.offsets.end;
}

// Why a range without a copy must not be discarded.
result<void> check_discard(const fetched_copy& fetched, const log::segment_damage& damage,
                           const discard_request& request) {
  if (!fetched.undecided.empty()) {
    return fail(errc::unreachable,
                fetched.undecided + " may have these records, but did not confirm or deny it. Try " +
                    "again when it is available. If a broker is lost, first start to decommission it");
  }
  if (!damage.has_transactions || request.allows_partial_transactions) return {};
  return fail(errc::unsupported,
              "the range may contain transactional records or a marker. Consumers could then see a part of a "
              "transaction, or the outcome of its producer's next one. To accept that, stop the partition's "
              "transactional producers and add --allow-partial-transactions. Before you restart them, complete the "
              "transactions that jackdaw txn find-hanging --longer-than 0s lists");
}

error aborts_at_risk(const std::string& source) {
  return fail(errc::unsupported, source +
                                     " has transactional records of this range, but compaction may have removed their "
                                     "outcome. read_committed consumers could then see aborted records. To restore "
                                     "them anyway, add --allow-partial-transactions");
}

error other_range_at_risk(log::offset_range other, log::offset_range requested) {
  return fail(
      errc::invalid_argument,
      fmt::format("offsets {} to {} of the same segment are unreadable, and rewriting it would lose them too. To "
                  "give up both ranges, and keep the intact records between them, use --first {} --last {}",
                  other.first.value(), other.end.value() - 1, std::min(other.first, requested.first).value(),
                  std::max(other.end, requested.end).value() - 1));
}

void report_failed_repair(const shard_context& shard, const partition& p, offset at, const error& why) {
  if (why.code == errc::busy || why.code == errc::out_of_range) return;
  shard.log(log_level::error, fmt::format("Log repair failed (partition={} offset={}): {}",
                                          log::directory_name(p.name()), at.value(), to_string(why)));
}

void report_missing_copy(const shard_context& shard, const partition& p, const fetched_copy& fetched) {
  const offset at = fetched.copy.range().offsets.first;
  if (!fetched.undecided.empty())
    report_failed_repair(shard, p, at, fail(errc::unreachable, "cannot read from " + fetched.undecided));
  if (fetched.copy.is_safe()) return;
  report_failed_repair(
      shard, p, at,
      fail(errc::unsupported, fetched.source +
                                  " has only a partial or differently compacted copy. To "
                                  "accept it, run the discard-corrupt command from jackdaw cluster explain"));
}

std::string advice_for_lost_start(offset end) {
  return fmt::format(
      "Restore access to that source. If it is permanently lost, start to decommission the broker, or for the object "
      "store set jackdaw.remote.backup=none on the topic. Unless the topic is compacted, kafka-delete-records with "
      "offset {} also gives up these records",
      end.value());
}

void report_lost_start(const shard_context& shard, const partition& p, log_level level, const std::string& step) {
  shard.log(level, fmt::format("Log segments are missing (partition={} first_offset={} last_offset={} path={}): {}",
                               log::directory_name(p.name()), p.log().log_start_offset().value(),
                               p.log().local_log_start_offset().value() - 1, p.log().directory(), step));
}

void report_advanced_start(const shard_context& shard, const partition& p, log::offset_range lost) {
  shard.log(
      log_level::warning,
      fmt::format("Log start offset advanced (partition={} from={} to={}): no replica or backup has these records",
                  log::directory_name(p.name()), lost.first.value(), lost.end.value()));
}

// For corruption outside the ranges, which a rewrite repairs without a copy.
void report_local_repairs(const shard_context& shard, partition_table& table, const partition& p,
                          const log::segment_damage& damage) {
  const auto report = [&](offset at, const std::string& what) {
    table.activity().changes.add<metrics::metric::corrupt_ranges_found>();
    shard.log(log_level::warning, fmt::format("Corrupt log repaired (partition={} offset={}): {}",
                                              log::directory_name(p.name()), at.value(), what));
  };
  for (const auto& [at, epoch] : damage.epoch_corrections)
    report(at, fmt::format("corrected the leader epoch of the batch to {}", epoch.value()));
  if (damage.corrupt_txn_index == damage.offsets.first) report(damage.offsets.first, "rebuilt the transaction index");
}

}  // namespace

void log_repairer::close() {
  is_closed_ = true;
  rewriter_.close();
}

// ---- what is known

// Starts the log's task if it has none, and has outdated segments scanned again.
log_repairer::damaged_log& log_repairer::state_of(partition& p) {
  const auto [found, is_new] = logs_.try_emplace(p.key());
  damaged_log& state = found->second;
  const bool is_same_log = state.scanned && state.scanned->is_uncut();
  const offset start = p.log().local_log_start_offset();
  for (auto i = state.segments.begin(); i != state.segments.end();) {
    const auto& damage = i->second.damage;
    const bool is_current = is_same_log && log::is_current(p.log(), damage);
    if (!is_current && damage.offsets.end > start) state.to_scan.emplace(std::max(damage.offsets.first, start), false);
    i = is_current ? std::next(i) : state.segments.erase(i);
  }
  if (!is_same_log) state.scanned.emplace(p, operation::read);
  if (is_new) tasks_.spawn(run(p.key()));
  return state;
}

void log_repairer::report(partition& p, offset at) {
  const auto& missing = p.health().missing();
  if (is_closed_ || p.is_placeholder() || missing.contains(missing_cause::corrupt, at)) return;
  auto& state = state_of(p);
  if (missing.contains(missing_cause::diverged, at) || at < p.log().local_log_start_offset() ||
      std::exchange(state.to_scan[at], true))
    return;
  shard_.log(log_level::error, fmt::format("Corrupt log detected (partition={} offset={} path={}): the data on disk is "
                                           "unreadable or differs from what was written",
                                           log::directory_name(p.name()), at.value(), p.log().directory()));
}

// Records the result of a scan or a rewrite.
void log_repairer::note(partition& p, log::segment_damage damage) {
  const auto offsets = damage.offsets;
  auto& state = state_of(p);
  damaged_segment segment{std::move(damage)};
  for (auto i = state.to_scan.lower_bound(offsets.first); i != state.to_scan.end() && i->first < offsets.end;) {
    const auto explains = [at = i->first](const log::corrupt_range& range) { return range.offsets.contains(at); };
    segment.is_suspect = segment.is_suspect || (i->second && std::ranges::none_of(segment.damage.ranges, explains));
    i = state.to_scan.erase(i);
  }
  std::erase_if(rebuilt_at_,
                [this](const auto& entry) { return shard_.now.steady >= entry.second + rebuild_interval; });
  if (rebuilt_at_.contains({p.key(), offsets.first})) segment.is_suspect = false;
  if (const offset index = segment.damage.corrupt_txn_index; index != no_offset) {
    segment.is_suspect = index == offsets.first;
    if (index >= offsets.end) state.to_scan.emplace(index, true);
  }
  if (!segment.damage.epoch_corrections.empty()) segment.is_suspect = true;
  state.segments.erase(offsets.first);
  if (segment.is_suspect || !segment.damage.ranges.empty()) state.segments.emplace(offsets.first, std::move(segment));
  publish(p, state);
}

void log_repairer::publish(partition& p, const damaged_log& state) {
  const auto before = p.health().missing().all(missing_cause::corrupt);
  p.resolve_missing(missing_cause::corrupt);
  const auto add = [&](log::offset_range offsets) {
    if (offsets.end <= std::max(offsets.first, log::required_start_offset(p.log()))) return;
    const auto known = std::ranges::find_if(
        before, [offsets](const auto& other) { return other.first < offsets.end && offsets.first < other.end; });
    const bool is_new = known == before.end();
    p.report_missing({offsets.first, offsets.end, missing_cause::corrupt, is_new ? copy_state::unknown : known->copy});
    if (!is_new) return;
    table_.activity().changes.add<metrics::metric::corrupt_ranges_found>();
    shard_.report_event(corruption_event(events::event_type::corrupt_records_found, p, offsets));
  };
  if (state.start_searches > attempts_for_unavailable_source)
    add({log::required_start_offset(p.log()), p.log().local_log_start_offset()});
  for (const auto& [base, segment] : state.segments) {
    for (const auto& range : segment.damage.ranges) add(range.offsets);
  }
}

// Between two attempts. A log that was incomplete stays so until every source has responded.
bool log_repairer::is_incomplete(const partition& p, const damaged_log& state) {
  const auto ranges = p.health().missing().all(missing_cause::corrupt);
  const auto is_any = [&](copy_state copy) { return std::ranges::count(ranges, copy, &missing_range::copy) != 0; };
  const bool lacks_start = log::has_lost_start(p.log());
  const bool lacks_txn_index = std::ranges::any_of(state.segments, [](const auto& entry) {
    return entry.second.failed_attempts > 0 && entry.second.damage.corrupt_txn_index == entry.first;
  });
  if (is_any(copy_state::found) || (lacks_start && state.has_found_start) || lacks_txn_index) return true;
  return p.health().is_incomplete() && (is_any(copy_state::unknown) || !state.to_scan.empty() ||
                                        (lacks_start && state.start_searches <= attempts_for_unavailable_source));
}

// ---- repairing

task<> log_repairer::run(partition_key key) {
  co_await next_turn(shard_);
  for (auto retries = repair_backoff;;) {
    auto* p = is_closed_ ? nullptr : table_.find(key);
    if (p == nullptr) break;
    check_returned_files(shard_, *p);
    const auto& state = state_of(*p);
    const offset diverged_at = find_divergence(*p);
    if (state.to_scan.empty()) publish(*p, state);
    roles_.set_incomplete(key, is_incomplete(*p, state));
    const bool has_producers = !p->log().is_truncating() && log::first_unreplayed(p->log()) == no_offset;
    const bool has_records = state.to_scan.empty() && state.segments.empty() && !log::has_lost_start(p->log());
    if (has_records && diverged_at == no_offset && has_producers) break;
    const log_lease lease(*p, operation::read);
    if (rewriter_.may_continue(lease) && log::has_lost_start(p->log())) co_await find_lost_start(&lease);
    if (rewriter_.may_continue(lease)) co_await scan_reported(&lease);
    const auto segments = state.segments;
    for (const auto& entry : segments) {
      if (!rewriter_.may_continue(lease)) break;
      const bool has_progress = co_await repair(&lease, entry.second);
      if (has_progress) retries = repair_backoff;
    }
    if (rewriter_.may_continue(lease)) co_await rebuild_producers(&lease);
    if (diverged_at != no_offset && rewriter_.may_continue(lease)) co_await fetch_again(&lease, diverged_at);
    co_await pause(shard_, retries.next());
  }
  logs_.erase(key);
  if (!is_closed_) roles_.set_incomplete(key, false);
  if (auto* p = is_closed_ ? nullptr : table_.find(key)) rewriter_.resume_move(*p);
}

task<> log_repairer::scan_reported(const log_lease* lease) {
  auto& to_scan = state_of(**lease).to_scan;
  for (auto next = to_scan.begin(); next != to_scan.end();) {
    const offset at = next->first;
    auto damage = co_await rewriter_.scan(lease, at);
    if (!rewriter_.may_continue(*lease)) break;
    if (damage) {
      note(**lease, std::move(*damage));
    } else {
      report_failed_repair(shard_, **lease, at, damage.error());
      const errc code = damage.error().code;
      // Without a scan there is no range to repair, so only another replica can serve these records.
      if (code == errc::out_of_range || code == errc::unsupported) {
        to_scan.erase(at);
      } else if (code != errc::busy) {
        co_await fetch_again(lease, at);
      }
      if (!rewriter_.may_continue(*lease)) break;
    }
    next = to_scan.upper_bound(at);
  }
}

// A copy that is not safe stays empty.
task<std::vector<log::range_copy>> log_repairer::fetch_copies(const log_lease* lease, const damaged_segment* segment) {
  auto copies = empty_copies(**lease, segment->damage);
  std::size_t size_bytes = 0;
  for (std::size_t i = 0; i < copies.size() && size_bytes < repair_bytes_max; ++i) {
    const auto& range = segment->damage.ranges[i];
    auto fetched = co_await fetcher_.fetch(lease, range, false);
    if (!rewriter_.may_continue(*lease)) break;
    bool has_copy = fetched.copy.has_progress();
    // A follower that has diverged within a gap cannot truncate there.
    const bool may_have_diverged =
        range.lacks_aborts && !has_copy && fetched.undecided.empty() && (*lease)->as_following() != nullptr;
    if (!fetched.copy.is_safe() || may_have_diverged) has_copy = co_await fetch_again(lease, offset(0));
    if (!rewriter_.may_continue(*lease)) break;
    if (!has_copy && segment->failed_attempts == attempts_for_unavailable_source)
      report_missing_copy(shard_, **lease, fetched);
    // A replica with an unsafe copy may soon be in sync, and can then replace the whole log.
    const bool is_decided = has_copy || (fetched.undecided.empty() && fetched.copy.is_safe());
    if (is_decided || segment->failed_attempts >= attempts_for_unavailable_source)
      set_copy_state(**lease, range, has_copy ? copy_state::found : copy_state::missing);
    size_bytes += fetched.copy.size_bytes();
    if (fetched.copy.is_safe()) copies[i] = std::move(fetched.copy);
  }
  co_return copies;
}

task<bool> log_repairer::repair(const log_lease* lease, damaged_segment segment) {
  const auto& ranges = segment.damage.ranges;
  if (!ranges.empty() && !segment.is_durable) {
    const auto made = co_await rewriter_.make_durable(lease, &segment.damage);
    segment.is_durable = made.has_value();
  }
  // Gap repairs share a few slots, because all logs of a data directory can lose segments at the same time.
  const bool has_gap = !ranges.empty() && ranges.back().lacks_aborts;
  if (!rewriter_.may_continue(*lease) || (has_gap && shard_.now.steady < state_of(**lease).may_fill_gap_at))
    co_return false;
  const auto slot = has_gap ? shard_.pools().gap_repairs.try_lease(1) : budget_lease();
  if (has_gap && !slot) co_return false;
  auto copies = co_await fetch_copies(lease, &segment);
  if (!rewriter_.may_continue(*lease)) co_return false;
  bool could_not_write = false;
  if (log::should_rewrite(copies, segment.is_suspect)) {
    const bool has_records = std::ranges::any_of(copies, [](const auto& copy) { return copy.size_bytes() != 0; });
    auto rewritten = co_await rewrite(lease, &segment.damage, std::move(copies));
    // The gap then gets a segment of its own.
    if (!rewritten && rewritten.error().code == errc::too_large && has_gap && ranges.back().position != 0 &&
        std::ranges::none_of(ranges, &log::corrupt_range::is_unreadable))
      rewritten = co_await rewrite(lease, &segment.damage, empty_copies(**lease, segment.damage));
    if (rewritten && segment.is_suspect)
      rebuilt_at_[{(*lease)->key(), segment.damage.offsets.first}] = shard_.now.steady;
    if (rewritten) co_await rebuild_producers(lease);
    if (rewritten || rewritten.error().code == errc::busy) co_return rewritten.has_value() && has_records;
    could_not_write = rewritten.error().code != errc::corrupt;
    if (could_not_write && has_records && segment.failed_attempts > 0)
      state_of(**lease).may_fill_gap_at = shard_.now.steady + failed_gap_interval;
    if (rewritten.error().code == errc::unsupported || rewritten.error().code == errc::too_large)
      co_await fetch_again(lease, segment.damage.offsets.first);
  }
  if (rewriter_.may_continue(*lease)) on_failure(**lease, segment, could_not_write);
  co_return false;
}

task<result<void>> log_repairer::rewrite(const log_lease* lease, const log::segment_damage* damage,
                                         std::vector<log::range_copy> copies) {
  events::event_list repaired;
  for (const auto& copy : copies) {
    const auto offsets = copy.range().offsets;
    if (copy.is_complete() && !copy.has_discarded() && offsets.first < offsets.end)
      repaired.push_back(corruption_event(events::event_type::corrupt_records_repaired, **lease, offsets));
  }
  auto remaining = co_await rewriter_.rewrite(lease, damage, std::move(copies));
  if (!rewriter_.may_continue(*lease)) co_return fail(errc::busy, "the log was truncated or closed");
  auto& p = **lease;
  auto& to_scan = state_of(p).to_scan;
  if (!remaining) {
    report_failed_repair(shard_, p, damage->offsets.first, remaining.error());
    if (remaining.error().code == errc::corrupt)
      to_scan.emplace(std::max(damage->offsets.first, p.log().local_log_start_offset()), false);
    co_return remaining.error();
  }
  report_local_repairs(shard_, table_, p, *damage);
  // These reports are about the old file.
  to_scan.erase(to_scan.lower_bound(damage->offsets.first), to_scan.lower_bound(remaining->back().offsets.end));
  // A gap comes first, so that it is never unlisted.
  for (; !remaining->empty(); remaining->pop_back()) note(p, std::move(remaining->back()));
  for (auto& event : repaired) shard_.report_event(std::move(event));
  co_return result<void>{};
}

task<> log_repairer::rebuild_producers(const log_lease* lease) {
  if (!can_rebuild_producers(**lease)) co_return;
  const offset skipped = log::first_unreplayed((*lease)->log());
  if (state_of(**lease).to_scan.contains(skipped) && !log::is_replay_outdated((*lease)->log())) co_return;
  const auto rebuilt = co_await rewriter_.rebuild_producers(lease);
  if (!rewriter_.may_continue(*lease)) co_return;
  if (!rebuilt) report_failed_repair(shard_, **lease, skipped, rebuilt.error());
  if (const offset next = log::first_unreplayed((*lease)->log()); rebuilt && next != no_offset) report(**lease, next);
}

// The log does not start with a later copy while an earlier one may exist, because the transaction index of the
// restored records depends on all earlier ones.
task<> log_repairer::find_lost_start(const log_lease* lease) {
  const auto found = co_await fetcher_.find_earlier_records(lease);
  if (!rewriter_.may_continue(*lease) || !log::has_lost_start((*lease)->log())) co_return;
  auto& p = **lease;
  const offset start = p.log().log_start_offset();
  const offset end = p.log().local_log_start_offset();
  const bool gives_up_records = found.first > std::max(start, found.deleted_before);
  if (gives_up_records && !found.undecided.empty()) {
    // Not reported at once, because a crash can leave the log start offset behind a deletion.
    if (++state_of(p).start_searches != attempts_for_unavailable_source + 1) co_return;
    report_lost_start(shard_, p, log_level::error,
                      "waiting for " + found.undecided + ", which may have the records. " + advice_for_lost_start(end));
    publish(p, state_of(p));
    co_return set_copy_state(p, {{start, end}}, copy_state::missing);
  }
  if (!p.set_log_start(found.first, start_reason::deletion)) co_return;
  if (gives_up_records) report_advanced_start(shard_, p, {start, found.first});
  if (found.first == end) co_return;
  if (!std::exchange(state_of(p).has_found_start, true))
    report_lost_start(shard_, p, log_level::warning, "restoring them from a replica or the backup");
  const auto prepended = co_await rewriter_.prepend_segment(lease, found.first);
  if (!rewriter_.may_continue(*lease)) co_return;
  if (!prepended && prepended.error().code != errc::busy) resign(p);
  if (!prepended) co_return report_failed_repair(shard_, p, found.first, prepended.error());
  set_copy_state(p, {{start, end}}, copy_state::unknown);
  state_of(p).to_scan.emplace(p.log().local_log_start_offset(), false);
}

void log_repairer::resign(partition& p) {
  auto& may_resign_at = state_of(p).may_resign_at;
  const bool is_due = shard_.now.steady >= may_resign_at || has_complete_successor(shard_, p);
  if (is_due && roles_.resign_as_corrupt(p)) may_resign_at = shard_.now.steady + resignation_interval;
}

// Another leader helps if it has a copy that this one cannot store, or if the range is not committed: no follower can
// fetch it then, and the high watermark stays below it.
void log_repairer::on_failure(partition& p, const damaged_segment& tried, bool could_not_write) {
  auto& state = state_of(p);
  const auto& damage = tried.damage;
  const auto segment = state.segments.find(damage.offsets.first);
  if (segment == state.segments.end()) return;
  segment->second.is_durable = tried.is_durable;
  if (++segment->second.failed_attempts == 1) return;
  // The disk may return those bytes later.
  if (segment->second.failed_attempts > attempts_for_unavailable_source &&
      std::ranges::any_of(damage.ranges, &log::corrupt_range::is_unreadable))
    state.to_scan.emplace(std::max(damage.offsets.first, p.log().local_log_start_offset()), false);
  const bool helps = std::ranges::any_of(p.health().missing().all(missing_cause::corrupt), [&](const auto& range) {
    return range.end > p.high_watermark() || (could_not_write && range.copy == copy_state::found);
  });
  const bool blocks_readers = could_not_write && damage.corrupt_txn_index == damage.offsets.first;
  if (helps || blocks_readers) resign(p);
}

// A follower of a compacted log may have to restart after a truncation, so then the whole log is verified.
task<bool> log_repairer::fetch_again(const log_lease* lease, offset from) {
  if ((*lease)->health().missing().has(missing_cause::refetch)) co_return true;
  if (!state_of(**lease).verifications.try_attempt(shard_.now.steady)) co_return false;
  const auto start = log::required_start_offset((*lease)->log());
  const offset verified_from = (*lease)->log().config().cleanup_compact ? start : std::max(from, start);
  const bool is_safe = co_await fetcher_.has_intact_replica(lease, verified_from);
  if (!is_safe || !rewriter_.may_continue(*lease)) co_return false;
  roles_.fetch_again(**lease, std::max(from, log::required_start_offset((*lease)->log())));
  co_return true;
}

// ---- discarding

task<result<void>> log_repairer::discard(partition* p, discard_request request) {
  const auto offsets = request.offsets;
  const auto not_corrupt = fail(
      errc::invalid_argument,
      fmt::format("offsets {} to {} are not a corrupt range on broker {}; jackdaw cluster explain lists the ranges",
                  offsets.first.value(), offsets.end.value() - 1, shard_.node_id().value()));
  const offset at = std::max(offsets.first, p->log().local_log_start_offset());
  if (at > offsets.first && log::has_lost_start(p->log())) {
    co_return fail(
        errc::invalid_argument,
        "these segments are missing, and a replica or the backup may have their records. " + advice_for_lost_start(at));
  }
  if (at >= offsets.end || offsets.end > p->log().log_end_offset()) co_return not_corrupt;
  check_returned_files(shard_, *p);
  const log_lease lease(*p, operation::read);
  const auto damage = co_await rewriter_.scan(&lease, at);
  if (!damage) co_return damage.error();
  note(*p, *damage);
  const auto is_discarded = [&damage](offset one) {
    return std::ranges::any_of(damage->discarded, [one](const auto& earlier) { return earlier.contains(one); });
  };
  const auto is_boundary = [&](offset one, offset log::offset_range::*side, offset value) {
    const auto matches = [&](const log::corrupt_range& r) { return is_within(r, offsets) && r.offsets.*side == value; };
    return is_discarded(one) || std::ranges::any_of(damage->ranges, matches);
  };
  if (!is_boundary(offsets.first, &log::offset_range::first, offsets.first) ||
      !is_boundary(offsets.end - 1, &log::offset_range::end, offsets.end))
    co_return not_corrupt;
  if (std::ranges::none_of(damage->ranges, [offsets](const auto& r) { return is_within(r, offsets); }))
    co_return result<void>{};
  co_return co_await discard_ranges(&lease, &*damage, &request);
}

// For a requested range, a copy that is not safe is still better than none.
task<result<void>> log_repairer::discard_ranges(const log_lease* lease, const log::segment_damage* damage,
                                                const discard_request* request) {
  auto copies = empty_copies(**lease, *damage);
  events::event_list discarded;
  std::string source;
  bool has_accepted_copy = request->has_accepted_copy;
  for (std::size_t i = 0; i < copies.size(); ++i) {
    const auto& range = damage->ranges[i];
    const bool is_requested = is_within(range, request->offsets);
    if (!is_requested && !range.is_unreadable) continue;
    auto one = co_await fetcher_.fetch(lease, range, true);
    if (!rewriter_.may_continue(*lease)) co_return fail(errc::busy, "the log was truncated or closed");
    if (!is_requested && !(one.copy.is_complete() && one.copy.is_safe()))
      co_return other_range_at_risk(range.offsets, request->offsets);
    if (one.copy.may_expose_aborted() && !request->allows_partial_transactions) co_return aborts_at_risk(one.source);
    has_accepted_copy = has_accepted_copy || (is_requested && !one.copy.is_safe());
    if (!one.copy.has_progress() || one.copy.hides_missing_aborts()) {
      if (auto allowed = check_discard(one, *damage, *request); !allowed) co_return allowed;
      one.copy.discard();
    }
    if (is_requested && one.copy.is_complete() && one.copy.has_discarded())
      discarded.push_back(corruption_event(events::event_type::corrupt_records_discarded, **lease, range.offsets));
    if (is_requested) source = one.source;
    copies[i] = std::move(one.copy);
  }
  const auto rewritten = co_await rewrite(lease, damage, std::move(copies));
  if (!rewritten) co_return rewritten;
  // A gap is restored in parts.
  const auto& last = damage->ranges.back();
  const auto rest = (*lease)->first_missing(last.offsets.first);
  const bool has_rest = last.lacks_aborts && is_within(last, request->offsets) && rest &&
                        rest->first > last.offsets.first && rest->end == last.offsets.end;
  for (auto& event : discarded) shard_.report_event(event.with(request->from));
  if (has_rest) {
    discard_request next = *request;
    next.offsets = {rest->first, rest->end};
    next.has_accepted_copy = has_accepted_copy;
    co_return co_await discard(&**lease, std::move(next));
  }
  if (discarded.empty() && !has_accepted_copy)
    co_return fail(errc::invalid_argument, source + " has records of this range; they were repaired, not discarded");
  co_await rebuild_producers(lease);
  co_return result<void>{};
}

}  // namespace jackdaw::broker
