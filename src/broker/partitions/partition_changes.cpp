#include "partition_changes.hpp"

#include <utility>

#include "context/deleted_logs.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/longest_logs.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/log/journaled_log.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

// A broker that was unregistered while it ran has to say again in which data directories its replicas are.
bool is_registered_anew(const metadata::delta& change, broker_id self) {
  const auto* before = change.before->find_broker(self);
  const auto* after = change.after->find_broker(self);
  return after != nullptr && (before == nullptr || before->epoch != after->epoch);
}

// The controller can assign a replica to a directory that has failed since the broker registered.
void avoid_failed_directory(const shard_context& shard, partition_opener& opener, const metadata::topic& topic,
                            partition_id partition) {
  const auto& storage = shard.storage();
  const auto assigned = topic.partition(partition).directories.of(shard.node_id());
  if (!metadata::is_a_directory(assigned) || storage.has_directory(assigned)) return;
  const auto healthy = storage.place_partition();
  storage.partition_went(healthy);  // counted when the log is created
  opener.prefer_directory(log::topic_partition{topic.name(), partition}, healthy);
}

}  // namespace

void partition_changes::apply(const metadata::delta& change) {
  JD_ASSERT(change.after == shard_.image, "a change that the shard's image doesn't have");
  for (const auto& t : change.deleted_topics) {
    taken_.topic_deleted(t);  // even if this shard never saw the topic: other shards may have its logs
    const auto* topic = change.before->find_topic(t.id);
    if (topic == nullptr) continue;
    configs_.forget(t.id);
    remove_topic(*change.before, *topic);
    table_.activity().forget(t.id);
  }
  apply_settings(change);
  roles_.note_elections(change);
  apply_partitions(change);
  if (!change.brokers.empty()) roles_.brokers_changed();
  if (is_registered_anew(change, shard_.node_id())) opener_.open_followed();
  opener_.begin_making();
  opener_.allocations().image_changed();
  discard_all(std::exchange(unwanted_, {}));
  std::vector<uuid> gone;
  for (const auto& t : change.deleted_topics) {
    for (const auto& id : taken_.take_left(t.name)) gone.push_back(id);
  }
  if (!gone.empty()) events_.topics_left(std::move(gone));
}

void partition_changes::remove_topic(const metadata::image& before, const metadata::topic& topic) {
  const auto definition = tier::topic_definition::of(before, topic, shard_.now.wall);
  const auto& unexpected = shard_.storage().unexpected_logs();
  for (std::int32_t i = 0; i < topic.partition_count(); ++i) {
    const partition_key key{topic.id(), partition_id{i}};
    if (topic.partition(key.partition).is_unallocated && !unexpected.contains({key.topic_id, key.partition})) {
      opener_.wake_unopened(key);
      continue;
    }
    const log::topic_partition name{topic.name(), key.partition};
    if (shard_.owner_of(key.topic_id, key.partition) == shard_.id()) remove_deleted(before, definition, key.partition);
    // This shard may own the partition of a new topic of that name, whichever shard owned the old one.
    opener_.forget_directory(name);
  }
  opener_.forget_preferences(topic.name());
}

void partition_changes::remove_deleted(const metadata::image& before, const tier::topic_definition& topic,
                                       partition_id partition) {
  const partition_key key{topic.id, partition};
  const log::topic_partition name{topic.name, partition};
  const bool may_keep = !taken_.has_log(name) && keeps_deleted_logs(shard_, *shard_.image);
  auto deleted = may_keep ? describe_deleted_log(shard_, before, topic, partition) : std::nullopt;
  log::journal_pin pin;
  if (const auto* p = deleted ? table_.find(key) : nullptr) {
    deleted->start = p->log().log_start_offset();
    deleted->recovery_point = p->log().recovery_point();
    pin = log::journal_pin_of(p->log());
  }
  remove(key, name, {error_code::unknown_topic_or_partition, "the topic was deleted"});
  if (deleted && taken_.has_log(name)) to_upload_.try_emplace(key, std::move(*deleted), std::move(pin));
}

