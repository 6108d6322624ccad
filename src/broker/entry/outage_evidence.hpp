// Decides whether a broker without an active controller is in a quorum outage or behind a network partition.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::broker {

enum class node_report : std::uint8_t {
  has_controller,
  no_controller,
  starting,  // has no controller, and serves no clients until it has one
  down,      // its host refuses connections
};

enum class outage_verdict : std::uint8_t {
  unconfirmed,  // a quorum may exist among the nodes that do not respond
  confirmed,    // no coordinator can give a member's partitions to another member
  partitioned,  // another node has an active controller
};

struct outage_status {
  outage_verdict verdict = outage_verdict::unconfirmed;
  std::set<broker_id> unavailable_brokers{};  // that FindCoordinator should not return
  bool operator==(const outage_status&) const = default;
};

struct outage_evidence {
  broker_id self;
  std::set<broker_id> voters{};
  std::set<broker_id> brokers{};  // including fenced ones, which an unreachable controller may have unfenced
  std::map<broker_id, node_report> reports{};  // of other nodes; none for a node that does not respond
};

outage_status assess_outage(const outage_evidence& evidence);

}  // namespace jackdaw::broker
