#include "jackdaw/metadata/image.hpp"

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "same_object.hpp"

namespace jackdaw::metadata {
namespace {

template <class Map, class Same>
bool same_entries(const Map& a, const Map& b, const Same& same) {
  if (a.size() != b.size()) return false;
  auto other = b.begin();
  for (auto it = a.begin(); it != a.end(); ++it, ++other) {
    if (it.key() != other.key() || !same(it.value(), other.value())) return false;
  }
  return true;
}

bool same_remote_topic(const remote_topic& a, const remote_topic& b) {
  return a.generation == b.generation && a.is_tiered == b.is_tiered && same_entries(a.logs, b.logs, same_object);
}

void for_each_remote_record(const image& cluster, const std::function<void(record)>& yield) {
  for (std::size_t i = 0; i < cluster.remote_roots().size(); ++i)
    yield(remote_root_added{cluster.remote_roots()[i], cluster.root_recovery_generations()[i]});
  for (const auto& [id, remote] : cluster.remote_topics()) {
    yield(remote_topic_changed{id, remote.generation, remote.is_tiered});
    for (const auto& [p, log] : remote.logs) yield(record_of(id, p, *log));
  }
  for (const auto& [deletion, name] : cluster.remote_deletions())
    yield(remote_deletion_changed{deletion.topic, deletion.generation, name});
  if (cluster.claim().sequence != 0) yield(cluster.claim());
  for (const auto& [key, tail] : cluster.restored_tails()) yield(restored_tail_changed{key.first, key.second, tail});
}

}  // namespace

image_ptr image::empty() {
  static const image_ptr none = std::make_shared<const image>();
  return none;
}

const topic* image::find_topic(std::string_view name) const noexcept {
  const uuid* id = names_.find(name);
  if (!id) return nullptr;
  const topic* found = find_topic(*id);
  JD_ASSERT(found != nullptr, name);  // a name never outlives its topic
  return found;
}

const topic* image::find_topic(const uuid& id) const noexcept {
  const topic_ptr* found = topics_.find(id);
  return found ? found->get() : nullptr;
}

const partition_state* image::find_partition(const uuid& id, partition_id p) const noexcept {
  const topic* t = find_topic(id);
  return t && t->has(p) ? &t->partition(p) : nullptr;
}

const config_map& image::configs(config_resource type, std::string_view name) const noexcept {
  static const config_map none;
  const auto* found = configs_.find(config_key{type, std::string(name)});
  JD_ASSERT(!found || !(*found)->empty(), name, static_cast<int>(type));
  return found ? **found : none;
}

const broker_registered* image::find_broker(broker_id id) const noexcept {
  const auto* found = brokers_.find(id);
  JD_ASSERT(!found || (*found)->id == id, id.value());
  return found ? found->get() : nullptr;
}

const scram_credential* image::find_credential(const scram_user& of) const noexcept {
  const auto* found = credentials_.find(of);
  return found ? found->get() : nullptr;
}

bool image::operator==(const image& other) const {
  return position_ == other.position_ && cluster_id_ == other.cluster_id_ && session_key_ == other.session_key_ &&
         automatic_format_level_ == other.automatic_format_level_ && import_index_ == other.import_index_ &&
         leaderless_count_ == other.leaderless_count_ && next_producer_id_ == other.next_producer_id_ &&
         features_ == other.features_ && partition_count_ == other.partition_count_ &&
         same_entries(names_, other.names_, [](const uuid& a, const uuid& b) { return a == b; }) &&
         same_entries(topics_, other.topics_, same_object) && same_entries(configs_, other.configs_, same_object) &&
         same_entries(brokers_, other.brokers_, same_object) && same_entries(quotas_, other.quotas_, same_object) &&
         same_entries(credentials_, other.credentials_, same_object) &&
         same_entries(acls_, other.acls_, [](const present&, const present&) { return true; }) &&
         same_entries(tokens_, other.tokens_, same_object) && remote_roots_ == other.remote_roots_ &&
         root_recovery_generations_ == other.root_recovery_generations_ && claim_ == other.claim_ &&
         same_entries(restored_tails_, other.restored_tails_, std::equal_to{}) &&
         same_entries(remote_topics_, other.remote_topics_, same_remote_topic) &&
         same_entries(remote_deletions_, other.remote_deletions_, std::equal_to<>{}) &&
         same_entries(links_, other.links_, same_object) && same_entries(mirrors_, other.mirrors_, same_object) &&
         same_entries(revocations_, other.revocations_, same_object) &&
         skipped_producer_ids_ == other.skipped_producer_ids_;
}

void image::for_each_record(const std::function<void(record)>& yield) const {
  if (!cluster_id_.empty()) yield(cluster_created{cluster_id_, automatic_format_level_, session_key_, import_index_});
  for (const auto& [name, level] : features_) yield(feature_level_set{name, level});
  for (const auto& [id, broker] : brokers_) yield(*broker);
  std::size_t partitions = 0;
  partitions_writer writer;
  for (const auto& [id, topic] : topics_) {
    partitions += static_cast<std::size_t>(topic->partition_count());
    yield(topic_created{topic->name(), id, topic->restored_epoch()});
    for (std::int32_t p = 0; p < topic->partition_count(); ++p) {
      writer.add(id, partition_id{p}, topic->partition(partition_id{p}));
      if (writer.is_full()) yield(writer.take());
    }
  }
  if (!writer.empty()) yield(writer.take());
  JD_ASSERT(partitions == partition_count_, partitions, partition_count_);  // a snapshot leaves nothing out
  for (const auto& [resource, values] : configs_) {
    for (const auto& [key, value] : *values) yield(config_changed{resource.type, resource.name, key, value});
  }
  for (const auto& [entity, values] : quotas_) {
    for (const auto& [key, value] : *values) yield(client_quota_changed{entity, key, value});
  }
  for (const auto& [of, credential] : credentials_) yield(scram_credential_changed{of, *credential});
  for (const auto& [entry, there] : acls_) yield(acl_changed{entry});
  for (const auto& [id, token] : tokens_) yield(delegation_token_changed{id, *token});
  for (const auto& [principal, revoked] : revocations_) yield(sessions_revoked{principal, *revoked});
  for_each_remote_record(*this, yield);
  for (const auto& [name, link] : links_) yield(link_changed{name, link});
  for (const auto& [id, mirror] : mirrors_) yield(mirror_changed{id, mirror});
  if (skipped_producer_ids_ != producer_ids_skipped{}) yield(skipped_producer_ids_);
  // A snapshot needn't say which broker got the last producer ids.
  if (next_producer_id_ > producer_id{0}) yield(producer_ids_allocated{broker_id{}, broker_epoch{}, next_producer_id_});
}

void image::check() const {
  names_.check();
  topics_.check();
  configs_.check();
  brokers_.check();
  quotas_.check();
  credentials_.check();
  acls_.check();
  tokens_.check();
  revocations_.check();
  remote_topics_.check();
  remote_deletions_.check();
  links_.check();
  mirrors_.check();
  for (const auto& [id, mirror] : mirrors_) JD_ASSERT(find_topic(id));
  for (const auto& [id, remote] : remote_topics_)
    JD_ASSERT(find_topic(id) && (remote.is_tiered || remote.logs.empty()));
  JD_ASSERT(names_.size() == topics_.size(), names_.size(), topics_.size());
  std::size_t partitions = 0;
  for (const auto& [id, topic] : topics_) {
    JD_ASSERT(topic->id() == id);
    const uuid* by_name = names_.find(topic->name());
    JD_ASSERT(by_name && *by_name == id);
    partitions += static_cast<std::size_t>(topic->partition_count());
  }
  JD_ASSERT(partitions == partition_count_, partitions, partition_count_);
  for (const auto& [resource, values] : configs_) JD_ASSERT(!values->empty());
  for (const auto& [entity, values] : quotas_) JD_ASSERT(!values->empty());
}

}  // namespace jackdaw::metadata
