#include "fetch_position.hpp"

#include <algorithm>

namespace jackdaw::broker {

using protocol::error_code;

namespace {

// A mirror's leader can append in the epoch of a follower's longer log. A fetch that was told to truncate would then
// match when it is read again, and count for the high watermark. So a follower's first fetch from a new leader must not
// be beyond the records that the leader already had, or that are committed.
offset first_fetch_limit(const partition& p, const reader_identity& reader) {
  const auto* l = p.as_leading();
  if (l == nullptr || !reader.is_replica() || l->core.follower_end(reader.replica)) return p.log().log_end_offset();
  return std::max(l->core.epoch_start(), l->core.high_watermark());
}

}  // namespace

error_code check_epoch(leader_epoch asked, leader_epoch ours) {
  if (asked.value() < 0 || asked == ours) return error_code::none;  // Kafka, too, takes any below 0 for "unknown" here
  return asked < ours ? error_code::fenced_leader_epoch : error_code::unknown_leader_epoch;
}

// An in-sync replica is behind the high watermark only if a leader with write caching, or of the previous release, has
// moved that. It has lost nothing, so it stays in the ISR.
offset acknowledged_offset(const partition& p, const fetch_target& target, const reader_identity& follower) {
  const auto& leader = p.as_leading()->core;
  const offset committed = leader.is_in_sync(follower.replica) ? leader.high_watermark() : offset{0};
  return std::min(target.fetch_offset, std::max(target.stored_end, committed));
}

bool find_divergence(const partition& p, read_item& item, const reader_identity& reader) {
  auto last = item.target.last_fetched_epoch;
  if (last.value() < 0) return false;
  auto end = p.end_of_epoch(last);
  if (end.end_offset.value() < 0) return false;  // this log doesn't know the epoch
  if (p.is_mirror()) {
    end.end_offset = std::min(end.end_offset, first_fetch_limit(p, reader));
    // A consumer may have its epoch from metadata. A follower's is always that of a record.
    if (!reader.is_replica() && p.log().epochs().latest() < last) last = end.epoch;
  }
  if (end.end_offset >= item.target.fetch_offset && end.epoch >= last) return false;
  item.diverging_epoch = end.epoch;
  item.diverging_end_offset = end.end_offset;
  return true;
}

bool has_unknown_epoch(const partition& p, const read_item& item, const read_terms& job) {
  const auto last = item.target.last_fetched_epoch;
  return !job.reader.is_replica() && last.value() >= 0 && p.end_of_epoch(last).end_offset.value() < 0;
}

// A lowered log start offset can expose local records whose leader epochs were discarded, and a divergence among those
// would go undetected.
offset first_replicable_offset(const partition& p, leader_epoch last_fetched) {
  const offset local_start = p.log().local_log_start_offset();
  if (!p.log().config().remote_storage_enable || last_fetched.value() < 0 || p.log().epochs().empty())
    return local_start;
  const auto& first = p.log().epochs().entries().front();
  return last_fetched < first.epoch ? std::max(local_start, first.start_offset) : local_start;
}

}  // namespace jackdaw::broker
