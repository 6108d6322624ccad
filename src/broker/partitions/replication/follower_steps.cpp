#include "follower_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "context/waits.hpp"
#include "copy_fetcher.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/arrival_time.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "partitions/storage/tail_loading.hpp"
#include "unverified_batch.hpp"

namespace jackdaw::broker {

using protocol::error_code;
using fetch_outcome = replica::fetch_result::outcome;
using step_kind = replica::follower_step::kind;

follower_steps::follower_steps(shard_context& shard, partition_events& events, partition_table& table,
                               partition_progress& progress, replication_throttle& throttle,
                               const read_sources& sources)
    : shard_(shard),
      table_(table),
      progress_(progress),
      throttle_(throttle),
      sources_(sources),
      fetchers_(
          shard, events, [this](const fetched_partition& fetched) { on_fetched(fetched); },
          [this] { follow_moved_fetchers(); }) {}

replica::follower_log follower_steps::log_of(const partition& p) {
  return {p.log().log_start_offset(), p.log().log_end_offset(), p.last_record_epoch()};
}

// ---- roles

void follower_steps::begin(partition& p, broker_id leader) {
  p.start_following(leader, ++last_role_);
  if (const auto refetch = p.health().missing().first(missing_range::cause::refetch)) {
    const bool is_in_log =
        refetch->first >= log::required_start_offset(p.log()) && refetch->first < p.log().log_end_offset();
    is_in_log ? p.as_following()->core.damaged_from(refetch->first) : p.resolve_missing(refetch->why);
  }
  resume_steps(p);
}

void follower_steps::end(partition& p) {
  auto* f = p.as_following();
  if (f == nullptr) return;
  shard_.timers.cancel(f->pause);
  stop_fetching(p, *f);
  p.end_role();
}

// Null if that role is over.
following* follower_steps::role_numbered(const partition_key& key, std::uint64_t number) const {
  auto* p = table_.find(key);
  auto* role = p == nullptr ? nullptr : p->as_following();
  return role != nullptr && role->number == number ? role : nullptr;
}

void follower_steps::close() {
  is_closed_ = true;
  fetchers_.close();
}

// ---- what to do next

bool follower_steps::must_wait(partition& p) {
  if (p.may_start(operation::replicate)) return false;
  resume_later(p);
  return true;
}

// The records are fetched again afterwards.
bool follower_steps::must_load_tail(partition& p) {
  auto tail = find_evicted_tail(shard_, p);
  if (!tail) return false;
  tasks_.spawn(then_call(load_tail(shard_, std::move(*tail)), [lease = log_lease(p, operation::batch_check)] {}));
  resume_later(p);
  return true;
}

void follower_steps::resume_later(partition& p) {
  if (p.is_waiting(operation::replicate)) return;
  p.wait(operation::replicate, [this](partition* still) {
    if (still != nullptr) resume_steps(*still);
  });
}

// Behind the high watermark, the acknowledgement can go with the next fetch.
void follower_steps::stored(partition& p) {
  const auto* f = p.as_following();
  if (f != nullptr && f->fetch && f->fetch->at.stored_end < p.stored_end() && f->core.lag() == 0) resume_steps(p);
}

void follower_steps::resume_steps(partition& p) {
  auto* f = p.as_following();
  if (f == nullptr || is_closed_) return;
  if (must_wait(p)) return stop_fetching(p, *f);
  step(p, *f);
}

// An in-sync replica is never throttled, because acknowledgements wait for it. A replica that has caught up bypasses
// the queue while there is quota: it could not join the ISR with a fetch offset that became stale there.
fetch_quotas follower_steps::quotas_of(const partition& p, const following& f, bool is_new_fetch) {
  if (!is_new_fetch && f.fetch && !f.fetch->quotas.any()) return {};
  const bool has_caught_up = is_new_fetch && f.fetch && f.core.lag() == 0;
  const auto applies = [&](replication_side side) {
    return throttle_.concerns(side, p) && (!has_caught_up || throttle_.wait(side) > duration::zero());
  };
  const fetch_quotas quotas{applies(replication_side::follower), applies(replication_side::balancing)};
  return quotas.any() && !is_in_sync(p) ? quotas : fetch_quotas{};
}

bool follower_steps::is_in_sync(const partition& p) const {
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  return state == nullptr || state->isr.contains(shard_.node_id());
}

// A replica that has caught up counts as in sync, because it could not join the ISR while it waits.
bool follower_steps::is_catching_up(const partition& p, const following& f) const {
  return f.core.lag() != 0 && !is_in_sync(p);
}

void follower_steps::charge_disk(partition& p, following& f, std::size_t bytes) {
  constexpr duration worth_waiting = std::chrono::milliseconds(2);
  const auto kind = is_catching_up(p, f) ? writeback::writer::copy : writeback::writer::follower;
  const auto delay = shard_.pools().devices[p.directory()]->charge(kind, bytes);
  if (delay >= worth_waiting) f.disk_throttled_until = shard_.now.steady + delay;
}

bool follower_steps::must_wait_for_disk(partition& p, following& f) {
  auto& until = f.disk_throttled_until;
  if (!until) return false;
  const auto now = shard_.now.steady;
  if (*until > now) return true;
  until.reset();
  if (!is_catching_up(p, f) || !shard_.pools().devices[p.directory()]->must_copies_wait()) return false;
  // With jitter, or all partitions would fetch together.
  until = now + std::chrono::milliseconds(1 + shard_.random.below(500));
  return true;
}

void follower_steps::fetch(partition& p, following& f) {
  if (must_wait_for_disk(p, f)) {
    stop_fetching(p, f);
    return resume_at(p, f, *f.disk_throttled_until);
  }
  // A fetch that moved to another connection would discard the records that are in flight.
  const bool stays = f.fetch && f.fetch->at.fetch_id != 0 && fetchers_.may_host(f.fetch_host, f.leader);
  const auto host = stays ? f.fetch_host : fetchers_.host_of(f.leader);
  if (host != f.fetch_host) stop_fetching(p, f);
  const auto last = f.fetch.value_or(partition_fetch{}).at;
  const auto last_fetched = f.out.epoch == f.unlisted_epoch ? leader_epoch{} : f.out.epoch;
  const bool is_new = last.fetch_id == 0 || last.from != f.out.at || last.last_fetched != last_fetched;
  const auto continued = std::exchange(f.continued_fetch, 0);
  const auto id = !is_new ? last.fetch_id : continued != 0 && f.out.at >= last.from ? continued : ++last_fetch_id_;
  const auto stored_end = p.stored_end() < f.out.at ? p.stored_end() : offset{INT64_MAX};
  const partition_fetch wanted{{p.epoch(), f.out.at, last_fetched, p.log().log_start_offset(), id, stored_end},
                               quotas_of(p, f, is_new)};
  // The replica may join the ISR, or its throttle may be removed, while it is queued.
  if (wanted.quotas.any()) resume_at(p, f, shard_.now.steady + std::chrono::seconds(1));
  if (f.fetch == wanted) return;
  f.fetch = wanted;
  f.fetch_host = host;
  fetchers_.update(host, f.leader, p.key(), wanted);
}

void follower_steps::stop_fetching(const partition& p, following& f) {
  f.continued_fetch = 0;
  if (std::exchange(f.fetch, std::nullopt)) fetchers_.update(f.fetch_host, f.leader, p.key(), std::nullopt);
}

void follower_steps::follow_moved_fetchers() {
  table_.for_each([this](partition& p) {
    const auto* f = p.as_following();
    if (f != nullptr && f->fetch && !fetchers_.may_host(f->fetch_host, f->leader)) resume_steps(p);
  });
}

void follower_steps::step(partition& p, following& f) {
  f.core.log_start_moved(p.log().log_start_offset());
  // While the core waits for a fetch, the fetcher is told of it again: it may have had to leave the partition.
  const auto next = f.core.next(shard_.now.steady);
  if (next.what != step_kind::wait) f.out = next;
  const auto* unverified = unverified_batch::of(p);
  if (unverified != nullptr && next.what == step_kind::fetch && next.at == unverified->end)
    f.out.at = unverified->gap_start;
  switch (next.what) {
    case step_kind::wait:
      if (f.out.what != step_kind::fetch) return;
      [[fallthrough]];
    case step_kind::fetch: return fetch(p, f);
    case step_kind::cut:
    case step_kind::restart_remote:
    case step_kind::restart: stop_fetching(p, f); return tasks_.spawn(truncate(p.key(), f.number, next));
    case step_kind::pause: stop_fetching(p, f); return resume_at(p, f, next.until);
    case step_kind::new_role: return stop_fetching(p, f);
    case step_kind::append: JD_ASSERT(false, p.name().topic, p.name().partition.value());
  }
}

void follower_steps::resume_at(partition& p, following& f, time_point until) {
  shard_.timers.cancel(f.pause);
  f.pause = shard_.timers.schedule(until, [this, key = p.key()] {
    auto* still = table_.find(key);
    auto* role = still == nullptr ? nullptr : still->as_following();
    if (role == nullptr) return;
    role->pause = {};
    resume_steps(*still);
  });
}

// ---- answers

namespace {
// The offset behind the records, by the headers of their batches; nothing if the leader can't have such records.
std::optional<offset> end_of(bytes_view records, leader_epoch epoch) {
  protocol::batch_iterator batches(records);
  offset end = no_offset;
  while (true) {
    const auto batch = batches.next();
    if (!batch) return std::nullopt;
    if (!*batch) break;
    if ((*batch)->leader_epoch() > epoch) return std::nullopt;
    end = (*batch)->next_offset();
  }
  if (batches.remaining() != 0 || end.value() < 0) return std::nullopt;
  return end;
}

bytes_view records_of(const protocol::fetch_response::partition_data& answer) {
  return answer.records ? answer.records->bytes() : bytes_view{};
}

// A leader that is ahead may read from inside the next batch. Anything else could skip records, or be about an offset
// that this log has passed.
bool is_read_from(const fetched_partition& fetched, offset from) {
  if (fetched.position.read_from == from || !fetched.ends_fetch) return true;
  const auto records = records_of(*fetched.data);
  return records.size() >= protocol::batch_header_bytes && protocol::batch_view(records).base_offset() == from;
}

bool copies_kafka_epochs(const shard_context& shard, const partition& p) {
  if (!shard.image->is_imported() || !p.is_following()) return false;
  if (!p.is_mirror()) return true;
  // A failback keeps this cluster's own batches.
  const auto* mirror = shard.image->find_mirror(p.topic_id());
  return mirror != nullptr && !mirror->forks.empty() && mirror->state != metadata::mirror_state::recopying;
}

// Turns the result of a fetch from the start of the gap into a truncation or a retry. A leader that has compacted less
// also has records there, so a replica that can be elected truncates only a batch that is provably misplaced.
void verify_last_batch(const shard_context& shard, partition& p, bytes_view records, replica::fetch_result& result) {
  const bool lacks_offset = result.what == fetch_outcome::out_of_range || result.what == fetch_outcome::tiered;
  if (result.what != fetch_outcome::records && !lacks_offset) return;
  result.what = fetch_outcome::failed;
  if (records.empty() && !lacks_offset) return;
  const auto own = *unverified_batch::of(p);
  const auto* state = shard.image->find_partition(p.topic_id(), p.name().partition);
  const bool is_electable =
      state == nullptr || state->isr.contains(shard.node_id()) || state->elr.contains(shard.node_id());
  bool truncates = !is_electable || own.is_suspect;  // a suspect replica has reported a loss
  if (!lacks_offset) {
    const protocol::batch_view first(records);
    truncates = first.base_offset() != own.base && (truncates || first.crc() == own.crc);
  }
  if (truncates) {
    result.what = fetch_outcome::diverged;
    result.diverged_at = own.gap_start;
  } else {
    unverified_batch::set(p, std::nullopt);
  }
}

bool last_batch_follows_gap(bytes_view records, offset from) {
  bool follows_gap = false;
  protocol::batch_iterator batches(records);
  for (auto found = batches.next(); found && *found; found = batches.next())
    follows_gap = (*found)->base_offset() > std::exchange(from, (*found)->next_offset());
  return follows_gap;
}

// A complete copy of a compacted log can end with a gap and a batch. After a crash, only the next segment's base offset
// shows that the gap is no corruption.
void roll_after_gap(const shard_context& shard, partition& p, bytes_view records, offset from) {
  if (p.log().config().is_mirror || !last_batch_follows_gap(records, from)) return;
  p.maintain([&](log::partition_log& log) { static_cast<void>(log.roll(shard.now.wall)); });
}

// The leader's log can be shorter, if the discarded records were not all committed.
void note_copied_again(partition& p, const replica::fetch_result& result) {
  if (result.what != fetch_outcome::records || !p.health().missing().has(missing_range::cause::discarded)) return;
  const offset end = p.log().log_end_offset();
  if (p.health().lacks_discarded(end) && (result.records_end != no_offset || end < result.high_watermark)) return;
  p.resolve_missing(missing_range::cause::discarded);
}

void report_invalid_records(const shard_context& shard, const partition& p) {
  shard.log(log_level::error,
            fmt::format(
                "Invalid replica fetch response: the records do not continue the log (leader={} partition={} "
                "log_end_offset={}). If this repeats, the leader's copy is corrupt: elect another in-sync replica",
                p.leader_or(shard.node_id()).value(), log::directory_name(p.name()), p.log().log_end_offset().value()));
}

void report_failed_append(const shard_context& shard, const partition& p, const error& why) {
  if (why.code == errc::busy) return;  // old files are being removed
  const auto leader = p.leader_or(shard.node_id());
  shard.log(p.health().is_unwritable() ? log_level::debug : log_level::error,  // once, not with every try
            fmt::format("Failed to append replicated records (leader={} partition={}): {}", leader.value(),
                        log::directory_name(p.name()), why.detail));
}

}  // namespace

// follower.fetch.last.tiered.offset.enable also applies if the leader has all its records locally.
bool follower_steps::skips_uploaded(const partition& p, offset leader_start) const {
  if (!shard_.dynamic.remote.follower_fetch_last_tiered_offset || p.log().log_end_offset() >= leader_start)
    return false;
  const auto* remote = shard_.image->find_remote_log(p.topic_id(), p.name().partition);
  return remote != nullptr && remote->end > leader_start;
}

replica::fetch_result follower_steps::to_result(const partition& p, const row& answer) const {
  replica::fetch_result r;
  r.high_watermark = answer.high_watermark;
  r.log_start = answer.log_start_offset;
  switch (answer.error_code) {
    case error_code::none: break;
    case error_code::fenced_leader_epoch: r.what = fetch_outcome::other_epoch; return r;
    case error_code::offset_out_of_range:
      r.what = skips_uploaded(p, r.log_start) ? fetch_outcome::tiered : fetch_outcome::out_of_range;
      r.local_start = r.log_start;            // a lower bound
      r.log_end = answer.last_stable_offset;  // where partition_reads has it for replicas
      return r;
    case error_code::offset_moved_to_tiered_storage:
      r.what = fetch_outcome::tiered;
      r.local_start = answer.last_stable_offset;
      return r;
    default: r.what = fetch_outcome::failed; return r;  // e.g. the leader hasn't heard yet that it leads
  }
  if (answer.diverging_epoch.end_offset.value() >= 0) {
    r.what = fetch_outcome::diverged;
    r.diverged_at = answer.diverging_epoch.end_offset;
    const auto here = p.log().end_offset_for(answer.diverging_epoch.epoch);
    if (here.end_offset.value() >= 0) r.diverged_at = std::min(r.diverged_at, here.end_offset);
    return r;
  }
  const auto records = records_of(answer);
  if (records.empty()) return r;
  if (const auto end = end_of(records, p.epoch())) {
    r.records_end = *end;
  } else {
    r.what = fetch_outcome::failed;
  }
  return r;
}

void follower_steps::on_fetched(const fetched_partition& fetched) {
  auto* p = table_.find(fetched.key);
  auto* f = p == nullptr ? nullptr : p->as_following();
  if (f == nullptr || !f->fetch || f->fetch->at.fetch_id != fetched.fetch_id) return;
  if (fetched.ends_fetch) f->fetch->at.fetch_id = 0;
  const auto& answer = *fetched.data;
  if (answer.error_code == error_code::none) p->notes().fetched_in = p->epoch();
  // An answer that comes while the log can't be used is dropped: the leader is asked again when it can.
  if (must_wait(*p)) return stop_fetching(*p, *f);
  if (!is_read_from(fetched, f->out.at)) {
    stop_fetching(*p, *f);
    return resume_steps(*p);
  }
  if (!records_of(answer).empty() && must_load_tail(*p)) return stop_fetching(*p, *f);
  f->core.log_start_moved(p->log().log_start_offset());
  auto result = to_result(*p, answer);
  if (result.what == fetch_outcome::failed && answer.error_code == error_code::none) report_invalid_records(shard_, *p);
  // Where an imported log's epochs decrease, the leader's history lacks the higher ones. Records from this leader in
  // this epoch have not diverged, so the follower retries without their epoch instead of truncating them forever.
  if (result.what == fetch_outcome::diverged && f->has_appended && copies_kafka_epochs(shard_, *p) &&
      answer.diverging_epoch.end_offset >= p->log().log_end_offset()) {
    f->unlisted_epoch = p->last_record_epoch();
    result.what = fetch_outcome::failed;
  }
  if (const auto* unverified = unverified_batch::of(*p); unverified != nullptr && f->out.at == unverified->gap_start)
    verify_last_batch(shard_, *p, records_of(answer), result);
  if (result.what == fetch_outcome::records) result.what = removals_.check(*p, answer);
  f->core.fetched(result, shard_.now.steady);
  if (f->core.wants_append()) {
    static_cast<void>(f->core.next(shard_.now.steady));
    const auto records = records_of(answer);
    const offset from = p->log().log_end_offset();
    append(*p, *f, {const_cast<std::byte*>(records.data()), records.size()},
           protocol::find_arrival_time(answer.unknown_tags));
    if (from < answer.high_watermark && p->log().log_end_offset() == answer.high_watermark)
      roll_after_gap(shard_, *p, records, from);
    if (fetched.position.continues && p->log().log_end_offset() == result.records_end)
      f->continued_fetch = fetched.fetch_id;
  }
  note_progress(*p, *f);
  note_copied_again(*p, result);
  resume_steps(*p);
}

void follower_steps::append(partition& p, following& f, mutable_bytes records, std::optional<timestamp_ms> arrival) {
  for (const auto side : {replication_side::follower, replication_side::balancing}) {
    if (throttle_.concerns(side, p)) throttle_.used(side, static_cast<std::int64_t>(records.size()));
  }
  result<bytes_view> decrease = bytes_view{};
  if (copies_kafka_epochs(shard_, p))
    decrease = log::prepare_epoch_decrease(shard_.disk(), p.log(), records, p.epoch());
  if (!decrease) {
    report_failed_append(shard_, p, decrease.error());
    progress_.write_failed(p.key(), p.directory(), decrease.error().code);
  }
  if (!decrease || !append_replicated(shard_, p, records, log::append_origin::replication, arrival))
    return f.core.failed(shard_.now.steady);
  if (!decrease->empty()) p.maintain([&](log::partition_log& log) { log::apply_epoch_decrease(log, *decrease); });
  f.has_appended = true;
  f.core.done(log_of(p));
  charge_disk(p, f, records.size());
}

bool append_replicated(const shard_context& shard, partition& p, mutable_bytes records, log::append_origin origin,
                       std::optional<timestamp_ms> source_arrival) {
  auto outcome = p.append(records, p.options_for(origin, source_arrival));
  if (!outcome.ok()) report_failed_append(shard, p, {outcome.storage, std::move(outcome.message)});
  return outcome.ok();
}

// Applies what the follower knows of the leader's high watermark and log start.
void follower_steps::note_progress(partition& p, following& f) {
  if (p.advance_high_watermark()) progress_.follower_committed(p);
  if (p.update_log_start()) return;
  const auto start = f.core.wanted_log_start();
  if (!start || *start <= p.log().log_start_offset() || *start > p.high_watermark()) return;
  if (auto moved = p.set_log_start(*start, start_reason::deletion); !moved) {
    shard_.log(log_level::error, fmt::format("Failed to advance the log start offset (partition={} offset={}): {}",
                                             log::directory_name(p.name()), start->value(), to_string(moved.error())));
  }
}

// ---- truncation

namespace {

constexpr int attempts_before_warning = 7;

bool must_refetch(const partition& p) { return p.health().missing().has(missing_range::cause::refetch); }

log_truncation truncation_for(const partition& p, const replica::follower_step& step) {
  const bool restarts = step.what != step_kind::cut;
  const auto* reason = must_refetch(p) ? "corrupt batch"
                       : restarts      ? "restarting at the leader's log start offset"
                                       : "diverged from the leader";
  // Below the local start, the log becomes empty without waiting for the store, and the next fetch leads to a restart.
  const bool keeps_nothing = !restarts && step.at < p.log().local_log_start_offset();
  return {keeps_nothing ? p.log().log_start_offset() : step.at, restarts, reason};
}

}  // namespace

// This log may have the last copy of records that the leader has lost. Reading them makes the leader repair them.
task<> follower_steps::wait_for_intact_leader(partition_key key, std::uint64_t role, offset from) {
  copy_fetcher fetcher(shard_, sources_);
  backoff retries(std::chrono::milliseconds(100), std::chrono::minutes(1));
  for (int attempt = 1; role_numbered(key, role) != nullptr && !is_closed_; ++attempt) {
    const auto leader = role_numbered(key, role)->leader;
    const log_lease lease(*table_.find(key), operation::read);
    const bool is_intact = co_await fetcher.is_intact(&lease, leader, from, true);
    if (is_intact || !lease) co_return;
    if (attempt == attempts_before_warning) {
      shard_.log(
          log_level::error,
          fmt::format(
              "Replica cannot copy the log again (partition={} leader={}): it may have the last copy of "
              "records that the leader cannot read. See the leader's server log. If jackdaw cluster explain prints a "
              "discard-corrupt command, that command repairs them from this replica",
              log::directory_name(lease->name()), leader.value()));
    }
    co_await pause(shard_, retries.next());
  }
}

task<> follower_steps::truncate(partition_key key, std::uint64_t role, replica::follower_step step) {
  // Before a refetch, the repair has already found an intact replica.
  if (const auto& p = *table_.find(key); step.what == step_kind::restart && !must_refetch(p) &&
                                         p.log().size_bytes() != 0 && step.at < p.log().log_end_offset()) {
    co_await wait_for_intact_leader(key, role, step.at);
    if (role_numbered(key, role) == nullptr) co_return;
  }
  const auto generation = shard_.image->remote_generation_of(key.topic_id);
  const bool is_remote = step.what == step_kind::restart_remote;
  std::optional<log_truncation> wanted;
  if (is_remote && sources_.remote != nullptr)
    wanted = co_await sources_.remote->find_restart(key, table_.find(key)->epoch(), step.at);
  if (role_numbered(key, role) == nullptr) co_return;
  auto lease = co_await table_.find(key)->reserve(operation::truncation);
  auto* f = role_numbered(key, role);
  if (!lease || f == nullptr || is_closed_) co_return;
  auto& p = *lease;
  if (shard_.image->remote_generation_of(key.topic_id) != generation) wanted.reset();
  // A restart at the leader's log start offset needs no state.
  if (is_remote && !wanted && step.at > f->core.leader_log_start()) {
    lease.give_back();
    f->core.failed(shard_.now.steady);
    co_return resume_steps(p);
  }
  if (!wanted) wanted = truncation_for(p, step);
  if (const offset end = p.log().log_end_offset(); must_refetch(p) && !p.health().lacks_discarded(end))
    p.report_missing({std::min(wanted->to, end), end, missing_range::cause::discarded});
  f->core.log_start_moved(p.log().log_start_offset());
  const auto outcome = co_await partition::truncate(std::move(lease), std::move(*wanted));
  if (auto* still = role_numbered(key, role)) on_truncated(*table_.find(key), *still, outcome);
}

void follower_steps::on_truncated(partition& p, following& f, const result<void>& outcome) {
  if (outcome) {
    f.core.done(log_of(p));
  } else if (f.core.log_end() == p.log().log_end_offset()) {
    f.core.failed(shard_.now.steady);
  } else {
    const auto leader = f.leader;  // the log was truncated elsewhere, so the role's state is wrong
    end(p);
    return begin(p, leader);
  }
  note_progress(p, f);
  resume_steps(p);
}

}  // namespace jackdaw::broker
