// How a partition's next state follows from the current one and from the wanted change. Every decision about a
// partition goes through here, so that ISR, eligible replicas (KIP-966), moves, leader and epochs always fit together:
//
//   wanted replicas and ISR -> a move whose new replicas are all in sync ends -> replicas that left the ISR while it is
//   below min.insync.replicas become eligible, else none is -> a leader that may not lead any more is replaced ->
//   leader epoch and partition epoch
#pragma once

#include <optional>

#include "cluster_rules.hpp"
#include "jackdaw/controller/longest_logs.hpp"

namespace jackdaw::controller {

// Which replica is to lead: the current leader while it can; the preferred replica if it can; or any replica, even if
// records may be lost: then the one with the longest log, as far as `extents` tells that.
enum class leader_choice { keep, preferred, unclean };

// Nothing if nothing changes. `wanted` is `before` with other replicas, moves, ISR or recovery.
std::optional<metadata::partition_state> next_state(cluster_rules& rules, const metadata::topic& topic,
                                                    const metadata::partition_state& before,
                                                    metadata::partition_state wanted,
                                                    leader_choice choice = leader_choice::keep,
                                                    const replica_extents* extents = nullptr);

// Whether the partition may have to change because brokers came or went. Cheap; true if in doubt.
bool may_be_out_of_line(const cluster_rules& rules, const metadata::partition_state& state);

// Brings the partition in line with the active brokers: others leave the ISR, and a replica that can leads.
std::optional<metadata::partition_state> in_line(cluster_rules& rules, const metadata::topic& topic,
                                                 const metadata::partition_state& before,
                                                 leader_choice choice = leader_choice::keep,
                                                 const replica_extents* extents = nullptr);
// A broker says where its replica is, or what has become of it: a directory's id, or one of those that are none
// (metadata/replica_directories.hpp).
std::optional<metadata::partition_state> with_replica_in(cluster_rules& rules, const metadata::topic& topic,
                                                         const metadata::partition_state& before, broker_id broker,
                                                         const uuid& where);

// Whether the last leader came back, maybe with less than it had, so that logs are compared before one leads. A
// partition without a leader says so by `leader_recovering`.
bool is_last_leader_in_doubt(const metadata::partition_state& state);

// Whether none of these replicas may have all acknowledged records, though one of `state` has.
bool leaves_records_behind(const metadata::partition_state& state, const metadata::broker_list& replicas);

// A replica whose broker is active, and hasn't said in time how long its log is: it may be the longest. -1: none.
broker_id first_silent(const cluster_rules& rules, const metadata::partition_state& state,
                       const replica_extents& extents);

}  // namespace jackdaw::controller
