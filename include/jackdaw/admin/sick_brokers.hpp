// The evidence against brokers that are slow or do not respond (docs/operations/failover.md#slow-brokers). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/admin/broker_ids.hpp"
#include "jackdaw/admin/node_health.hpp"

namespace jackdaw::admin {

// One broker's view, or that of all brokers together.
struct sick_brokers {
  struct slow_follower {
    broker_id leader;
    broker_id follower;
    std::int64_t delay_ms = 0;
    std::int64_t other_delay_ms = 0;
    std::int64_t slow_for_ms = 0;
  };
  // Writes with acks=all have waited for it for at least a second.
  struct awaited_replica {
    broker_id leader;
    broker_id replica;            // the leader itself: its own fsync
    std::int32_t partitions = 0;  // 0: a shard of the leader is stalled, so they are unknown
    std::int64_t longest_wait_ms = 0;
  };

  std::map<broker_id, broker_ids> excluded;  // with the leaders that reported each
  std::set<broker_id> unresponsive;          // to the active controller, without evidence that the process has exited
  std::set<broker_id> stale;                 // they do not apply the metadata log
  std::vector<slow_follower> slow;
  std::vector<awaited_replica> awaited;

  // "is not responding". Empty unless the controller keeps this broker from leading.
  std::string condition_of(broker_id id) const;
  // The same, or the leader's own reason to keep the follower out of its ISRs.
  std::string condition_of(broker_id follower, broker_id leader) const;
  // The brokers that any of the evidence is against.
  std::set<broker_id> suspects() const;
};

sick_brokers merge_views(const std::vector<sick_brokers>& views);

// All except stale metadata, which has its own finding.
std::vector<node_problem> sick_broker_problems(const sick_brokers& sick);

}  // namespace jackdaw::admin
