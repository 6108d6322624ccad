#include "follower_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "failback_truncation.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "restart_loader.hpp"
#include "tiered_logs.hpp"

namespace jackdaw::broker {

using protocol::error_code;
using fetch_outcome = replica::fetch_result::outcome;
using step_kind = replica::follower_step::kind;

follower_steps::follower_steps(shard_context& shard, partition_events& events, partition_table& table,
                               file_budget& files, partition_progress& progress, replication_throttle& throttle,
                               follower_needs needs)
    : shard_(shard),
      table_(table),
      files_(files),
      progress_(progress),
      throttle_(throttle),
      needs_(std::move(needs)),
      fetchers_(
          shard, events, [this](const fetched_partition& fetched) { on_fetched(fetched); },
          [this] { follow_moved_fetchers(); }) {}

follower_steps::~follower_steps() = default;

restart_loader& follower_steps::loader() {
  if (!loader_) loader_ = std::make_unique<restart_loader>(shard_, table_);
  return *loader_;
}

replica::follower_log follower_steps::log_of(const hosted_partition& p) const {
  return {p.log->log_start_offset(), p.log->log_end_offset(), p.last_record_epoch()};
}

// ---- roles

void follower_steps::begin(hosted_partition& p, broker_id leader) {
  JD_ASSERT(p.as_following() == nullptr && !p.log->is_truncating(), p.name.topic, p.name.partition.value());
  drop_unused_epoch(p);  // this broker may have led without appending anything
  // Consumers must not read diverged records while the leader has not yet told this replica where to truncate.
  const auto* remote = shard_.image->find_remote_log(p.topic_id, p.name.partition);
  if (remote != nullptr &&
      tier::relation_to(*remote, p.log->epochs(), p.log->log_end_offset()) == tier::log_relation::diverged)
    p.committed_before = p.log->log_start_offset();
  const auto pause_longest = duration_of_ms(shard_.config().replica_fetch_backoff_ms);
  p.role.emplace<following>(following{
      leader, replica::partition_follower(p.epoch, log_of(p), p.committed_before, pause_longest), ++last_role_});
  if (p.damaged_at && (*p.damaged_at < p.log->local_log_start_offset() || *p.damaged_at >= p.log->log_end_offset()))
    p.damaged_at.reset();
  if (p.damaged_at) p.as_following()->core.damaged_from(*p.damaged_at);
  resume_steps(p);
}

void follower_steps::end(hosted_partition& p) {
  auto* f = p.as_following();
  if (f == nullptr) return;
  shard_.timers.cancel(f->pause);
  stop_fetching(p, *f);
  p.role = offline{};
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

bool follower_steps::must_wait(hosted_partition& p, following& f) {
  if (p.log->is_truncating() || p.log->needs_repair()) return true;
  if (p.must_sync_to != offset{0}) return true;
  if (!p.is_held) return false;
  if (std::exchange(f.waits_for_move, true)) return true;
  p.held.push_back([this, key = p.key(), number = f.number] {
    auto* role = role_numbered(key, number);
    if (role == nullptr) return;
    role->waits_for_move = false;
    resume_steps(*table_.find(key));
  });
  return true;
}

void follower_steps::resume_steps(hosted_partition& p) {
  auto* f = p.as_following();
  if (f == nullptr || is_closed_) return;
  if (must_wait(p, *f)) return stop_fetching(p, *f);
  step(p, *f);
}

// An in-sync replica is never throttled, because acknowledgements wait for it. A replica that has caught up bypasses
// the queue while there is quota: it could not join the ISR with a fetch offset that became stale there.
fetch_quotas follower_steps::quotas_of(const hosted_partition& p, const following& f, bool is_new_fetch) {
  if (!is_new_fetch && f.fetch && !f.fetch->quotas.any()) return {};
  const bool has_caught_up = is_new_fetch && f.fetch && f.core.lag() == 0;
  const auto applies = [&](replication_side side) {
    return throttle_.concerns(side, p) && (!has_caught_up || throttle_.wait(side) > duration::zero());
  };
  const fetch_quotas quotas{applies(replication_side::follower), applies(replication_side::balancing)};
  if (!quotas.any()) return {};
  const auto* state = shard_.image->find_partition(p.topic_id, p.name.partition);
  return state == nullptr || state->isr.contains(shard_.node_id()) ? fetch_quotas{} : quotas;
}

void follower_steps::fetch(hosted_partition& p, following& f) {
  const auto host = fetchers_.host_of(f.leader);
  if (host != f.fetch_host) stop_fetching(p, f);
  const auto last = f.fetch.value_or(partition_fetch{}).at;
  const auto last_fetched = f.out.epoch == f.unlisted_epoch ? leader_epoch{} : f.out.epoch;
  const bool is_new = last.fetch_id == 0 || last.from != f.out.at || last.last_fetched != last_fetched;
  const partition_fetch wanted{
      {p.epoch, f.out.at, last_fetched, p.log->log_start_offset(), is_new ? ++last_fetch_id_ : last.fetch_id},
      quotas_of(p, f, is_new)};
  // The replica may join the ISR, or its throttle may be removed, while it is queued.
  if (wanted.quotas.any()) resume_at(p, f, shard_.now.steady + std::chrono::seconds(1));
  if (f.fetch == wanted) return;
  f.fetch = wanted;
  f.fetch_host = host;
  fetchers_.update(host, f.leader, p.key(), wanted);
}

void follower_steps::stop_fetching(const hosted_partition& p, following& f) {
  if (std::exchange(f.fetch, std::nullopt)) fetchers_.update(f.fetch_host, f.leader, p.key(), std::nullopt);
}

void follower_steps::follow_moved_fetchers() {
  table_.for_each([this](hosted_partition& p) {
    const auto* f = p.as_following();
    if (f != nullptr && f->fetch && f->fetch_host != fetchers_.host_of(f->leader)) resume_steps(p);
  });
}

void follower_steps::step(hosted_partition& p, following& f) {
  f.core.log_start_moved(p.log->log_start_offset());
  // While the core waits for a fetch, the fetcher is told of it again: it may have had to leave the partition.
  const auto next = f.core.next(shard_.now.steady);
  if (next.what != step_kind::wait) f.out = next;
  switch (next.what) {
    case step_kind::wait:
      if (f.out.what != step_kind::fetch) return;
      [[fallthrough]];
    case step_kind::fetch: return fetch(p, f);
    case step_kind::cut:
    case step_kind::restart_remote:
    case step_kind::restart: stop_fetching(p, f); return tasks_.spawn(cut(p.key(), f.number, next));
    case step_kind::pause: stop_fetching(p, f); return resume_at(p, f, next.until);
    case step_kind::new_role: return stop_fetching(p, f);
    case step_kind::append: JD_ASSERT(false, p.name.topic, p.name.partition.value());
  }
}

void follower_steps::resume_at(hosted_partition& p, following& f, time_point until) {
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

bool copies_kafka_epochs(const shard_context& shard, const hosted_partition& p) {
  if (!shard.image->is_imported() || !p.is_following()) return false;
  if (!p.is_mirror()) return true;
  // A failback keeps this cluster's own batches.
  const auto* mirror = shard.image->find_mirror(p.topic_id);
  return mirror != nullptr && !mirror->forks.empty() && mirror->state != metadata::mirror_state::recopying;
}

}  // namespace

// follower.fetch.last.tiered.offset.enable also applies if the leader has all its records locally.
bool follower_steps::skips_uploaded(const hosted_partition& p, offset leader_start) const {
  if (!shard_.dynamic.remote.follower_fetch_last_tiered_offset || p.log->log_end_offset() >= leader_start) return false;
  const auto* remote = shard_.image->find_remote_log(p.topic_id, p.name.partition);
  return remote != nullptr && remote->end > leader_start;
}

replica::fetch_result follower_steps::to_result(const hosted_partition& p, const row& answer) const {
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
    const auto here = p.log->end_offset_for(answer.diverging_epoch.epoch);
    if (here.end_offset.value() >= 0) r.diverged_at = std::min(r.diverged_at, here.end_offset);
    return r;
  }
  const auto records = records_of(answer);
  if (records.empty()) return r;
  if (const auto end = end_of(records, p.epoch)) {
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
  if (answer.error_code == error_code::none) p->served_epoch = p->epoch;
  // An answer that comes while the log can't be used is dropped: the leader is asked again when it can.
  if (must_wait(*p, *f)) return stop_fetching(*p, *f);
  f->core.log_start_moved(p->log->log_start_offset());
  auto result = to_result(*p, answer);
  if (result.what == fetch_outcome::failed && answer.error_code == error_code::none) {
    shard_.log(log_level::error,
               fmt::format("Invalid replica fetch response: the records do not continue the log (leader={} "
                           "partition={} log_end_offset={})",
                           f->leader.value(), log::directory_name(p->name), p->log->log_end_offset().value()));
  }
  // Where an imported log's epochs decrease, the leader's history lacks the higher ones. Records from this leader in
  // this epoch have not diverged, so the follower retries without their epoch instead of truncating them forever.
  if (result.what == fetch_outcome::diverged && f->has_appended && copies_kafka_epochs(shard_, *p) &&
      answer.diverging_epoch.end_offset >= p->log->log_end_offset()) {
    f->unlisted_epoch = p->last_record_epoch();
    result.what = fetch_outcome::failed;
  }
  if (result.what == fetch_outcome::records) result.what = check_removals(*p, *f, answer);
  f->core.fetched(result, shard_.now.steady);
  if (f->core.wants_append()) {
    static_cast<void>(f->core.next(shard_.now.steady));
    const auto records = records_of(answer);
    append(*p, *f, {const_cast<std::byte*>(records.data()), records.size()});
  }
  note_progress(*p, *f);
  resume_steps(*p);
}

void follower_steps::append(hosted_partition& p, following& f, mutable_bytes records) {
  for (const auto side : {replication_side::follower, replication_side::balancing}) {
    if (throttle_.concerns(side, p)) throttle_.used(side, static_cast<std::int64_t>(records.size()));
  }
  if (!append_to_log(p, records, log::append_origin::replication)) return f.core.failed(shard_.now.steady);
  f.has_appended = true;
  f.core.done(log_of(p));
}

bool follower_steps::append_to_log(hosted_partition& p, mutable_bytes records, log::append_origin origin) {
  files_.use(p);
  log::append_options how;
  how.epoch = p.epoch;
  how.now = shard_.now.wall;
  how.origin = origin;
  auto appended_to = claim_disk_space(shard_, p, origin == log::append_origin::replication ? records.size() : 0);
  result<bytes_view> decrease = bytes_view{};
  if (copies_kafka_epochs(shard_, p)) decrease = log::prepare_epoch_decrease(shard_.disk(), *p.log, records, p.epoch);
  if (!decrease) {
    appended_to.error = log::append_error::kafka_storage_error;
    appended_to.storage = decrease.error().code;
    appended_to.message = decrease.error().detail;
  }
  if (appended_to.ok()) appended_to = p.log->append(records, how, scratch_);
  if (appended_to.storage == errc::busy) return false;  // old files are being removed
  if (!appended_to.ok()) {
    shard_.log(p.is_unwritable ? log_level::debug : log_level::error,  // once, not with every try
               fmt::format("Failed to append replicated records (leader={} partition={}): {}", leader_of(p).value(),
                           log::directory_name(p.name), appended_to.message));
    progress_.write_failed(p.key(), p.directory, appended_to.storage);
    return false;
  }
  log::apply_epoch_decrease(*p.log, *decrease);
  needs_.flush_appended(p, appended_to.records);
  progress_.follower_appended(p, static_cast<std::int64_t>(records.size()));
  return true;
}

// Applies what the follower knows of the leader's high watermark and log start.
void follower_steps::note_progress(hosted_partition& p, following& f) {
  const auto known = f.core.high_watermark();
  if (known != p.committed_before) {
    const bool rose = known > p.committed_before;
    p.committed_before = known;
    if (rose) p.log->high_watermark_moved(known);
    progress_.follower_committed(p);
  }
  // The leader's log start offset can be its own. This replica may have records that still need to be uploaded.
  if (has_remote_ranges(shard_, p)) {
    if (apply_remote_start(shard_, p)) progress_.note_checkpoints(p);
    return;
  }
  const auto start = f.core.wanted_log_start();
  if (!start || *start <= p.log->log_start_offset() || *start > known) return;
  if (auto moved = p.log->move_log_start(*start); !moved) {
    shard_.log(log_level::error, fmt::format("Failed to advance the log start offset (partition={} offset={}): {}",
                                             log::directory_name(p.name), start->value(), to_string(moved.error())));
    return;
  }
  progress_.note_checkpoints(p);
}

}  // namespace jackdaw::broker
