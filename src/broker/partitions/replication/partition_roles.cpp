#include "partition_roles.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/controller/longest_logs.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/metadata/replica_places.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

// Adding replicas do not raise the minimum ISR. A controller of release 0.3.0 counts them, and so can list eligible
// leader replicas for a larger ISR. Committing records without those replicas would make their election unsafe.
std::size_t uncounted_replicas(const metadata::partition_state& state) {
  return state.elr.empty() ? state.adding_replicas.size() : 0;
}

// An earlier process has written in this epoch, and some of its records may be lost. The controller begins a new epoch
// before it unfences such a broker. This is the leader's own check, because reusing offsets makes replicas diverge.
bool is_outlived(const shard_context& shard, const partition& p, const metadata::partition_state& state) {
  const bool is_first_role = p.epoch() == leader_epoch{};
  return is_first_role && !shard.storage().epochs().clean_shutdown && p.log().epochs().latest() == state.leader_epoch;
}

// Whether the new leader was out of sync, and its log was not compared with all that were last in sync.
bool is_forced_election(const metadata::image& image, const metadata::partition_state& before,
                        const metadata::partition_state& after) {
  std::vector<broker_id> last(before.isr.begin(), before.isr.end());
  last.insert(last.end(), before.elr.begin(), before.elr.end());
  last.insert(last.end(), before.last_known_elr.begin(), before.last_known_elr.end());
  if (std::ranges::count(last, after.leader) != 0) return false;
  return last.empty() || std::ranges::any_of(last, [&](broker_id id) {
           const auto* broker = image.find_broker(id);
           return broker == nullptr || broker->fenced || broker->shutting_down || before.lost_replicas.contains(id) ||
                  after.lost_replicas.contains(id) || !metadata::has_its_directory(before, *broker);
         });
}

}  // namespace

// After a kill, the replica's own state does not show whether it was in sync.
void partition_roles::note_elections(const metadata::delta& change) {
  for (const auto& [topic_id, partition] : change.allocated_partitions) {
    if (shard_.owner_of(topic_id, partition) != shard_.id()) continue;
    const auto* after = change.after->find_partition(topic_id, partition);
    if (after == nullptr || !after->leader_recovering || after->leader != shard_.node_id()) continue;
    const auto* before = change.before->find_partition(topic_id, partition);
    if (before != nullptr && before->leader_epoch != after->leader_epoch &&
        is_forced_election(*change.after, *before, *after))
      forced_.insert({topic_id, partition});
  }
}

bool partition_roles::is_elected(const partition_key& key) const {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  return state != nullptr && state->leader == shard_.node_id();
}

void partition_roles::take_role(partition& p) {
  if (const auto* topic = shard_.image->find_topic(p.topic_id())) follow(p, *topic);
}

void partition_roles::follow(partition& p, const metadata::topic& topic) {
  JD_ASSERT(topic.id() == p.topic_id() && topic.has(p.name().partition), p.name().topic, p.name().partition.value());
  const auto& state = topic.partition(p.name().partition);
  JD_ASSERT(state.leader_epoch >= p.epoch(), state.leader_epoch.value(), p.epoch().value(), p.name().topic);
  if (state.is_unallocated) return lost_.claim(p);
  lost_.follow(p, state);
  p.notes().is_balancing = state.is_balancing && state.adding_replicas.contains(shard_.node_id());
  if (p.role() == replica::role::preparing) p.end_role();
  if (must_prepare(p, replica::role::following, state)) return;
  if (state.leader == shard_.node_id()) return lead_on(p, topic, state);
  const auto* f = p.as_following();
  if (f != nullptr && f->leader == state.leader && p.epoch() == state.leader_epoch) return;
  if (p.as_leading() != nullptr) {
    shard_.log(log_level::debug, "Resigned partition leadership (partition=" + log::directory_name(p.name()) +
                                     " leader_epoch=" + std::to_string(state.leader_epoch.value()) + ")");
  }
  resign(p, error_code::not_leader_or_follower, "another broker leads this partition now");
  p.set_epoch(state.leader_epoch);
  // The controller may still count on a corrupt replica.
  if (p.health().missing().has(missing_range::cause::refetch) && p.health().has_unreported_fault()) return;
  if (state.leader.value() >= 0 && !defers_role(p)) steps_.begin(p, state.leader);
}

