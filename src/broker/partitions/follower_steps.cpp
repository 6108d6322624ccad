#include "follower_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {

using protocol::error_code;
using answered = replica::fetch_result::outcome;
using kind = replica::follower_step::kind;

follower_steps::follower_steps(shard_context& shard, partition_table& table, file_budget& files,
                               partition_progress& progress, replication_throttle& throttle, follower_needs needs)
    : shard_(shard),
      table_(table),
      files_(files),
      progress_(progress),
      throttle_(throttle),
      needs_(std::move(needs)),
      fetcher_(shard, [this](const partition_key& key, const row& answer) { on_fetched(key, answer); }) {}

replica::follower_log follower_steps::log_of(const hosted_partition& p) const {
  const auto start = p.log->log_start_offset();
  const auto end = p.log->log_end_offset();
  return {start, end, end > start ? p.log->epochs().epoch_at(end - 1).value_or(leader_epoch{}) : leader_epoch{}};
}

// ---- roles

void follower_steps::begin(hosted_partition& p, broker_id leader) {
  JD_ASSERT(p.as_following() == nullptr && !p.log->is_truncating(), p.name.topic, p.name.partition.value());
  // If this broker led before and appended nothing, the log forgets that leader epoch.
  static_cast<void>(p.log->truncate_to(p.log->log_end_offset()));
  const auto pause_longest = duration_of_ms(shard_.config().replica_fetch_backoff_ms);
  p.role.emplace<following>(following{
      leader, replica::partition_follower(p.epoch, log_of(p), p.committed_before, pause_longest), ++last_role_});
  if (p.damaged_at && (*p.damaged_at < p.log->log_start_offset() || *p.damaged_at >= p.log->log_end_offset()))
    p.damaged_at.reset();
  if (p.damaged_at) p.as_following()->core.damaged_from(*p.damaged_at);
  resume_steps(p);
}

void follower_steps::end(hosted_partition& p) {
  auto* f = p.as_following();
  if (f == nullptr) return;
  shard_.timers.cancel(f->pause);
  fetcher_.leave(f->leader, p.key());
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
  fetcher_.close();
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
  if (must_wait(p, *f)) return fetcher_.leave(f->leader, p.key());
  step(p, *f);
}

// How long the replication quota delays a fetch. Never that of a replica in sync: acknowledgements wait for it.
duration follower_steps::throttled_for(const hosted_partition& p) {
  duration wait{};
  for (const auto side : {replication_side::follower, replication_side::balancing}) {
    if (throttle_.concerns(side, p)) wait = std::max(wait, throttle_.wait(side));
  }
  if (wait == duration::zero()) return {};
  const auto* state = shard_.image->find_partition(p.topic_id, p.name.partition);
  if (state == nullptr || state->isr.contains(shard_.node_id())) return {};
  // The limit may be raised meanwhile.
  return std::min<duration>(wait, std::chrono::seconds(1));
}

void follower_steps::step(hosted_partition& p, following& f) {
  f.core.log_start_moved(p.log->log_start_offset());
  // While the core waits for a fetch, the fetcher is told of it again: it may have had to leave the partition.
  const auto next = f.core.next(shard_.now.steady);
  if (next.what != kind::wait) f.out = next;
  switch (next.what) {
    case kind::wait:
      if (f.out.what != kind::fetch) return;
      [[fallthrough]];
    case kind::fetch:
      if (const auto wait = throttled_for(p); wait > duration::zero()) return pause(p, f, shard_.now.steady + wait);
      return fetcher_.fetch(f.leader, p.key(), {p.epoch, f.out.at, f.out.epoch, p.log->log_start_offset()});
    case kind::cut:
    case kind::restart: fetcher_.leave(f.leader, p.key()); return tasks_.spawn(cut(p.key(), f.number, next));
    case kind::pause: return pause(p, f, next.until);
    case kind::new_role: return fetcher_.leave(f.leader, p.key());
    case kind::append: JD_ASSERT(false, p.name.topic, p.name.partition.value());
  }
}

void follower_steps::pause(hosted_partition& p, following& f, time_point until) {
  fetcher_.leave(f.leader, p.key());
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

bytes_view records_of(const replica_fetcher::row& answer) {
  return answer.records ? answer.records->bytes() : bytes_view{};
}

}  // namespace

replica::fetch_result follower_steps::to_result(const hosted_partition& p, const row& answer) const {
  replica::fetch_result r;
  r.high_watermark = answer.high_watermark;
  r.log_start = answer.log_start_offset;
  switch (answer.error_code) {
    case error_code::none: break;
    case error_code::fenced_leader_epoch: r.what = answered::other_epoch; return r;
    case error_code::offset_out_of_range:
      r.what = answered::out_of_range;
      r.log_end = answer.last_stable_offset;  // where partition_reads has it for replicas
      return r;
    default: r.what = answered::failed; return r;  // e.g. the leader hasn't heard yet that it leads
  }
  if (answer.diverging_epoch.end_offset.value() >= 0) {
    r.what = answered::diverged;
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
    r.what = answered::failed;
  }
  return r;
}

void follower_steps::on_fetched(const partition_key& key, const row& answer) {
  auto* p = table_.find(key);
  auto* f = p == nullptr ? nullptr : p->as_following();
  JD_ASSERT(f != nullptr && !p->log->is_truncating(), to_string(key.topic_id), key.partition.value());
  // An answer that comes while the log can't be used is dropped: the leader is asked again when it can.
  if (must_wait(*p, *f)) return fetcher_.leave(f->leader, key);
  f->core.log_start_moved(p->log->log_start_offset());
  const auto result = to_result(*p, answer);
  if (result.what == answered::failed && answer.error_code == error_code::none) {
    shard_.log(log_level::error,
               fmt::format("Invalid replica fetch response: the records do not continue the log (leader={} "
                           "partition={} log_end_offset={})",
                           f->leader.value(), log::directory_name(p->name), p->log->log_end_offset().value()));
  }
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
  files_.use(p);
  log::append_options how;
  how.epoch = p.epoch;
  how.now = shard_.now.wall;
  how.origin = log::append_origin::replication;
  const auto appended_to = p.log->append(records, how, scratch_);
  if (appended_to.storage == errc::busy) return f.core.failed(shard_.now.steady);  // old files are being removed
  if (!appended_to.ok()) {
    shard_.log(p.is_unwritable ? log_level::debug : log_level::error,  // once, not with every try
               fmt::format("Failed to append replicated records (leader={} partition={}): {}", f.leader.value(),
                           log::directory_name(p.name), appended_to.message));
    progress_.write_failed(p.key(), p.directory, appended_to.storage);
    return f.core.failed(shard_.now.steady);
  }
  needs_.flush_appended(p, appended_to.records);
  progress_.follower_appended(p, static_cast<std::int64_t>(records.size()));
  f.core.done(log_of(p));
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