void partition_changes::apply_partitions(const metadata::delta& change) {
  const auto& unexpected = shard_.storage().unexpected_logs();
  // Only the active controller's node counts elections, so that the cluster counts each once.
  const bool counts = shard_.controller.is_here;
  const bool needs_all = counts || table_.has_unopened_cursors() || !unexpected.empty();
  const metadata::topic* topic = nullptr;
  const metadata::topic* old_topic = nullptr;
  for (const auto& [topic_id, partition] : needs_all ? change.partitions : change.allocated_partitions) {
    if (shard_.owner_of(topic_id, partition) != shard_.id()) continue;
    if (topic == nullptr || topic->id() != topic_id) {
      topic = change.after->find_topic(topic_id);
      old_topic = change.before->find_topic(topic_id);
    }
    if (topic == nullptr || !topic->has(partition)) continue;
    const partition_key key{topic_id, partition};
    const auto& state = topic->partition(partition);
    const auto& before = old_topic != nullptr && old_topic->has(partition) ? old_topic->partition(partition) : state;
    if (counts) count_election(*topic, before, state);
    if (before.leader_epoch != state.leader_epoch) opener_.wake_unopened(key);
    const bool is_unexpected = before.is_unallocated && unexpected.contains({topic_id, partition});
    if (is_unexpected && !state.replicas.contains(shard_.node_id())) {
      // The controller moved the partition without knowing of these records. The next start quarantines them.
      close(key, {error_code::not_leader_or_follower, "this broker no longer has a replica of this partition"});
    } else if (is_unexpected || !state.is_unallocated) {
      if (before.is_unallocated && !is_unexpected) avoid_failed_directory(shard_, opener_, *topic, partition);
      follow(key, change);
    }
  }
}

void partition_changes::count_election(const metadata::topic& topic, const metadata::partition_state& before,
                                       const metadata::partition_state& after) {
  auto& counted = table_.activity().changes;
  if (controller::is_elected_uncleanly(after) && before.leader_epoch != after.leader_epoch &&
      !coordinator::find_state_topic(topic.name()))
    counted.add<metrics::metric::unclean_elections>();
  if (after.leader == before.leader || after.leader.value() < 0) return;
  counted.add<metrics::metric::leader_changes>();
  const auto* replaced = shard_.image->find_broker(before.leader);
  if (replaced == nullptr || (replaced->fenced && !replaced->shutting_down)) counted.add<metrics::metric::failovers>();
}

void partition_changes::apply_settings(const metadata::delta& change) {
  bool of_all = change.before->skipped_producer_ids() != change.after->skipped_producer_ids();
  for (const auto& c : change.configs) of_all = of_all || c.type == metadata::config_resource::broker;
  of_all = of_all || controller::changes_default_min_isr(*change.before, *change.after);
  const auto changed = [this](partition& p, const metadata::topic& topic) { roles_.settings_changed(p, topic); };
  if (of_all) {
    configs_.forget_all();
    table_.for_each([&](partition& p) {
      if (const auto* topic = change.after->find_topic(p.topic_id())) changed(p, *topic);
    });
    return;
  }
  for (const auto& c : change.configs) {
    const auto* topic = c.type == metadata::config_resource::topic ? change.after->find_topic(c.name) : nullptr;
    if (topic == nullptr) continue;
    configs_.forget(topic->id());
    table_.for_each_of(*topic, [&](partition& p) { changed(p, *topic); });
  }
}

void partition_changes::follow(const partition_key& key, const metadata::delta& change) {
  const auto* topic = change.after->find_topic(key.topic_id);
  if (topic == nullptr || !topic->has(key.partition)) return;
  const log::topic_partition name{topic->name(), key.partition};
  if (topic->partition(key.partition).replicas.contains(shard_.node_id())) {
    if (auto* p = table_.find(key)) {
      roles_.follow(*p, *topic);
      return mover_.state_changed(*p);
    }
    if (taken_.contains(name)) return opener_.hold_back(key);
    opener_.make(key, *topic);
    return opener_.open_if_followed(key, *topic);
  }
  const auto* before = change.before->find_partition(key.topic_id, key.partition);
  const bool was_here = before != nullptr && before->replicas.contains(shard_.node_id());
  if (was_here || table_.find(key) != nullptr)
    remove(key, name, {error_code::not_leader_or_follower, "this broker no longer has a replica of this partition"});
}

