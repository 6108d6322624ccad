#include "jackdaw/log/failback.hpp"

#include <algorithm>

#include "log_upkeep.hpp"

namespace jackdaw::log {
namespace {

// The cleaner offset lags behind the replaced segments, so every inactive segment of a compacted log is suspect.
bool may_be_compacted(const partition_log& log) {
  const auto* state = log_upkeep::state_of(log);
  if (state == nullptr) return false;
  return std::max(state->cleaned_to, log.config().cleanup_compact ? state->last().base() : offset{0}) >
         log.log_start_offset();
}

// A log that skips the common epoch diverged at an earlier, unknown offset.
offset end_of_common_records(const partition_log& log, const failback_fork& fork, std::optional<leader_epoch> last) {
  if (last <= fork.common_epoch) return fork.end;
  const auto own = log.end_offset_for(fork.common_epoch);
  return own.epoch == fork.common_epoch ? std::clamp(own.end_offset, offset{0}, fork.end) : offset{0};
}

}  // namespace

std::optional<failback_plan> plan_failback(const partition_log& log, const failback_fork& fork) {
  if (log.epochs().latest() >= fork.source_epoch) return std::nullopt;
  const offset start = log.log_start_offset();
  const offset end = log.log_end_offset();
  const auto last = end > start ? log.epochs().epoch_at(end - 1) : std::nullopt;
  // Without a source to copy from, only records that certainly diverge are removed.
  if (!fork.can_copy && (!last || fork.end == offset{0})) return std::nullopt;
  const offset to = end_of_common_records(log, fork, last);
  if (end <= to) return std::nullopt;
  const bool keeps_nothing = to <= start || to < log.local_log_start_offset();
  if (!fork.can_copy) return failback_plan{to, keeps_nothing};
  // Compaction may have removed common records in favor of diverged ones, or of a transaction that only this log
  // committed. The second can happen entirely below the fork.
  if (keeps_nothing || may_be_compacted(log)) return failback_plan{offset{0}, true};
  return failback_plan{to, false};
}

}  // namespace jackdaw::log
