#include "jackdaw/broker/readiness.hpp"

#include <chrono>

#include "forwarding.hpp"

namespace jackdaw::broker {
namespace {

// Nodes notice the loss of a controller, and learn of its successor, at different times.
constexpr duration unready_after_partition = std::chrono::seconds(3);

}  // namespace

bool is_outside_cluster(shard& control_shard) {
  auto& state = control_shard.state();
  if (!state.config().is_broker) return false;
  if (!state.is_let_in(*state.image) || state.monitor().self_fenced_since()) return true;
  const auto& outage = state.forwarding->outage();
  const auto since = outage.since();
  return since && outage.status().verdict == outage_verdict::partitioned &&
         state.now.steady >= *since + unready_after_partition;
}

}  // namespace jackdaw::broker
