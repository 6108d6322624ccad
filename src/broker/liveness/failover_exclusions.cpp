#include "failover_exclusions.hpp"

#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

std::int64_t failover_exclusions::add(const uuid& topic) {
  auto& entry = topics_[topic];
  if (entry.count++ == 0) {
    update_policy();
    entry.since_version = policy_.version;
  }
  return entry.since_version;
}

void failover_exclusions::remove(const uuid& topic) {
  const auto found = topics_.find(topic);
  JD_ASSERT(found != topics_.end(), to_string(topic));
  if (--found->second.count != 0) return;
  topics_.erase(found);
  update_policy();
}

void failover_exclusions::update_policy() {
  metadata::fast_failover_policy next{policy_.version, enabled_ && topics_.size() <= listed_topics_max, {}};
  if (next.enabled) {
    for (const auto& [topic, entry] : topics_) next.excluded_topics.push_back(topic);
  }
  if (next == policy_) return;
  ++next.version;
  policy_ = std::move(next);
}

}  // namespace jackdaw::broker
