#include "share_partitions.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

constexpr std::size_t configs_max = 1000;
constexpr duration try_to_write_after = std::chrono::milliseconds(100);

const partition_problem no_problem{error_code::none, {}};

// Whether a newer leader or an administrator has changed the group's progress, or the group or partition is gone: the
// state here is worthless then.
bool ends_it(error_code code) {
  return code == error_code::fenced_state_epoch || code == error_code::fenced_leader_epoch ||
         code == error_code::group_id_not_found || code == error_code::unknown_topic_or_partition;
}

}  // namespace

// ---- settings

share_config share_partitions::config_of(const std::string& group) {
  if (const auto known = configs_.find(group); known != configs_.end()) return known->second;
  auto layers = layers_for_broker(*shard_.image, shard_.config());
  layers.resource = &shard_.image->configs(metadata::config_resource::group, group);
  if (configs_.size() == configs_max) configs_.clear();  // clients may name any group
  return configs_.emplace(group, effective_share_config(layers)).first->second;
}

share_limits share_partitions::limits_of(const share_config& c) const {
  return {c.delivery_count_limit, c.partition_max_record_locks, std::chrono::milliseconds(c.record_lock_duration_ms),
          !c.dead_letter_topic.empty()};
}

// ---- the open share-partitions

bool share_partitions::is_led(const share_key& key, const led_share& s) const {
  return store_.leads(key.partition, s.epoch);
}

share_partitions::led_share* share_partitions::find(const share_key& key) {
  const auto at = open_.find(key);
  if (at == open_.end() || !at->second->is_stored) return nullptr;
  if (is_led(key, *at->second)) return at->second.get();
  drop(at, {error_code::not_leader_or_follower, "this broker is no longer the partition leader"});
  return nullptr;
}

void share_partitions::drop(share_map::iterator at, const partition_problem& why) {
  const auto gone = std::move(at->second);
  open_.erase(at);
  shard_.timers.cancel(gone->locks);
  shard_.timers.cancel(gone->again);
  to_wake_.insert(gone->watchers.begin(), gone->watchers.end());
  for (auto* waiting : {&gone->sent, &gone->unsent}) {
    for (auto& done : *waiting) to_answer_.emplace_back(std::move(done), why);
  }
}

void share_partitions::apply(const metadata::delta& change) {
  configs_.clear();
  if (change.partitions.empty() && change.deleted_topics.empty()) return;
  for (auto at = open_.begin(); at != open_.end();) {
    const auto next = std::next(at);
    if (!is_led(at->first, *at->second))
      drop(at, {error_code::not_leader_or_follower, "this broker is no longer the partition leader"});
    at = next;
  }
}

// ---- members

void share_partitions::acknowledge(const share_key& key, std::string_view member_id,
                                   const std::vector<acknowledgement>& all, done_function done) {
  auto* s = find(key);
  if (s == nullptr) {
    const auto* p = store_.find_readable(key.partition);
    if (p == nullptr || p->as_leading() == nullptr)
      return done({error_code::not_leader_or_follower, "this broker is not the partition leader"});
    return done({error_code::invalid_record_state, "The records are not acquired."});
  }
  const auto config = config_of(key.group);
  const bool renews =
      std::any_of(all.begin(), all.end(), [](const auto& a) { return a.type == acknowledge_type::renew; });
  if (renews && !config.renew_acknowledge_enable) {
    return done({error_code::invalid_record_state,
                 "Lock renewal is disabled for this group (share.renew.acknowledge.enable)."});
  }
  const auto limits = limits_of(config);
  s->core.on_time(shard_.now.steady, limits);
  const bool is_theirs = s->core.has_acquired(member_id, all);
  if (is_theirs) s->core.acknowledge(all, limits, shard_.now.steady);
  if (is_theirs && s->core.has_changes()) {
    s->unsent.push_back(std::move(done));
    changed(key, *s);
    return;
  }
  changed(key, *s);
  done(is_theirs ? no_problem
                 : partition_problem{error_code::invalid_record_state, "The records are not acquired by this member."});
}

void share_partitions::end_session(fetch_key session) {
  for (auto& [key, s] : open_) {
    if (s->readers.erase(session) == 0) continue;
    s->core.release(session, limits_of(config_of(key.group)));
    changed(key, *s);
    if (s->readers.empty()) maybe_idle_.push_back(key);
  }
}

void share_partitions::locks_over(const share_key& key) {
  auto* s = find(key);
  if (s == nullptr) return;
  s->locks = {};
  s->core.on_time(shard_.now.steady, limits_of(config_of(key.group)));
  changed(key, *s);
}

// ---- what follows from a change

