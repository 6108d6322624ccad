#include "waiting_writes.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

namespace jackdaw::broker {
namespace {

constexpr duration long_ack_wait = std::chrono::seconds(1);

std::vector<broker_id> replicas_lacking(const shard_state& shard, partition& p, offset end) {
  const auto& leader = p.as_leading()->core;
  if (leader.log_end() < end) return {shard.node_id()};
  const auto* state = shard.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr) return {};
  std::vector<broker_id> in_sync;
  std::vector<broker_id> others;
  for (const broker_id id : state->replicas) {
    if (id != shard.node_id() && leader.follower_end(id).value_or(no_offset) < end)
      (leader.is_in_sync(id) ? in_sync : others).push_back(id);
  }
  // The high watermark also waits for a follower that is joining, and while the ISR is too small.
  return in_sync.empty() ? others : in_sync;
}

}  // namespace

std::optional<waiting_write> oldest_waiting_write(const leading& l, time_point now) {
  if (l.for_all.is_empty()) return std::nullopt;
  const auto& first = l.for_all.front();
  // The request's timer started with the wait.
  const auto timeout = std::chrono::milliseconds(std::max(first.append->job->timeout_ms, 0));
  return waiting_write{first.end, now - (first.append->timer.when - timeout)};
}

std::map<broker_id, replica_wait> find_awaited_replicas(shard_state& shard) {
  std::map<broker_id, replica_wait> out;
  shard.partitions.for_each([&](partition& p) {
    if (p.as_leading() == nullptr) return;
    const auto oldest = oldest_waiting_write(*p.as_leading(), shard.now.steady);
    if (!oldest || oldest->age < long_ack_wait) return;
    for (const broker_id id : replicas_lacking(shard, p, oldest->end)) {
      auto& wait = out[id];
      ++wait.partitions;
      wait.longest = std::max(wait.longest, oldest->age);
    }
  });
  return out;
}

}  // namespace jackdaw::broker
