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

  // An unallocated partition has no other state on its shard.
  cursor_list& cursors_of(const partition_key& key) {
    auto* p = find(key);
    return p != nullptr ? p->readers().cursors : unopened_cursors_[key];
  }
  void cursor_closed(const partition_key& key) {
    const auto found = unopened_cursors_.find(key);
    if (found != unopened_cursors_.end() && found->second.empty()) unopened_cursors_.erase(found);
  }
  bool has_unopened_cursors() const noexcept { return !unopened_cursors_.empty(); }
  cursor_list take_unopened_cursors(const partition_key& key) {
    auto node = unopened_cursors_.extract(key);
    return node ? std::move(node.mapped()) : cursor_list{};
  }

 private:
  std::unordered_map<partition_key, cursor_list, partition_key_hash> unopened_cursors_;
  std::unordered_map<partition_key, std::unique_ptr<partition>, partition_key_hash> open_;
  partition_activity activity_;
};

}  // namespace jackdaw::broker