bool partition_roles::defers_role(partition& p) {
  if (p.may_start(operation::role_change)) return false;
  if (!p.is_waiting(operation::role_change)) {
    p.wait(operation::role_change, [this](partition* still) {
      if (still != nullptr) take_role(*still);
    });
  }
  return true;
}

bool partition_roles::must_prepare(partition& p, replica::role role, const metadata::partition_state& state) {
  for (auto* extension : extensions_) {
    const auto obstacle = extension->obstacle_to(role, p);
    if (!obstacle) continue;
    resign(p, error_code::not_leader_or_follower, std::string(*obstacle));
    p.set_epoch(state.leader_epoch);
    p.start_preparing({extension, role, *obstacle});
    if (preparing_.insert(p.key()).second) tasks_.spawn(prepare(p.key()));
    return true;
  }
  return false;
}

task<> partition_roles::prepare(partition_key key) {
  const auto find_preparing = [&] {
    auto* p = is_closed_ ? nullptr : table_.find(key);
    return p != nullptr && p->preparer() != nullptr ? p : nullptr;
  };
  co_await next_turn(shard_);
  auto retries = backoff::up_to(std::chrono::seconds(1));
  while (const auto* p = find_preparing()) {
    co_await p->preparer()->prepare(key, p->epoch());
    if (auto* attempted = find_preparing()) take_role(*attempted);
    if (find_preparing() != nullptr) co_await pause(shard_, retries.next());
  }
  preparing_.erase(key);
}

// The state names this broker leader, perhaps as before.
void partition_roles::lead_on(partition& p, const metadata::topic& topic, const metadata::partition_state& state) {
  if (p.health().has_unreported_fault()) return;
  // During the truncation, the log still has its old end, and the role is deferred.
  const bool is_settled = p.may_start(operation::role_change);
  const bool is_incomplete = is_settled && p.health().lacks_discarded(p.log().log_end_offset());
  if (is_settled) p.resolve_missing(missing_range::cause::discarded);
  if ((is_incomplete || is_outlived(shard_, p, state)) && lost_.lost_records(p)) return steps_.end(p);
  auto* l = p.as_leading();
  if (l == nullptr || p.epoch() != state.leader_epoch) {
    steps_.end(p);
    p.set_epoch(state.leader_epoch);
    // Leading would erase the later epochs, and make the followers truncate their records.
    if (l == nullptr && p.has_epoch_above(state.leader_epoch)) return;
    if (!defers_role(p)) lead(p, topic, state);
    replace_damaged(p);
    return give_way(p);
  }
  if (l->core.partition_epoch() == state.partition_epoch.value()) return;
  count_isr_change(l->core, state);
  const bool moved = l->core.isr_decided(state.replicas.all(), state.isr.all(), state.partition_epoch.value(),
                                         shard_.now.steady, uncounted_replicas(state));
  l->is_recovering = state.leader_recovering;
  measure_followers(p, *l);
  if (moved) progress_.moved(p);
  note_sync(p);
  propose_isr(p);
  // Another replica may have come into the ISR.
  replace_damaged(p);
  give_way(p);
}

// The controller takes a dead broker out of the ISR: Kafka's leaders don't count that either.
void partition_roles::count_isr_change(const replica::partition_leader& before,
                                       const metadata::partition_state& after) {
  const auto was = before.isr();
  const bool fell_behind = std::any_of(was.begin(), was.end(), [&](broker_id id) {
    const auto* b = shard_.image->find_broker(id);
    return !after.isr.contains(id) && b != nullptr && !b->fenced && !b->shutting_down;
  });
  const bool came_back = std::any_of(after.isr.begin(), after.isr.end(),
                                     [&](broker_id id) { return std::find(was.begin(), was.end(), id) == was.end(); });
  auto& changes = table_.activity().changes;
  if (fell_behind) changes.add<metrics::metric::isr_shrinks>();
  if (came_back) changes.add<metrics::metric::isr_expands>();
}

