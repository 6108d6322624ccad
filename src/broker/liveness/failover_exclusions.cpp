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

void failover_exclusions::count_incomplete(const uuid& topic, bool is_incomplete) {
  auto& count = incomplete_[topic];
  JD_ASSERT(is_incomplete || count > 0, to_string(topic));
  const auto before = std::exchange(count, is_incomplete ? count + 1 : count - 1);
  if (before != 0 && count != 0) return;
  if (count == 0) incomplete_.erase(topic);
  update_policy();
}

void failover_exclusions::update_policy() {
  metadata::fast_failover_policy next{policy_.version, enabled_ && topics_.size() <= listed_topics_max, {}};
  if (next.enabled) {
    for (const auto& [topic, entry] : topics_) next.excluded_topics.push_back(topic);
  }
  for (const auto& [topic, count] : incomplete_) {
    if (next.incomplete_topics.size() == incomplete_topics_max) break;
    next.incomplete_topics.push_back(topic);
  }
  if (next == policy_) return;
  ++next.version;
  policy_ = std::move(next);
}

}  // namespace jackdaw::broker