void partition_changes::remove(const partition_key& key, const log::topic_partition& name,
                               const partition_problem& why) {
  opener_.wake_unopened(key);
  if (auto waiting = opener_.let_in(key)) {
    for (auto& then : *waiting) then(why);
  }
  if (lost_.contains(key)) {
    // The replica's files in the failed directory are looked at when the directory is back.
    lost_.forget(key);
    return opener_.forget_directory(name);
  }
  if (taken_.has_log(name)) return;  // it leaves already, and was to come back: no other log was made
  auto directory = opener_.directory_of(name);
  if (opener_.abandon(key, name, why))
    return taken_.log_leaves(name);  // a worker is opening the log; discard_directory() does the rest
  if (const auto* p = table_.find(key)) directory = p->directory();
  const auto leases = close(key, why);
  cleaner_.forget(key);
  if (!directory) return opener_.forget_directory(name);  // the log was never made
  taken_.log_leaves(name);
  const unwanted_directory unwanted{*directory, name, key.topic_id};
  if (leases.are_out()) return tasks_.spawn(discard_when_returned(leases, unwanted));
  unwanted_.push_back(unwanted);
}

// Jobs that write to the directory have to end first: else they would write to that of a new topic of the same name.
task<> partition_changes::discard_when_returned(awaited_leases leases, unwanted_directory unwanted) {
  co_await leases.returned(shard_);
  discard_directory(unwanted.directory, unwanted.name, unwanted.topic);
}

// Without the files that a log writes at a clean close: they would never be read.
awaited_leases partition_changes::close(const partition_key& key, const partition_problem& why) {
  const auto p = table_.remove(key);
  if (p == nullptr) return {};
  auto leases = p->recall_leases();
  mover_.cancel(key);
  flushes_.cancel_timer(*p);
  roles_.resign(*p, why.code, why.detail);
  p->take_log().reset();
  for (auto& waiting : p->take_waiting()) waiting.then(nullptr);
  return leases;
}

void partition_changes::directory_failed(std::size_t directory) {
  auto there = opener_.unopened_in(directory);
  table_.for_each([&](const partition& p) {
    if (p.directory() == directory) there.push_back(p.key());
  });
  for (const auto& key : there) {
    lost_.add(key);
    // The leases aren't waited for: a failed disk may never end a job.
    close(key, {error_code::kafka_storage_error, "the data directory of this replica has failed"});
  }
}

void partition_changes::discard_directory(std::size_t directory, const log::topic_partition& name, const uuid& topic) {
  discard_all({{directory, name, topic}});
}

void partition_changes::discard_all(std::vector<unwanted_directory> unwanted) {
  if (unwanted.empty()) return;
  for (auto& u : unwanted) {
    if (auto kept = to_upload_.extract({u.topic, u.name.partition}))
      std::tie(u.to_upload, u.pin) = std::move(kept.mapped());
  }
  if (is_closing_) {
    held_.insert(held_.end(), unwanted.begin(), unwanted.end());
    return;
  }
  for (const auto& u : unwanted) {
    opener_.forget_directory(u.name);
    events_.checkpoints_forgotten(u.directory, u.name, u.topic);
  }
  shard_.tasks.spawn(discard_and_free_names(std::move(unwanted)));
}

task<> partition_changes::end_closing() {
  const auto left = std::move(held_);
  if (left.empty()) co_return;
  for (const auto& u : left) events_.checkpoints_forgotten(u.directory, u.name, u.topic);
  co_await discard(shard_, left);
}

// ---- names that get free

task<> partition_changes::discard_and_free_names(std::vector<unwanted_directory> unwanted) {
  co_await discard(shard_, unwanted);
  std::vector<uuid> gone;
  for (const auto& u : unwanted) {
    const auto& name = u.name;
    if (!taken_.log_left(name)) continue;
    for (const auto& id : taken_.take_left(name.topic)) gone.push_back(id);
    make_if_held_back(name);
  }
  if (!gone.empty()) events_.topics_left(std::move(gone));
  opener_.begin_making();
}

void partition_changes::topics_left(const std::vector<uuid>& topics) {
  for (const auto& id : topics) {
    const auto name = taken_.topic_left(id);
    const auto* topic = name ? shard_.image->find_topic(*name) : nullptr;
    for (std::int32_t i = 0; topic != nullptr && topic->allocated_count() > 0 && i < topic->partition_count(); ++i)
      make_if_held_back({*name, partition_id{i}});
  }
  opener_.begin_making();
}

// If a partition waited for this name, its log is made.
void partition_changes::make_if_held_back(const log::topic_partition& name) {
  const auto* topic = shard_.image->find_topic(name.topic);
  if (topic == nullptr || taken_.contains(name)) return;
  const partition_key key{topic->id(), name.partition};
  auto waiting = opener_.let_in(key);
  if (!waiting) return;
  opener_.make(key, *topic);
  for (auto& then : *waiting) opener_.with_held(key, std::move(then));
}

}  // namespace jackdaw::broker