void partition_roles::note_sync(partition& p) {
  const auto* l = p.as_leading();
  if (l != nullptr && !l->core.has_all_in_sync()) {
    not_in_sync_.insert(p.key());
  } else {
    not_in_sync_.erase(p.key());
  }
}

void partition_roles::set_slow_followers(std::vector<broker_id> followers) {
  slow_ = std::move(followers);
  brokers_changed();
}

void partition_roles::brokers_changed() {
  const auto before = std::exchange(avoided_, slow_);
  for (const auto& [id, broker] : shard_.image->brokers()) {
    if (broker->is_excluded()) avoided_.push_back(id);
  }
  if (std::ranges::any_of(avoided_, [&before](broker_id id) { return std::ranges::count(before, id) == 0; }))
    return table_.for_each([this](partition& p) { propose_isr(p); });
  // Proposing an ISR changes no role, so the list stays as it is.
  for (const auto& key : not_in_sync_) {
    if (auto* p = table_.find(key)) propose_isr(*p);
  }
}

void partition_roles::lead(partition& p, const metadata::topic& topic, const metadata::partition_state& state) {
  if (must_prepare(p, replica::role::leading, state)) return;
  if (controller::is_elected_uncleanly(state) && p.as_leading() == nullptr) p.report(health_event::elected_uncleanly);
  if (forced_.erase(p.key()) != 0 && state.leader_recovering) p.report(health_event::tail_lost);
  replica::partition_leader::start start;
  start.self = shard_.node_id();
  start.leader_epoch = state.leader_epoch;
  start.partition_epoch = state.partition_epoch.value();
  start.replicas = state.replicas.all();
  start.isr = state.isr.all();
  start.adding = uncounted_replicas(state);
  start.log_end = p.log().log_end_offset();
  start.high_watermark = p.initial_high_watermark(replica::role::leading);
  start.held_end = std::max(start.high_watermark, p.stored_end());
  const auto known = std::min(p.high_watermark(), start.log_end);
  p.set_epoch(state.leader_epoch);
  p.start_leading(replica::partition_leader(start, configs_.of_leaders(topic), shard_.now.steady));
  p.update_log_start();
  p.readers().counted_stable = p.last_stable_offset();
  note_sync(p);
  progress_.cursors().wake(p);  // fetches of an earlier epoch
  if (p.high_watermark() > known) progress_.moved(p);
  p.as_leading()->is_recovering = state.leader_recovering;
  if (state.leader_recovering) propose_isr(p);
  for (auto* extension : extensions_) extension->on_leading(p);
  if (leads_) leads_(p);
}

void partition_roles::resign(partition& p, error_code code, const std::string& why) {
  steps_.end(p);
  auto ended = p.end_role();
  if (auto* l = std::get_if<leading>(&ended)) {
    shard_.timers.cancel(l->isr_timer);
    note_sync(p);
    progress_.reject_flush_waiters(p.key(), code);
    progress_.refuse_waiting(*l, code, why);
  }
  progress_.cursors().wake(p);
}

void partition_roles::reject_waiting_writes() {
  std::vector<partition_key> waiting;  // a response can open or close partitions
  table_.for_each([&waiting](partition& p) {
    if (p.as_leading() != nullptr && !p.as_leading()->for_all.is_empty()) waiting.push_back(p.key());
  });
  for (const auto& key : waiting) {
    auto* p = table_.find(key);
    if (p != nullptr && p->as_leading() != nullptr)
      progress_.refuse_waiting(*p->as_leading(), error_code::not_leader_or_follower, "this broker is fenced");
  }
}

result<void> partition_roles::restart_log(partition& p, offset start) {
  auto restarted = p.restart_at(start);
  if (p.log().log_end_offset() != start) return restarted;
  // The new leader state starts with the high watermark at the log start offset, and no follower's position.
  resign(p, error_code::not_leader_or_follower, "the log start offset has changed");
  progress_.note_checkpoints(p);
  take_role(p);
  return restarted;
}

