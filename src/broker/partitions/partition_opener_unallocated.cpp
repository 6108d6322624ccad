// Partitions that have no log on any broker. Requests see a placeholder that is built from the metadata.
#include <utility>

#include "partition_opener.hpp"

namespace jackdaw::broker {

bool partition_opener::is_unallocated(const partition_key& key) const {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  return state != nullptr && state->is_unallocated && held_here(key) &&
         !shard_.storage().unexpected_logs().contains({key.topic_id, key.partition});
}

hosted_partition* partition_opener::placeholder(const partition_key& key) {
  if (!is_unallocated(key)) return nullptr;
  const auto& topic = *shard_.image->find_topic(key.topic_id);
  log::topic_partition name{topic.name(), key.partition};
  const auto directory = nominal_directory(key, name);
  log::open_options options;
  options.config = configs_.of_logs(topic);
  options.is_placeholder = true;
  auto empty = log::partition_log::open(shard_.disk(), std::move(options));
  auto& p = placeholder_.emplace(std::move(name), key.topic_id, directory, std::move(*empty));
  p.is_placeholder = true;
  roles_.assign_placeholder(p, topic);
  return &p;
}

// DescribeLogDirs must list every replica somewhere. place() makes the real choice.
std::size_t partition_opener::nominal_directory(const partition_key& key, const log::topic_partition& name) const {
  const auto& storage = shard_.storage();
  const auto count = storage.directory_count();
  const auto preferred = preferred_.find(name);
  const auto first = preferred != preferred_.end() ? preferred->second : partition_key_hash{}(key) % count;
  for (std::size_t i = 0; i < count; ++i) {
    if (!storage.is_failed((first + i) % count)) return (first + i) % count;
  }
  return first;
}

void partition_opener::forget_preferences(const std::string& topic) {
  preferred_.erase(preferred_.lower_bound({topic, partition_id{0}}),
                   preferred_.upper_bound({topic, partition_id{INT32_MAX}}));
}

bool partition_opener::leads(const partition_key& key, leader_epoch epoch) const {
  if (const auto* p = table_.find(key)) return p->as_leading() != nullptr && p->epoch == epoch;
  const auto topic = held_here(key);
  if (!topic) return false;
  const auto& state = (*topic)->partition(key.partition);
  return state.leader == shard_.node_id() && state.leader_epoch == epoch;
}

void partition_opener::wake_unopened(const partition_key& key) {
  auto watchers = table_.take_unopened_watchers(key);
  progress_.wake_watchers(key, watchers);
}

}  // namespace jackdaw::broker
