// The open partitions of one shard.
#pragma once

#include <cstddef>
#include <memory>
#include <unordered_map>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/topic.hpp"
#include "partition.hpp"
#include "partition_activity.hpp"

#include <vector>

namespace jackdaw::broker {

class partition_table {
 public:
  // Null unless the partition's log is open. The result lives until remove().
  partition* find(const partition_key& key) const noexcept {
    const auto found = open_.find(key);
    return found == open_.end() ? nullptr : found->second.get();
  }
  partition& add(std::unique_ptr<partition> p) {
    const auto key = p->key();
    const auto [at, added] = open_.emplace(key, std::move(p));
    JD_ASSERT(added, to_string(key.topic_id), key.partition.value());
    return *at->second;
  }
  // Null if the partition isn't open.
  std::unique_ptr<partition> remove(const partition_key& key) {
    auto node = open_.extract(key);
    return node ? std::move(node.mapped()) : nullptr;
  }
  std::size_t size() const noexcept { return open_.size(); }
  partition_activity& activity() noexcept { return activity_; }
  const partition_activity& activity() const noexcept { return activity_; }
  void clear() noexcept { open_.clear(); }

  // In no particular order; `f` neither adds nor removes partitions.
  template <class F>
  void for_each(F&& f) {
    for (auto& [key, p] : open_) f(*p);
  }
  // The partitions of one topic only, at the cost of their number.
  template <class F>
  void for_each_of(const metadata::topic& topic, F&& f) {
    for (std::int32_t i = 0; i < topic.partition_count(); ++i) {
      if (auto* p = find({topic.id(), partition_id{i}})) f(*p);
    }
  }

  // The fetches that wait for a partition. An unallocated partition has no other state on its shard.
  using watcher_list = std::vector<partition_watcher>;
  watcher_list& watchers_of(const partition_key& key) {
    auto* p = find(key);
    return p != nullptr ? p->readers().watchers : unopened_watchers_[key];
  }
  void remove_watcher(const partition_key& key, fetch_key fetch) {
    auto& all = watchers_of(key);
    std::erase_if(all, [fetch](const auto& w) { return w.fetch == fetch; });
    if (all.empty()) unopened_watchers_.erase(key);
  }
  bool has_unopened_watchers() const noexcept { return !unopened_watchers_.empty(); }
  watcher_list take_unopened_watchers(const partition_key& key) {
    auto node = unopened_watchers_.extract(key);
    return node ? std::move(node.mapped()) : watcher_list{};
  }

 private:
  std::unordered_map<partition_key, watcher_list, partition_key_hash> unopened_watchers_;
  std::unordered_map<partition_key, std::unique_ptr<partition>, partition_key_hash> open_;
  partition_activity activity_;
};

}  // namespace jackdaw::broker
