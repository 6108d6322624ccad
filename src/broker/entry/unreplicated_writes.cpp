#include "unreplicated_writes.hpp"

#include <algorithm>
#include <chrono>

#include "forwarding.hpp"
#include "member/cluster_member.hpp"
#include "shard_calls.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration exclusion_idle_time = std::chrono::minutes(5);

}  // namespace

unreplicated_writes::unreplicated_writes(shard_state& shard)
    : shard_(shard), is_enabled_(shard.config().fast_failover == "safe"), tasks_(shard.tasks) {}

// Followers are included: the partition's shard may already have an image in which this broker leads.
bool unreplicated_writes::needs_admission(const metadata::topic& topic, partition_id partition) const {
  if (!topic.has(partition)) return false;
  // This broker would not see the exclusion. It rejects the write if another replica could take over.
  if (shard_.monitor().self_fenced_since()) return false;
  const auto& replicas = topic.partition(partition).replicas;
  return replicas.size() > 1 && replicas.contains(shard_.node_id());
}

bool unreplicated_writes::admit(const uuid& topic) {
  const auto [entry, is_new] = topics_.try_emplace(topic);
  entry->second.last_write = shard_.now.steady;
  if (is_new) tasks_.spawn(exclude_while_in_use(topic));
  return entry->second.is_admitted;
}

task<> unreplicated_writes::exclude_while_in_use(uuid topic) {
  co_await on_shard(shard_, control_shard_id, [&](shard_state& s) { return s.metadata->failover().exclude(topic); });
  topics_.at(topic).is_admitted = true;
  shard_.forwarding->leaders().look_again();
  // By then, every follower either has the last write or has left the ISR.
  const auto lag = std::min<duration>(duration_of_ms(shard_.config().replica_lag_time_max_ms), std::chrono::years(1));
  const auto idle_time = std::max(exclusion_idle_time, 2 * lag);
  while (shard_.now.steady < topics_.at(topic).last_write + idle_time) {
    co_await pause_until(shard_, topics_.at(topic).last_write + idle_time);
  }
  topics_.erase(topic);
  shard_.env.post(control_shard_id, [topic](broker::shard& s) { s.state().metadata->failover().include(topic); });
}

void unreplicated_writes::note_unreachable(bool bypass_hold) {
  if (bypass_hold) bypass_until_ = shard_.now.steady + duration_of_ms(shard_.config().broker_session_timeout_ms);
}

bool unreplicated_writes::bypasses_hold() const noexcept { return shard_.now.steady < bypass_until_; }

}  // namespace jackdaw::broker