void partition_roles::settings_changed(partition& p, const metadata::topic& topic) {
  p.maintain([&](log::partition_log& log) { log.set_config(configs_.of_logs(topic)); });
  auto* l = p.as_leading();
  if (l != nullptr && l->core.settings_changed(configs_.of_leaders(topic))) progress_.moved(p);
}

void partition_roles::log_was_recovered(partition& p, offset intact_end, offset end) {
  if (intact_end < end) {
    // Records that waited for the disk were not committed.
    if (const auto* l = p.as_leading(); l != nullptr && l->core.log_end() > intact_end)
      p.report(health_event::tail_lost);
    shard_.log(log_level::error, "Replica lost records (partition=" + log::directory_name(p.name()) +
                                     " first_offset=" + std::to_string(intact_end.value()) + " last_offset=" +
                                     std::to_string(end.value() - 1) + "): the disk did not persist them");
    if (lost_.lost_records(p) && p.as_leading() != nullptr) {
      return resign(p, error_code::not_leader_or_follower,
                    "this replica has lost records that other replicas may have");
    }
  }
  if (const auto* f = p.as_following(); f != nullptr && f->core.log_end() != p.log().log_end_offset()) {
    const auto leader = f->leader;
    steps_.end(p);
    return steps_.begin(p, leader);
  }
  const auto* topic = shard_.image->find_topic(p.topic_id());
  auto* l = p.as_leading();
  if (l == nullptr || topic == nullptr || l->core.log_end() <= p.log().log_end_offset()) return;
  lead(p, *topic, topic->partition(p.name().partition));
}

void partition_roles::mark_unwritable(partition& p) {
  p.report(health_event::write_failed);
  give_way(p);
}

// The records of a sound log can be read until another broker leads.
void partition_roles::give_way(partition& p) {
  if (!p.health().is_unwritable() || p.health().has_unreported_fault()) return;
  if (!p.log().needs_repair()) return lost_.cannot_write(p.key());
  if (lost_.mark_unwritable(p))
    resign(p, error_code::not_leader_or_follower,
           "this replica is not writable; leadership is moving to another replica");
}

void partition_roles::writable_again(partition& p) {
  if (!p.health().is_unwritable()) return;
  p.report(health_event::write_succeeded);
  lost_.can_write_again(p);
}

void partition_roles::fetch_again(partition& p, offset from) {
  p.report_missing({from, offset{INT64_MAX}, missing_range::cause::refetch});
  replace_damaged(p);
}

void partition_roles::check_latest_epoch(partition& p) {
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr || state->is_unallocated || !p.has_epoch_above(state->leader_epoch)) return;
  const auto latest = p.log().epochs().entries().back();
  shard_.log(log_level::error,
             fmt::format(
                 "Log has a leader epoch that the partition has not reached (partition={} log_epoch={} leader_epoch={} "
                 "offset={}). The log is corrupt, or newer than the cluster metadata. It cannot lead until it has "
                 "fetched these records from another replica. Without one, restore a copy of the data directories",
                 log::directory_name(p.name()), latest.epoch.value(), state->leader_epoch.value(),
                 latest.start_offset.value()));
  lost_.lost_while_closed(p);
  if (p.health().has_unreported_fault()) resign(p, error_code::not_leader_or_follower, "this replica is corrupt");
  fetch_again(p,
              std::max(std::min(latest.start_offset, p.log().log_end_offset() - 1), p.log().local_log_start_offset()));
}

void partition_roles::set_incomplete(const partition_key& key, bool is_incomplete) {
  auto* p = table_.find(key);
  if (p != nullptr) p->report(is_incomplete ? health_event::records_missing : health_event::records_resolved);
  lost_.set_incomplete(key, is_incomplete);
}

bool partition_roles::resign_as_corrupt(partition& p) {
  if (p.as_leading() == nullptr || !lost_.mark_unwritable(p)) return false;
  resign(p, error_code::not_leader_or_follower, "this replica is corrupt; leadership is moving to another replica");
  return true;
}

