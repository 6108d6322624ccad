#include "cluster_links.hpp"

#include "link_pools.hpp"
#include "link_shards.hpp"
#include "link_sync.hpp"
#include "mirror_fetcher.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {

cluster_links::link_parts::link_parts() = default;
cluster_links::link_parts::~link_parts() = default;

void cluster_links::apply(const metadata::delta& change) {
  if (is_stopped_ || !runs_links(shard_.id(), shard_.shard_count())) return;
  if (!std::exchange(has_started_, true)) {
    for (const auto& [name, stored] : shard_.image->links()) update_link(name);
  }
  for (const auto& name : change.links) update_link(name);
  if (links_.empty()) return;
  for (auto& [name, parts] : links_) {
    if (!parts.fetcher) continue;
    for (const auto& topic : change.deleted_topics) parts.fetcher->partitions().remove_topic(topic.id);
    for (const auto& id : change.mirrors) {
      if (shard_.image->find_mirror(id)->link_id != parts.stored->id) parts.fetcher->partitions().remove_topic(id);
    }
  }
  for (const auto& id : change.mirrors) update_topic(id);
  for (const auto& c : change.configs) {
    const auto* topic = c.type == metadata::config_resource::topic ? shard_.image->find_topic(c.name) : nullptr;
    if (topic != nullptr && shard_.image->find_mirror(topic->id()) != nullptr) update_topic(topic->id());
    if (c.type != metadata::config_resource::broker || c.name != metadata::default_broker_resource) continue;
    // The cluster default for deletion protection may have changed.
    for (const auto& [id, mirror] : shard_.image->mirrors()) update_topic(id);
  }
  for (const auto& [id, p] : change.allocated_partitions) update_partition(id, p);
  for (auto& [name, parts] : links_) {
    if (parts.fetcher && parts.fetcher->partitions().empty()) parts.fetcher.reset();
    if (parts.fetcher) parts.fetcher->resume();
  }
  update_syncs();
  for (const auto& id : change.mirrors) {
    const auto& mirror = *shard_.image->find_mirror(id);
    const auto owner = links_.find(mirror.link);
    if (!mirror.is_read_only() && owner != links_.end() && owner->second.sync) owner->second.sync->on_promotion();
  }
}

void cluster_links::stop() {
  is_stopped_ = true;
  links_.clear();
}

// Null if the link's settings are invalid. The link coordinator reports the latter.
std::unique_ptr<source_client> cluster_links::client_of(const metadata::cluster_link& stored) const {
  auto settings = link::parse_settings(stored.settings);
  if (!settings) return nullptr;
  return std::make_unique<source_client>(shard_, std::move(*settings), stored.source_cluster_id,
                                         shard_.pools().features.get<link_pools>().of(stored.id));
}

std::unique_ptr<source_client> cluster_links::fetch_client_of(const metadata::cluster_link& stored) const {
  return stored.is_paused ? nullptr : client_of(stored);
}

void cluster_links::update_link(const std::string& name) {
  const auto* found = shard_.image->links().find(name);
  const auto known = links_.find(name);
  if (known != links_.end() && (found == nullptr || known->second.stored->id != (*found)->id)) links_.erase(known);
  if (found == nullptr) return;
  auto& parts = links_[name];
  const auto before = std::exchange(parts.stored, *found);
  if (before && before->settings == parts.stored->settings && before->is_paused == parts.stored->is_paused) return;
  parts.sync.reset();
  if (parts.fetcher) parts.fetcher->connect(fetch_client_of(*parts.stored));
  for (const auto& [id, mirror] : shard_.image->mirrors()) {
    if (mirror->link_id == parts.stored->id) update_topic(id);
  }
}

void cluster_links::update_syncs() {
  if (shard_.id() != link_sync_shard(shard_.shard_count())) return;
  const bool coordinates = metadata::link_coordinator(*shard_.image) == shard_.node_id();
  for (auto& [name, parts] : links_) {
    if (!coordinates) {
      parts.sync.reset();
      parts.synced_at.reset();
      parts.compared = {};
    }
    if (coordinates && !parts.sync)
      parts.sync = std::make_unique<link_sync>(shard_, link_identity{name, parts.stored->id}, client_of(*parts.stored),
                                               parts.synced_at, parts.compared);
  }
}

void cluster_links::update_topic(const uuid& id) {
  const auto count = shard_.image->find_topic(id)->partition_count();
  for (std::int32_t p = 0; p < count; ++p) update_partition(id, partition_id{p});
}

void cluster_links::update_partition(const uuid& id, partition_id p) {
  const auto* mirror = shard_.image->find_mirror(id);
  if (mirror == nullptr || link_fetch_host(shard_.owner_of(id, p), shard_.shard_count()) != shard_.id()) return;
  const auto found = links_.find(mirror->link);
  if (found == links_.end() || found->second.stored->id != mirror->link_id) return;
  auto& parts = found->second;
  const auto& topic = *shard_.image->find_topic(id);
  // A recopy starts without the fetcher's knowledge of the old copy.
  const bool is_recopying = mirror->state == metadata::mirror_state::recopying;
  if (!mirror->is_read_only() || is_recopying || topic.partition(p).leader != shard_.node_id()) {
    if (parts.fetcher) parts.fetcher->partitions().remove({id, p});
    return;
  }
  if (!parts.fetcher) {
    parts.fetcher =
        std::make_unique<mirror_fetcher>(shard_, link_identity{mirror->link, mirror->link_id}, parts.received_bytes);
    parts.fetcher->connect(fetch_client_of(*parts.stored));
  }
  const bool is_active = mirror->state == metadata::mirror_state::mirroring && !parts.stored->is_paused;
  const auto& configs = shard_.image->configs(metadata::config_resource::topic, topic.name());
  const bool is_protected = has_protected_records(*shard_.image, shard_.config(), topic.name());
  parts.fetcher->partitions().add({id, p},
                                  {topic.name(), mirror->source_topic_id, is_active, is_stopped(mirror->state),
                                   link::delete_retention_of(configs), is_protected},
                                  shard_.now.steady);
}

}  // namespace jackdaw::broker
