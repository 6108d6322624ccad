#include "follower_quota_queue.hpp"

#include <algorithm>

namespace jackdaw::broker {

void follower_quota_queue::remove(const partition_key& key) {
  for (auto& [quotas, q] : queues_) q.waiting.erase(key);
}

bool follower_quota_queue::is_empty() const noexcept {
  return std::all_of(queues_.begin(), queues_.end(), [](const auto& q) { return q.second.waiting.empty(); });
}

follower_quota_queue::admission follower_quota_queue::admit(follower_session& session, std::int64_t partition_bytes,
                                                            std::int64_t response_bytes, time_point now) {
  admission result{{}, std::chrono::seconds(1)};  // the limit may be raised meanwhile
  const auto bytes = std::max<std::int64_t>(partition_bytes, 1);
  for (auto& [quotas, q] : queues_) {
    for (auto left = std::max<std::int64_t>(response_bytes / bytes, 1); left > 0 && !q.waiting.empty(); --left) {
      auto of_follower = quotas.follower ? follower_.reserve(bytes, now) : shared_rate::reservation{};
      auto of_balancing = quotas.balancing ? balancing_.reserve(bytes, now) : shared_rate::reservation{};
      if (const auto wait = std::max(of_follower.wait, of_balancing.wait); wait > duration::zero()) {
        result.retry_after = std::min(result.retry_after, wait);
        break;
      }
      result.reserved.push_back(std::move(of_follower));
      result.reserved.push_back(std::move(of_balancing));
      auto next = q.waiting.upper_bound(q.last_admitted);
      if (next == q.waiting.end()) next = q.waiting.begin();
      q.last_admitted = next->first;
      session.follow(next->first, next->second);
      q.waiting.erase(next);
    }
  }
  return result;
}

}  // namespace jackdaw::broker