void partition_roles::replace_damaged(partition& p) {
  const auto refetch = p.health().missing().first(missing_range::cause::refetch);
  if (!refetch || p.health().has_unreported_fault()) return;
  if (refetch->first < log::required_start_offset(p.log())) return p.resolve_missing(refetch->why);  // it was deleted
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  const auto* f = p.as_following();
  if (f != nullptr && state != nullptr && !state->isr.contains(shard_.node_id())) {
    const auto leader = f->leader;
    steps_.end(p);
    return steps_.begin(p, leader);
  }
  if (lost_.mark_unwritable(p))
    resign(p, error_code::not_leader_or_follower, "this replica is corrupt; leadership is moving to another replica");
}

// ---- replicas

error_code partition_roles::check_replica(const partition& p, const reader_identity& reader,
                                          const fetch_target& target) const {
  JD_ASSERT(p.as_leading() != nullptr && reader.is_replica(), reader.replica.value());
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr || !state->replicas.contains(reader.replica)) {
    // The replica may know of a newer state than this broker: then it asks again.
    return target.current_leader_epoch.value() >= 0 ? error_code::unknown_leader_epoch
                                                    : error_code::not_leader_or_follower;
  }
  // A request that an earlier process of that broker sent doesn't count.
  const auto* registered = shard_.image->find_broker(reader.replica);
  const bool is_stale = registered != nullptr && reader.epoch.value() >= 0 && reader.epoch < registered->epoch;
  return is_stale ? error_code::not_leader_or_follower : error_code::none;
}

// The replica in the client's rack that is in sync and has the offset that the client asks for; of several the one
// whose log is longest.
broker_id partition_roles::nearest_replica(const partition& p, const std::string& rack, offset from) const {
  broker_id nearest{-1};
  const auto* l = p.as_leading();
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (l == nullptr || state == nullptr || shard_.config().rack == rack) return nearest;
  offset most = from - 1;
  for (const auto id : state->replicas) {
    const auto* b = shard_.image->find_broker(id);
    const auto end = l->core.follower_end(id);
    if (b == nullptr || b->fenced || b->rack != rack || !end || *end <= most || !l->core.is_in_sync(id)) continue;
    if (l->core.follower_start(id) > from || b->is_excluded() || b->is_omitted()) continue;
    nearest = id;
    most = *end;
  }
  return nearest;
}

bool partition_roles::fetched(partition& p, const reader_identity& reader, offset from, offset fetch_offset) {
  auto* l = p.as_leading();
  JD_ASSERT(l != nullptr && from <= p.log().log_end_offset(), from.value(), p.log().log_end_offset().value());
  const bool again = from == fetch_offset && l->core.asks_again(reader.replica, from, shard_.now.steady);
  // Fetch IDs order only one broker epoch, so this can be a delayed fetch of the follower's previous process. Its
  // current session then reports the offset again.
  if (from < l->core.follower_end(reader.replica).value_or(from)) progress_.cursors().wake(p);
  const bool is_first_fetch = !l->core.follower_end(reader.replica);
  if (is_first_fetch) progress_.acks().measure(l->acks, reader.replica, l->core.is_in_sync(reader.replica));
  progress_.acks().acknowledged(l->acks, reader.replica, from, p.log().log_end_offset());
  if (l->core.fetched(reader.replica, from, shard_.now.steady, reader.epoch)) progress_.moved(p);
  if (proposer_ && from < fetch_offset)
    l->core.has_fetched_to(reader.replica, fetch_offset, shard_.now.steady, avoided_);
  propose_isr(p);
  return again;
}

// ---- the ISR that a leader wants

void partition_roles::isr_refused(partition& p, leader_epoch epoch, std::uint64_t number) {
  auto* l = p.as_leading();
  if (l == nullptr || p.epoch() != epoch) return;
  if (l->core.isr_refused(number, shard_.now.steady)) progress_.moved(p);
  wait_for_lag(p);
}

