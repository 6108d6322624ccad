#include "metadata_publisher.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/broker/shard.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"

namespace jackdaw::broker {

void metadata_publisher::publish(std::shared_ptr<const metadata::delta> change, unique_function<void()> applied) {
  shard_.env.post(control_shard_id, [done = std::move(applied)](shard& s) mutable {
    s.begin_event();
    done();
  });
  // The first change also delivers the snapshot's contents, which it doesn't list.
  const bool is_first = shard_.image->cluster_id().empty();
  if (change->empty() && !is_first) return shard_.server().feed->advance(std::move(change));
  metadata_feed::update next{change};
  if (is_in_service_) {
    for (const auto& topic : change->deleted_topics) {
      shard_set owners;
      const auto* deleted = change->before->find_topic(topic.id);
      if (deleted != nullptr && (deleted->allocated_count() != 0 || !shard_.storage().unexpected_logs().empty()))
        add_owners(owners, deleted);
      if (owners.empty()) {
        next.released_topics.push_back(topic.id);
      } else {
        deletions_.emplace(topic.id, deletion{topic.name, std::move(owners)});
      }
    }
  }
  is_in_service_ = is_in_service_ || shard_.is_let_in(*change->after);
  append(next, affected_by(*change));
}

void metadata_publisher::logs_removed(shard_id from, const std::vector<uuid>& topics) {
  metadata_feed::update next;
  shard_set affected;
  for (const auto& id : topics) {
    const auto found = deletions_.find(id);
    if (found == deletions_.end()) continue;
    found->second.owners.erase(from);
    if (!found->second.owners.empty()) continue;
    add_owners(affected, shard_.image->find_topic(found->second.name));
    next.released_topics.push_back(id);
    deletions_.erase(found);
  }
  if (!next.released_topics.empty()) append(next, affected);
}

void metadata_publisher::wake_lagging() { wake(shard_.server().feed->wake_lagging()); }

// ACLs, quotas, credentials and the like matter only to requests, so they wake no shard.
shard_set metadata_publisher::affected_by(const metadata::delta& change) const {
  shard_set affected;
  if (!is_in_service_) return affected;
  const auto is_broker_config = [](const auto& c) { return c.type == metadata::config_resource::broker; };
  const bool fences_producers =
      metadata::first_unfenced_producer_id(*change.before) != metadata::first_unfenced_producer_id(*change.after);
  if (!change.brokers.empty() || change.features || change.remote_roots || fences_producers ||
      change.before->claim().owns_inherited != change.after->claim().owns_inherited ||
      std::ranges::any_of(change.configs, is_broker_config)) {
    for (std::uint32_t i = 0; i < shard_.shard_count(); ++i) affected.emplace(i);
    return affected;
  }
  for (const auto& feature : features_) {
    for (std::uint32_t i = 0; i < shard_.shard_count(); ++i) {
      if (feature->must_wake(shard_id{i}, change)) affected.emplace(i);
    }
  }
  for (const auto& topic : change.deleted_topics) add_owners(affected, change.before->find_topic(topic.id));
  for (const auto& c : change.configs) {
    if (c.type == metadata::config_resource::topic) add_owners(affected, change.after->find_topic(c.name));
  }
  const auto has_replica = [self = shard_.node_id()](const metadata::partition_state* state) {
    return state != nullptr && state->replicas.contains(self);
  };
  for (const auto& [topic, partition] : change.allocated_partitions) {
    if (affected.size() == data_shard_count(shard_.shard_count())) break;
    if (has_replica(change.after->find_partition(topic, partition)) ||
        has_replica(change.before->find_partition(topic, partition)))
      affected.insert(shard_.owner_of(topic, partition));
  }
  for (const auto& [topic, partition] : change.remote_logs) {
    if (has_replica(change.after->find_partition(topic, partition))) affected.insert(shard_.owner_of(topic, partition));
  }
  return affected;
}

void metadata_publisher::add_owners(shard_set& to, const metadata::topic* topic) const {
  if (topic == nullptr) return;
  const auto count = std::min(topic->partition_count(), static_cast<std::int32_t>(shard_.shard_count()));
  for (std::int32_t i = 0; i < count; ++i) to.insert(shard_.owner_of(topic->id(), partition_id{i}));
}

void metadata_publisher::append(const metadata_feed::update& next, const shard_set& affected) {
  shard_set stalled;
  for (std::uint32_t i = 1; i < shard_.shard_count(); ++i) {
    if (shard_.is_stalled(shard_id{i})) stalled.emplace(i);
  }
  wake(shard_.server().feed->append(next, affected, stalled));
}

void metadata_publisher::wake(const std::vector<shard_id>& shards) {
  for (const auto id : shards) shard_.env.post(id, [](shard& s) { s.begin_event(); });
}

}  // namespace jackdaw::broker
