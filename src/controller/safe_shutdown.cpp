#include "jackdaw/controller/safe_shutdown.hpp"

#include <algorithm>
#include <set>

#include "cluster_rules.hpp"
#include "jackdaw/base/replica_counts.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

struct shutdown_blockers {
  std::string partition;
  bool can_catch_up = false;  // an active broker has an out-of-sync replica of a blocking partition
};

shutdown_blockers find_shutdown_blockers(const metadata::image& image, const broker_config& config, broker_id self) {
  shutdown_blockers found;
  cluster_rules rules(image, config);
  metadata::visit_allocated_partitions(
      image, [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
        if (!state.isr.contains(self)) return;
        const auto required = resolve_min_isr(rules.demands_of(topic).min_insync_replicas, state.replication_factor());
        // Waiting cannot help a partition that needs all of its replicas.
        if (std::ssize(state.replicas) <= required) return;
        int remaining = 0;
        bool has_lagging_replica = false;
        for (const broker_id id : state.replicas) {
          if (id == self || !rules.is_active(id)) continue;
          if (state.isr.contains(id)) ++remaining;
          has_lagging_replica |= !state.isr.contains(id);
        }
        if (remaining >= required) return;
        if (found.partition.empty()) found.partition = std::string(topic.name()) + '-' + std::to_string(p.value());
        found.can_catch_up |= has_lagging_replica;
      });
  return found;
}

// Brokers that stop together would each count on the other. Different delays let one see the other's shutdown first.
duration shutdown_stagger(const metadata::image& image, broker_id self) {
  int rank = 0;
  int count = 0;
  for (const auto& [id, broker] : image.brokers()) {
    ++count;
    if (id < self) ++rank;
  }
  return std::chrono::milliseconds(10'000 * rank / std::max(count, 10));
}

}  // namespace

bool should_report_lag(const metadata::image& image, broker_id id) {
  std::set<broker_id> lagging;
  metadata::visit_allocated_partitions(
      image, [&](const metadata::topic&, partition_id, const metadata::partition_state& state) {
        if (state.leader == broker_id{} || state.isr.size() == state.replicas.size()) return;
        for (const broker_id replica : state.replicas) {
          if (!state.isr.contains(replica) && !state.adding_replicas.contains(replica)) lagging.insert(replica);
        }
      });
  if (!lagging.contains(id)) return false;
  for (const auto& [other, broker] : image.brokers()) {
    if (is_active(image, other) && (other < id || !lagging.contains(other))) return true;
  }
  return false;
}

shutdown_gate::action shutdown_gate::poll(const metadata::image& image, const broker_config& config,
                                          bool has_controller, time_point now) {
  auto blockers = find_shutdown_blockers(image, config, self_);
  blocking_partition_ = std::move(blockers.partition);
  if (blocking_partition_.empty()) {
    last_progress_ = now;
    if (!safe_since_) safe_since_ = now;
    return now >= std::min(deadline_, *safe_since_ + shutdown_stagger(image, self_)) ? action::proceed : action::wait;
  }
  safe_since_.reset();
  // An ISR cannot expand without a controller.
  if (blockers.can_catch_up && has_controller) last_progress_ = now;
  return now >= std::min(deadline_, last_progress_ + offline_timeout) ? action::give_up : action::wait;
}

}  // namespace jackdaw::controller
