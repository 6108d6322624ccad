// Partitions that nobody leads who surely has all acknowledged records: the replica with the longest log is to lead
// them, so that as few records as possible are lost (KIP-966). How long the logs are is asked of the brokers.
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// Where leader epochs decrease, a partial copy can end in a higher epoch than the complete log. A log therefore
// supersedes the shorter ones that end at or before this offset, in this epoch or a lower one.
struct superseded_prefix {
  offset end{-1};
  leader_epoch highest{};
  auto operator<=>(const superseded_prefix&) const = default;
};

// The greater one has more records (KIP-101): the epoch of the last batch counts before the offset behind it.
struct log_extent {
  leader_epoch last{};  // -1: the log is empty
  offset end{0};        // -1: the broker has no log that it could measure
  superseded_prefix superseded{};
  // Set in an imported cluster, where retention or compaction can have deleted a decrease before this offset.
  offset last_epoch_start{-1};
  // The replica has evidence that its log was longer, such as a checkpoint beyond its end.
  bool has_lost_tail = false;
  auto operator<=>(const log_extent&) const = default;
};

// Of those replicas that told it.
using replica_extents = std::map<broker_id, log_extent>;
using partition_number = std::pair<uuid, partition_id>;
using log_extents = std::map<partition_number, replica_extents>;

// Returns the candidate with the most records. `candidates` must not be empty, and `last_in_sync` is the last known
// ELR. Only the leader decides whether open transactions may lack records. So of equal logs, one that is known to have
// lost its tail wins, then one that was last in sync, and then the first.
broker_id longest_log(const metadata::broker_list& candidates, const replica_extents& extents,
                      const metadata::broker_list& last_in_sync);

// Whether the winner's log equals another one and all those of the last known ELR, and no replica knows of a loss.
bool is_tie(broker_id winner, const replica_extents& extents, const metadata::broker_list& last_in_sync);

// Whether the partition's leader is recovering from an election that may have lost records. The winner of a tie
// recovers too, so that it checks the backup, but it stays in the last known ELR until the partition's next change.
inline bool is_elected_uncleanly(const metadata::partition_state& state) noexcept {
  return state.leader_recovering && state.leader != broker_id{} && !state.last_known_elr.contains(state.leader);
}

// Whether the replica is outside the last known ELR and ends before the last epoch of a longer log. It then either
// follows a later election or is stale and ends before a deleted epoch decrease. The logs do not show which.
bool may_precede_deleted_decrease(broker_id id, const replica_extents& extents,
                                  const metadata::broker_list& last_in_sync);

// Partitions without a leader that would get one by an unclean election, as their topics allow it, and have several
// replicas to choose from; or that have no replica left with a right to lead, though all replicas are there; or whose
// last leader came back after an unclean end, as others did. At most so many. Unless its topic allows an unclean
// election, a partition waits for the `restarting` brokers, whose logs can be the longest.
std::vector<partition_number> partitions_to_measure(const metadata::image& image, const broker_config& config,
                                                    std::size_t most, std::span<const broker_id> restarting = {});

// Elects the longest log in those of these partitions that still need it.
decision<verdict> elect_longest(const metadata::image& image, const broker_config& config, const log_extents& found);

}  // namespace jackdaw::controller
