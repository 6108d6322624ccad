#include "log_truncation.hpp"

#include <algorithm>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/log/orphans.hpp"
#include "partition.hpp"

namespace jackdaw::broker {

// Records from before a quorum recovery may have been acknowledged by a leader that the recovered metadata lacks.
std::string quarantine_directory(const partition& p, const log_truncation& wanted, timestamp_ms now) {
  const auto end = p.log().log_end_offset();
  const auto start = p.log().local_log_start_offset();
  if (end == start) return {};
  const auto path_for = [&](log::orphan_reason reason) {
    return log::parent_directory(p.log().directory()) + '/' + log::orphan_directory_name(p.name(), reason, now);
  };
  if (wanted.is_failback) return path_for(log::orphan_reason::failback);
  if (p.has_epoch_above(p.epoch())) return path_for(log::orphan_reason::older_copy);
  if (p.health().missing().has(missing_range::cause::refetch)) return {};
  // A restart discards the whole log, and the leader can no longer tell which of the records it ever had.
  const auto at = wanted.restarts ? end - 1 : std::max(wanted.to, start);
  const auto written_in = p.log().epochs().epoch_at(at).value_or(leader_epoch{});
  // A mirror's records have the source's epochs, which say nothing about this cluster's recoveries.
  const bool predates_recovery = !p.is_mirror() && recovery_generation(written_in) < recovery_generation(p.epoch());
  if (!predates_recovery && !wanted.is_unexpected) return {};
  return path_for(predates_recovery ? log::orphan_reason::quorum_recovery : log::orphan_reason::older_copy);
}

}  // namespace jackdaw::broker