void share_partitions::changed(const share_key& key, led_share& s) {
  if (s.core.take_news()) {
    to_wake_.merge(s.watchers);
    s.watchers.clear();
  }
  const auto next = s.core.next_deadline();
  if (next != time_point::max() && (s.locks == timer_queue::handle{} || next < s.locks.when)) {
    shard_.timers.cancel(s.locks);
    s.locks = shard_.timers.schedule(next, [this, key] { locks_over(key); });
  }
  for (const auto& d : s.core.take_dead()) {
    ++s.burials;
    outside_.write_dead_letters(key, d, config_of(key.group), [this, key, d, number = s.number] {
      const auto at = open_.find(key);
      if (at == open_.end() || at->second->number != number) return;
      --at->second->burials;
      at->second->core.buried(d);
      changed(key, *at->second);
    });
  }
  write_later(key, s);
}

void share_partitions::write_later(const share_key& key, led_share& s) {
  if (!s.core.has_changes() || s.is_writing || s.again != timer_queue::handle{} || std::exchange(s.is_due, true))
    return;
  due_.push_back(key);
}

void share_partitions::end_of_batch() {
  // A member that is answered may ask for more at once.
  for (auto& [done, outcome] : std::exchange(to_answer_, {})) done(outcome);
  for (const auto key : std::exchange(to_wake_, {})) outside_.records_available(key);
  write_due();
  drop_idle();
}

void share_partitions::drop_idle() {
  for (const auto& key : std::exchange(maybe_idle_, {})) {
    const auto at = open_.find(key);
    if (at == open_.end()) continue;
    const auto& s = *at->second;
    if (s.readers.empty() && s.is_stored && !s.is_writing && !s.core.has_changes() && s.burials == 0)
      drop(at, {error_code::not_leader_or_follower, "the share group no longer consumes this partition"});
  }
}

void share_partitions::write_due() {
  struct part {
    std::vector<metadata::share_partition_change> changes;
    std::vector<std::pair<share_key, std::uint64_t>> which;
  };
  std::map<std::string, part> by_group;
  for (const auto& key : std::exchange(due_, {})) {
    const auto at = open_.find(key);
    if (at == open_.end() || !std::exchange(at->second->is_due, false)) continue;
    auto& s = *at->second;
    JD_ASSERT(!s.is_writing && s.sent.empty(), key.group, key.partition.partition.value());
    auto change = s.core.take_changes();
    change.topic = key.partition.topic_id;
    change.partition = key.partition.partition;
    change.state_epoch = s.state_epoch;
    change.leader_epoch = s.epoch;
    s.is_writing = true;
    s.sent = std::exchange(s.unsent, {});
    auto& to = by_group[key.group];
    to.changes.push_back(std::move(change));
    to.which.emplace_back(key, s.number);
  }
  for (auto& [group, p] : by_group) {
    outside_.write_progress(
        group, std::move(p.changes),
        [this, which = std::move(p.which)](const std::vector<error_code>& codes) { written(which, codes); });
  }
}

void share_partitions::written(const std::vector<std::pair<share_key, std::uint64_t>>& which,
                               const std::vector<error_code>& codes) {
  JD_ASSERT(codes.size() == which.size(), codes.size(), which.size());
  for (std::size_t i = 0; i < which.size(); ++i) {
    const auto& [key, number] = which[i];
    const auto at = open_.find(key);
    if (at == open_.end() || at->second->number != number) continue;
    auto& s = *at->second;
    const bool is_done = codes[i] == error_code::none;
    if (!is_done && (ends_it(codes[i]) || !s.is_stored)) {
      drop(at, {codes[i], ends_it(codes[i]) ? "the share partition state was changed concurrently"
                                            : "the share partition state cannot be persisted at the moment"});
      continue;
    }
    s.is_writing = false;
    s.is_stored = true;
    if (is_done) {
      s.core.changes_stored();
      for (auto& done : std::exchange(s.sent, {})) to_answer_.emplace_back(std::move(done), no_problem);
    } else {
      // The changes may have been stored. Members wait until that is known: if a member heard that they failed, it
      // might undo what it did with records that it never gets again.
      s.core.changes_lost();
      s.unsent.insert(s.unsent.begin(), std::make_move_iterator(s.sent.begin()), std::make_move_iterator(s.sent.end()));
      s.sent.clear();
      s.again = shard_.timers.schedule(shard_.now.steady + try_to_write_after, [this, key = key] {
        const auto there = open_.find(key);
        if (there == open_.end()) return;
        there->second->again = {};
        write_later(key, *there->second);
      });
    }
    write_later(key, s);
    if (s.readers.empty()) maybe_idle_.push_back(key);
  }
}

}  // namespace jackdaw::broker
