#include "lost_replicas.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "jackdaw/metadata/replica_places.hpp"

namespace jackdaw::broker {

// The directory in which the state has this broker's replica. Zero: it may be in any that the broker had.
uuid lost_replicas::named_by(const metadata::partition_state& state) const {
  const auto named = state.directories.of(shard_.node_id());
  return named == metadata::moving_directory ? uuid{} : named;
}

// A registration that an earlier release stored may omit missing directories, so the local disks are checked too.
bool lost_replicas::has_its_directory(const partition_key& key, const metadata::partition_state& state) const {
  const auto* self = shard_.image->find_broker(shard_.node_id());
  const auto named = named_by(state);
  const bool may_be_here = named.is_zero() ? !shard_.storage().may_be_away(key.topic_id, key.partition)
                                           : shard_.storage().find_directory(named).has_value();
  return self == nullptr || (may_be_here && metadata::has_its_directory(state, *self));
}

bool lost_replicas::is_away(const partition_key& key, const metadata::partition_state& state) const {
  if (has_its_directory(key, state)) return false;
  const auto& storage = shard_.storage();
  const auto named = state.directories.of(shard_.node_id());
  const bool is_given_up = storage.is_given_up(named_by(state));
  // The controller may not have heard yet that the leader's log isn't there.
  if (state.leader == shard_.node_id()) return !is_given_up;
  // Another broker has all records, or the controller has decided to go on without them. A replica that this broker had
  // may wait for its directory all the same, if log.dirs still names that.
  if (state.leader != broker_id{}) {
    const bool was_here = !named.is_zero() || state.isr.contains(shard_.node_id());
    return was_here && storage.failed_count() != 0 && !is_given_up;
  }
  return state.replicas.size() > 1 || !is_given_up;
}

void lost_replicas::report_away(const partition_key& key, const metadata::partition_state& state) {
  const auto named = named_by(state);
  const auto* self = shard_.image->find_broker(shard_.node_id());
  const bool may_be_back = !named.is_zero() && self != nullptr && !metadata::has_its_directory(state, *self) &&
                           !shard_.storage().is_given_up(named);
  const bool stays_eligible = may_be_back && state.replicas.size() > 1 && state.elr.contains(shard_.node_id());
  events_.replica_in(key, stays_eligible ? metadata::read_only_directory : metadata::lost_directory);
}

bool lost_replicas::is_older_copy(const metadata::partition_state& state) const {
  const auto* self = shard_.image->find_broker(shard_.node_id());
  const bool is_named = !state.directories.of(shard_.node_id()).is_zero();
  return self != nullptr && is_named && state.leader == broker_id{} && !metadata::has_its_directory(state, *self) &&
         !shard_.storage().is_given_up(named_by(state));
}

void lost_replicas::is_in(const partition_key& key, const metadata::partition_state& state, std::size_t directory) {
  const auto& id = shard_.storage().directory_id(directory);
  const auto* self = shard_.image->find_broker(shard_.node_id());
  if (self == nullptr || !metadata::has_to_name(state, *self, id)) return;
  if (is_older_copy(state)) {
    if (shard_.pools().warnings.lock()->should_say("stale log copy")) {
      shard_.log(log_level::warning,
                 "Only a stale copy of a partition's log is available: the newest is in a missing data directory. If "
                 "that directory is permanently lost, run `jackdaw topic elect --unclean` to use the stale copy");
    }
    return;
  }
  events_.replica_in(key, id);
}

// An only replica isn't reported, because no other broker has more records, unless a feature can load its lost end.
bool lost_replicas::lost_records(partition& p) {
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr || (state->replicas.size() < 2 && !p.health().needs_backup())) return false;
  p.report(health_event::reported_loss);
  events_.replica_in(p.key(), metadata::damaged_directory);
  return true;
}

// Only a broker that serves can take over: a partition that can only be read is better than none.
bool lost_replicas::is_anybody_else_in_sync(const metadata::partition_state& state) const {
  return std::any_of(state.isr.begin(), state.isr.end(), [this](broker_id id) {
    const auto* b = shard_.image->find_broker(id);
    return id != shard_.node_id() && b != nullptr && !b->fenced && !b->shutting_down;
  });
}

bool lost_replicas::give_up(const partition_key& key) {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  if (state == nullptr || !state->isr.contains(shard_.node_id()) || !is_anybody_else_in_sync(*state)) return false;
  events_.replica_in(key, metadata::read_only_directory);
  return true;
}

bool lost_replicas::mark_unwritable(partition& p) {
  if (!give_up(p.key())) return false;
  p.report(health_event::reported_unusable);
  return true;
}

void lost_replicas::cannot_write(const partition_key& key) { static_cast<void>(give_up(key)); }

// An unclean shutdown is expected to lose records, and the registration reports it. The controller may still elect the
// last leader then, so a loss of synced records is always reported.
void lost_replicas::lost_while_closed(partition& p, bool is_certain) {
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr || !(is_certain || shard_.storage().epochs().clean_shutdown)) return;
  const auto self = shard_.node_id();
  const bool can_lead = state->isr.contains(self) || state->elr.contains(self) || state->last_known_elr.contains(self);
  const bool is_reported = can_lead && lost_records(p);
  if (!is_reported && !is_certain) return;
  shard_.log(log_level::error, fmt::format("Replica lost records (partition={} log_end_offset={}). {}",
                                           log::directory_name(p.name()), p.log().log_end_offset().value(),
                                           state->replicas.size() > 1 ? "Fetching them again from other replicas"
                                                                      : "The partition has no other replica"));
}

void lost_replicas::follow(partition& p, const metadata::partition_state& state) {
  const auto self = shard_.node_id();
  const bool has_other_leader = state.leader != broker_id{} && state.leader != self;
  if (has_other_leader && state.isr.contains(self) && !p.health().has_unreported_fault())
    p.report(health_event::tail_confirmed);
  // The controller first has to hear that records are lost: a later report takes the place of an earlier one.
  if (!state.lost_replicas.contains(self) && !p.health().is_move_announced() && !p.health().has_unreported_fault())
    is_in(p.key(), state, p.directory());
  if (!state.lost_replicas.contains(self)) return;
  // A replica that was away, or took no writes, is lost in the state already, and still eligible.
  if (p.health().has_unreported_loss() && !metadata::has_heard(state, self, metadata::damaged_directory))
    return events_.replica_in(p.key(), metadata::damaged_directory);
  p.report(health_event::report_recorded);  // the controller knows: this replica may lead if it decides so
  // While there is no leader, a replica that can only be read is better than none.
  const bool can_serve = !p.health().is_unwritable() || state.leader == broker_id{};
  if (!p.log().needs_repair() && can_serve) events_.replica_in(p.key(), shard_.storage().directory_id(p.directory()));
}

}  // namespace jackdaw::broker