void partition_roles::note_eligible(partition& p, leading& l) const {
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr) return;
  for (const auto id : state->replicas) {
    const auto* b = shard_.image->find_broker(id);
    const auto said = l.core.follower_epoch(id);
    const bool serves = b != nullptr && !b->fenced && !b->shutting_down && !state->lost_replicas.contains(id);
    l.core.eligible(id, serves && (said == broker_epoch{} || said == b->epoch));
  }
}

// A follower is measured once it follows in this leader epoch, so that opening or truncating its log does not count.
// Outside the ISR it may be catching up or throttled, so only a suspected broker is measured there.
void partition_roles::measure_followers(partition& p, leading& l) {
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr) return;
  std::erase_if(l.acks, [state](const ack_timer& timed) { return !state->replicas.contains(timed.replica()); });
  for (const auto id : state->replicas) {
    const auto* b = shard_.image->find_broker(id);
    if (id == shard_.node_id()) continue;
    const bool is_suspect = b != nullptr && !b->fenced && (b->unreachable || std::ranges::count(avoided_, id) != 0);
    const bool is_expected = !state->lost_replicas.contains(id) && !state->adding_replicas.contains(id);
    const bool counts = l.core.is_in_sync(id) || (is_suspect && is_expected);
    progress_.acks().measure(l.acks, id, counts && l.core.follower_end(id));
  }
}

void partition_roles::propose_isr(partition& p) {
  auto* l = p.as_leading();
  if (!proposer_ || l == nullptr) return;
  if (!l->core.has_all_in_sync()) {
    note_eligible(p, *l);
    measure_followers(p, *l);
  }
  if (const auto* state = avoided_.empty() ? nullptr : shard_.image->find_partition(p.topic_id(), p.name().partition))
    l->core.reassigning(state->adding_replicas.all(), state->removing_replicas.all());
  if (const auto wanted = l->core.propose_isr(shard_.now.steady, l->is_recovering, avoided_))
    proposer_(p.key(), p.epoch(), *wanted);
  wait_for_lag(p);
}

// A timer, since a follower that stays away sends no request that would make this broker look.
void partition_roles::wait_for_lag(partition& p) {
  auto* l = p.as_leading();
  if (!proposer_ || l == nullptr) return;
  const auto due = l->core.wake_at();
  if (!due || (l->isr_timer != timer_queue::handle{} && l->isr_timer.when <= *due + std::chrono::milliseconds(1)))
    return;
  shard_.timers.cancel(l->isr_timer);
  l->isr_timer =
      shard_.timers.schedule(std::max(*due, shard_.now.steady + std::chrono::milliseconds(1)), [this, key = p.key()] {
        auto* still = table_.find(key);
        if (still == nullptr || still->as_leading() == nullptr) return;
        still->as_leading()->isr_timer = {};
        if (still->as_leading()->core.time_passed(shard_.now.steady)) progress_.moved(*still);
        propose_isr(*still);
      });
}

// ---- partitions that have no log yet

// Broker epochs are omitted: whichever process runs a replica, it lacks no record.
void partition_roles::propose_allocation(const partition_key& key, const metadata::partition_state& state) {
  replica::isr_proposal unchanged;
  unchanged.isr.assign(state.isr.begin(), state.isr.end());
  unchanged.epochs.resize(state.isr.size());
  unchanged.partition_epoch = state.partition_epoch.value();
  if (proposer_) proposer_(key, state.leader_epoch, unchanged);
}

void partition_roles::assign_placeholder(partition& p, const metadata::topic& topic) {
  const auto& state = topic.partition(p.name().partition);
  p.set_epoch(state.leader_epoch);
  if (state.leader == broker_id{}) return;
  if (state.leader != shard_.node_id()) return p.start_following(state.leader, 0);
  replica::partition_leader::start start;
  start.self = state.leader;
  start.leader_epoch = state.leader_epoch;
  start.replicas = start.isr = {&state.leader, 1};  // no follower has anything to confirm
  start.log_end = start.high_watermark = offset{0};
  p.start_leading(replica::partition_leader(start, configs_.of_leaders(topic), shard_.now.steady));
}

}  // namespace jackdaw::broker
