#include "jackdaw/tier/reconciliation.hpp"

#include <algorithm>

namespace jackdaw::tier {

log_relation relation_to(const metadata::remote_log& remote, const log::leader_epochs& epochs,
                         offset log_end) noexcept {
  if (log_end < remote.end) return log_relation::behind;
  if (remote.ranges.empty() || epochs.empty()) return log_relation::continues;
  const auto& last = remote.ranges.back();
  // If the log starts above that offset, only an older first epoch proves another history.
  const auto local =
      epochs.epoch_at(remote.end - 1).value_or(std::min(epochs.entries().front().epoch, last.last_epoch));
  if (last.last_epoch.value() < 0 || local == last.last_epoch) return log_relation::continues;
  // A replica that copied a compacted log sees an epoch start late, so the epochs of equal logs can differ in a gap.
  // The history is the same if the uploader or a later leader wrote to this log, or if that epoch starts later in it.
  const bool shares_history = std::ranges::any_of(epochs.entries(), [&](const log::epoch_start& e) {
    return e.epoch >= last.upload_epoch || (e.epoch == last.last_epoch && e.start_offset >= remote.end);
  });
  return shares_history ? log_relation::continues : log_relation::diverged;
}

bool lacks_marker(const metadata::remote_log& remote, const log::producer_description& producer) noexcept {
  return !remote.ranges.empty() && producer.transaction_start != no_offset && producer.transaction_start < remote.end;
}

std::vector<transaction_outcome> outcomes_at(offset end, std::span<const log::producer_description> stored,
                                             std::span<const log::aborted_transaction> aborted) {
  std::vector<transaction_outcome> outcomes;
  for (const auto& producer : stored) {
    if (producer.transaction_start == no_offset) continue;
    const bool is_committed = std::ranges::none_of(aborted, [&](const log::aborted_transaction& a) {
      return a.id == producer.id && a.first_offset < end && a.last_offset >= end;
    });
    outcomes.push_back({producer.id, is_committed});
  }
  return outcomes;
}

}  // namespace jackdaw::tier
