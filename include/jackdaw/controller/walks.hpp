// Changes of very many partitions, in steps that each cost little: after a broker came, went or changed, and to give
// partitions back to their preferred leaders. Nothing is remembered between the steps but a cursor, so a controller
// that has just begun walks from the beginning, and a walk that is done again changes nothing.
//
// `image` is the newest state at each step: with the decisions of the steps before.
#pragma once

#include <cstddef>
#include <optional>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// The partition to go on with. Partitions come in the order of topic ids, then of numbers.
struct partition_cursor {
  uuid topic;
  partition_id partition{0};
  bool operator==(const partition_cursor&) const = default;
};

struct walk_cursor {
  bool leaders_are_done = false;  // the second pass
  partition_cursor at;
  bool operator==(const walk_cursor&) const = default;
};

// A step ends with whichever comes first.
struct walk_limits {
  std::size_t changes = 5000;       // records
  std::size_t partitions = 50'000;  // looked at
};

template <class Cursor>
struct walked {
  std::optional<Cursor> next;  // nothing: the walk is over
};

// Brings partitions in line with which brokers are active (registered, neither fenced nor shutting down), in two
// passes: first those that need another leader, because that is what clients wait for, then those whose ISR or eligible
// replicas alone change.
//
// - An inactive leader gives way to the first active replica in the ISR, or in the ELR if the ISR is empty (KIP-966).
//   If there is none, and unclean.leader.election.enable holds for the topic, any active replica leads, marked as
//   recovering; else the partition has no leader. A broker that shuts down leads on where no other replica can, until
//   it is fenced. So does an unreachable broker where its fast failover policy requires it (silent_brokers.hpp).
// - Inactive brokers leave the ISR, all but the last one. Where the cluster keeps eligible replicas the last one
//   leaves, too, and is eligible. Brokers that came back from an unclean end leave ISR and ELR.
// - A partition without a leader gets one as soon as a replica can lead it.
// - Active brokers join the ISR of unallocated partitions.
//
// To be walked from the beginning, by the active controller, when it begins, and after every fence_broker,
// unfence_broker, begin_shutdown, register_broker, unregister_broker, and change of min.insync.replicas or
// unclean.leader.election.enable. A walk that is under way then starts over.
//
// While no broker at all is active there is nothing to do.
decision<walked<walk_cursor>> reconcile_partitions(const metadata::image& image, const broker_config& config,
                                                   const walk_cursor& from, const walk_limits& limits = {});

// Whether a broker that shuts down may go: it leads no partition that another broker in the ISR could lead. Looks at
// all partitions; to be called when the walk after begin_shutdown is over.
bool may_shut_down(const metadata::image& image, broker_id id);

// Gives partitions back to their preferred leaders, where those are active and in the ISR. Does nothing while
// auto.leader.rebalance.enable is off. To be walked every leader.imbalance.check.interval.seconds.
decision<walked<partition_cursor>> balance_leaders(const metadata::image& image, const broker_config& config,
                                                   const partition_cursor& from, const walk_limits& limits = {});

}  // namespace jackdaw::controller
