#include "jackdaw/metadata/image_builder.hpp"

#include <variant>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/session_revocations.hpp"

namespace jackdaw::metadata {
namespace {

error unknown_topic(const uuid& id) {
  return fail(errc::corrupt, "record refers to unknown topic ID " + to_string(id));
}

error unknown_broker(broker_id id) {
  return fail(errc::corrupt, "record refers to unknown broker " + std::to_string(id.value()));
}

bool is_leaderless(const partition_state& state) { return state.leader == broker_id{} && !state.is_unallocated; }

result<void> check_slots(const image& cluster, const partitions_stored& r) {
  std::map<uuid, std::int64_t> grown;  // a topic can be listed more than once
  for (const auto& [id, slots] : r.topics) {
    const topic* target = cluster.find_topic(id);
    if (!target) return unknown_topic(id);
    const auto earlier = grown.find(id);
    std::int64_t count = earlier != grown.end() ? earlier->second : target->partition_count();
    std::int64_t next = 0;
    for (const std::int64_t slot : slots) {
      next += slot < 0 ? -slot : 1;
      if (slot >= 0) count = std::max(count, next);
      if (next > count || slot >= std::ssize(r.states))
        return fail(errc::corrupt,
                    "record refers to an unknown partition or partition state of topic " + target->name());
    }
    if (count > target->partition_count()) grown[id] = count;
  }
  return {};
}

}  // namespace

bool delta::empty() const noexcept {
  return created_topics.empty() && deleted_topics.empty() && partitions.empty() && configs.empty() && brokers.empty() &&
         quotas.empty() && credentials.empty() && tokens.empty() && !acls && !producer_ids && !features &&
         remote_logs.empty() && remote_topics.empty() && !remote_roots && !remote_deletions && !claim &&
         links.empty() && mirrors.empty() && revocations.empty();
}

image_builder::image_builder(image_ptr base) : edit_(edit_id::fresh()), next_(*base) {
  changes_.before = std::move(base);
}

result<void> image_builder::apply(const record& r) {
  return std::visit([this](const auto& alternative) { return on(alternative); }, r);
}

delta image_builder::finish(const log_position& position) {
  JD_ASSERT(position.index >= next_.position_.index, position.index.value(), next_.position_.index.value());
  JD_ASSERT(next_.names_.size() == next_.topics_.size(), next_.names_.size(), next_.topics_.size());
  next_.position_ = position;
  changes_.after = std::make_shared<const image>(next_);
  delta out = std::exchange(changes_, delta{});
  changes_.before = out.after;
  // What the published image shares with next_ may no longer be changed in place.
  edit_ = edit_id::fresh();
  return out;
}

topic* image_builder::mutable_topic(const uuid& id) {
  topic_ptr* at = next_.topics_.mutate(edit_, id);
  if (!at) return nullptr;
  if ((*at)->edit() != edit_) *at = topic_ptr(new topic(edit_, **at));
  JD_ASSERT((*at)->id() == id, (*at)->name());
  return at->get();
}

result<void> image_builder::on(const cluster_created& r) {
  if (!next_.cluster_id_.empty() && next_.cluster_id_ != r.cluster_id) {
    return fail(errc::corrupt, "conflicting cluster IDs: " + r.cluster_id + " after " + next_.cluster_id_);
  }
  next_.cluster_id_ = r.cluster_id;
  next_.automatic_format_level_ = r.automatic_format_level;
  next_.session_key_ = r.session_key;
  next_.import_index_ = r.import_index;
  return {};
}

result<void> image_builder::on(const feature_level_set& r) {
  if (r.level == 0) {
    next_.features_.erase(r.name);
  } else {
    next_.features_[r.name] = r.level;
  }
  changes_.features = true;
  return {};
}

result<void> image_builder::on(const topic_created& r) {
  if (next_.find_topic(r.name) || next_.find_topic(r.id)) {
    return fail(errc::corrupt, "duplicate creation of topic " + r.name + " with ID " + to_string(r.id));
  }
  next_.names_.set(edit_, r.name, r.id);
  next_.topics_.set(edit_, r.id, topic_ptr(new topic(edit_, r.name, r.id, r.restored_epoch)));
  changes_.created_topics.insert({r.name, r.id});
  return {};
}

result<void> image_builder::on(const topic_deleted& r) {
  const topic* old = next_.find_topic(r.id);
  if (!old) return unknown_topic(r.id);
  const topic_name_and_id name{old->name(), r.id};
  const config_key config{config_resource::topic, name.name};
  const auto partitions = static_cast<std::size_t>(old->partition_count());
  JD_ASSERT(partitions <= next_.partition_count_, name.name, partitions, next_.partition_count_);
  next_.partition_count_ -= partitions;
  for (std::int32_t p = 0; p < old->partition_count(); ++p) {
    if (is_leaderless(old->partition(partition_id{p}))) --next_.leaderless_count_;
  }
  const bool was_named = next_.names_.erase(edit_, name.name);
  const bool was_there = next_.topics_.erase(edit_, r.id);
  JD_ASSERT(was_named && was_there, name.name, was_named, was_there);
  if (next_.configs_.erase(edit_, config)) changes_.configs.insert(config);
  if (changes_.created_topics.erase(name) == 0) changes_.deleted_topics.insert(name);
  changes_.partitions.erase_topic(r.id);
  changes_.allocated_partitions.erase_topic(r.id);
  next_.remote_topics_.erase(edit_, r.id);
  changes_.remote_topics.erase(r.id);
  changes_.remote_logs.erase_topic(r.id);
  for (const auto& [key, tail] : image::restored_tail_map(next_.restored_tails_)) {
    if (key.first == r.id) next_.restored_tails_.erase(edit_, key);
  }
  next_.mirrors_.erase(edit_, r.id);
  changes_.mirrors.erase(r.id);
  return {};
}

result<void> image_builder::on(const partition_created& r) {
  const topic* old = next_.find_topic(r.topic);
  if (!old) return unknown_topic(r.topic);
  if (r.partition.value() != old->partition_count()) {
    return fail(errc::corrupt, "partition " + std::to_string(r.partition.value()) + " of topic " + old->name() +
                                   " was created out of order: the partition count is " +
                                   std::to_string(old->partition_count()));
  }
  store_one(r.topic, r.partition, r.state);
  return {};
}

result<void> image_builder::on(const partition_changed& r) {
  const topic* old = next_.find_topic(r.topic);
  if (!old) return unknown_topic(r.topic);
  if (!old->has(r.partition)) {
    return fail(errc::corrupt, "record changes unknown partition " + std::to_string(r.partition.value()) +
                                   " of topic " + old->name() + ": the partition count is " +
                                   std::to_string(old->partition_count()));
  }
  store_one(r.topic, r.partition, r.state);
  return {};
}

result<void> image_builder::on(const partitions_stored& r) {
  if (auto valid = check_slots(next_, r); !valid) return valid;
  std::vector<pooled_state_ptr> pooled;
  pooled.reserve(r.states.size());
  for (const auto& state : r.states) pooled.push_back(states_.intern(state));
  std::vector<partition_id> stored;
  for (const auto& [id, slots] : r.topics) {
    topic& target = *mutable_topic(id);
    stored.clear();
    std::int32_t next = 0;
    for (const std::int32_t slot : slots) {
      if (slot >= 0) store(target, stored.emplace_back(next), pooled[static_cast<std::size_t>(slot)]);
      next += slot < 0 ? -slot : 1;
    }
    changes_.partitions.insert(id, stored);
    if (target.allocated_count() == 0) continue;
    std::erase_if(stored, [&target](partition_id p) { return target.partition(p).is_unallocated; });
    changes_.allocated_partitions.insert(id, stored);
  }
  return {};
}

void image_builder::store_one(const uuid& id, partition_id p, const partition_state& state) {
  store(*mutable_topic(id), p, states_.intern(state));
  changes_.partitions.insert({id, p});
  if (!state.is_unallocated) changes_.allocated_partitions.insert({id, p});
}

void image_builder::store(topic& target, partition_id p, pooled_state_ptr pooled) {
  if (is_leaderless(pooled->state)) ++next_.leaderless_count_;
  if (p.value() == target.partition_count()) {
    ++next_.partition_count_;
    return target.append(std::move(pooled));
  }
  if (is_leaderless(target.partition(p))) --next_.leaderless_count_;
  target.replace(p, std::move(pooled));
}

result<void> image_builder::on(const config_changed& r) {
  const config_key key{r.type, r.name};
  auto values = std::make_shared<config_map>(next_.configs(r.type, r.name));
  if (r.value) {
    (*values)[r.key] = *r.value;
  } else {
    values->erase(r.key);
  }
  if (values->empty()) {
    next_.configs_.erase(edit_, key);
  } else {
    next_.configs_.set(edit_, key, std::move(values));
  }
  changes_.configs.insert(key);
  return {};
}

result<void> image_builder::on(const broker_registered& r) {
  next_.brokers_.set(edit_, r.id, std::make_shared<const broker_registered>(r));
  changes_.brokers.insert(r.id);
  return {};
}

result<void> image_builder::on(const broker_changed& r) {
  const broker_registered* old = next_.find_broker(r.id);
  if (!old || old->epoch != r.epoch) return unknown_broker(r.id);
  auto changed = std::make_shared<broker_registered>(*old);
  changed->fenced = r.fenced;
  changed->shutting_down = r.shutting_down;
  changed->unreachable = r.unreachable;
  if (!r.fenced) changed->unclean_end = false;
  next_.brokers_.set(edit_, r.id, std::move(changed));
  changes_.brokers.insert(r.id);
  return {};
}

result<void> image_builder::on(const broker_removed& r) {
  if (!next_.brokers_.erase(edit_, r.id)) return unknown_broker(r.id);
  changes_.brokers.insert(r.id);
  return {};
}

result<void> image_builder::on(const producer_ids_allocated& r) {
  if (r.next < next_.next_producer_id_) {
    return fail(errc::corrupt, "producer ID blocks are out of order: IDs up to " + std::to_string(r.next.value()) +
                                   " were allocated after IDs up to " +
                                   std::to_string(next_.next_producer_id_.value()));
  }
  next_.next_producer_id_ = r.next;
  changes_.producer_ids = true;
  return {};
}

result<void> image_builder::on(const client_quota_changed& r) {
  const auto* old = next_.quotas_.find(r.entity);
  auto values = old ? std::make_shared<image::quota_values>(**old) : std::make_shared<image::quota_values>();
  if (r.value) {
    (*values)[r.key] = *r.value;
  } else {
    values->erase(r.key);
  }
  if (values->empty()) {
    next_.quotas_.erase(edit_, r.entity);
  } else {
    next_.quotas_.set(edit_, r.entity, std::move(values));
  }
  changes_.quotas.insert(r.entity);
  return {};
}

result<void> image_builder::on(const scram_credential_changed& r) {
  if (r.credential) {
    next_.credentials_.set(edit_, r.of, std::make_shared<const scram_credential>(*r.credential));
  } else {
    next_.credentials_.erase(edit_, r.of);
  }
  changes_.credentials.insert(r.of);
  return {};
}

result<void> image_builder::on(const acl_changed& r) {
  if (r.is_there) {
    next_.acls_.set(edit_, r.entry, {});
  } else {
    next_.acls_.erase(edit_, r.entry);
  }
  next_.acls_made_by_ = edit_;
  changes_.acls = true;
  return {};
}

result<void> image_builder::on(const delegation_token_changed& r) {
  if (r.token) {
    next_.tokens_.set(edit_, r.id, std::make_shared<const delegation_token>(*r.token));
  } else {
    next_.tokens_.erase(edit_, r.id);
  }
  changes_.tokens.insert(r.id);
  return {};
}

result<void> image_builder::on(const sessions_revoked& r) {
  apply_revocation(next_.revocations_, edit_, r);
  changes_.revocations.insert(r.principal);
  return {};
}

result<image_ptr> image_from_snapshot(const log_position& position, const std::vector<record>& records) {
  image_builder builder(image::empty());
  for (const record& r : records) {
    if (auto applied = builder.apply(r); !applied) return applied.error();
  }
  return builder.finish(position).after;
}

}  // namespace jackdaw::metadata
