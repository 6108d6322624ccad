#include "transaction_outcome.hpp"

#include <algorithm>
#include <set>

#include "marker_ranges.hpp"

namespace jackdaw::broker {

// Without a list, such a commit may be of any of the producer's transactions, and its time is from its leader's clock.
log::logged_marker as_evidence(log::logged_marker marker) {
  if (marker.commits != true || !marker.partitions.empty() || marker.raises_epoch) return marker;
  marker.commits.reset();
  marker.timestamp = add_ms(marker.timestamp, node_clock_skew_max_ms);
  return marker;
}

// The commit belongs to the open transaction exactly if this partition has not received its marker.
marker_evidence evidence_of_commit(const undecided_transaction& t, timestamp_ms decided_at) {
  const auto& previous = t.earlier.last;
  if (!previous || previous->epoch != t.epoch)
    return t.earlier.is_first_of_epoch ? marker_evidence::committed : marker_evidence::ambiguous;
  if (previous->timestamp == decided_at) return marker_evidence::unrelated;
  if (previous->timestamp > t.latest_time || decided_at > t.latest_time) return marker_evidence::ambiguous;
  // Only a marker with a list is known to have the coordinator's time.
  const auto skew_ms = previous->partitions.empty() ? node_clock_skew_max_ms : 0;
  if (previous->timestamp > add_ms(decided_at, skew_ms))
    return previous->commits ? marker_evidence::unrelated : marker_evidence::ambiguous;
  const bool is_later = decided_at > add_ms(previous->timestamp, skew_ms);
  return is_later && decided_at >= t.compacted_before ? marker_evidence::committed : marker_evidence::ambiguous;
}

marker_evidence evidence_of(const undecided_transaction& t, const log::logged_marker& marker) {
  using enum marker_evidence;
  const bool is_listed = marker_lists(marker.partitions, t.partition);
  const bool is_unclear = !marker.commits || (*marker.commits && !marker_covers(marker.partitions, t.partition));
  // Only one transaction ends with a given increase of the epoch. A list excludes a transaction that was hanging.
  if (marker.epoch.value() == t.epoch.value() + 1) {
    if (is_unclear) return ambiguous;
    if (!marker.partitions.empty() && !is_listed) return unrelated;
    return marker.commits == true ? committed : aborted;
  }
  if (marker.epoch != t.epoch) return unrelated;
  if (is_unclear) return evidence_of_commit(t, marker.timestamp) == unrelated ? unrelated : ambiguous;
  return marker.commits == true && is_listed ? evidence_of_commit(t, marker.timestamp) : unrelated;
}

marker_evidence evidence_of_all(const undecided_transaction& t, std::span<const log::logged_marker* const> markers) {
  // The markers of one commit share its timestamp, so one that covers this partition speaks for the others.
  std::set<timestamp_ms> covered;
  // A later marker shows that all markers of earlier transactions were written.
  timestamp_ms newest{INT64_MIN};
  const auto has_list = [&t](const log::logged_marker* m) { return m->epoch == t.epoch && !m->partitions.empty(); };
  for (const auto* m : markers) {
    if (!has_list(m)) continue;
    if (marker_covers(m->partitions, t.partition)) covered.insert(m->timestamp);
    if (m->timestamp <= t.latest_time) newest = std::max(newest, m->timestamp);
  }
  auto evidence = marker_evidence::unrelated;
  for (const auto* m : markers) {
    const bool is_explained = covered.contains(m->timestamp) || (has_list(m) && m->timestamp < newest);
    if (marker_covers(m->partitions, t.partition) || !is_explained) evidence = std::max(evidence, evidence_of(t, *m));
  }
  return evidence;
}

}  // namespace jackdaw::broker
