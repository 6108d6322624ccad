// Checks the leader epoch and the fetch offset of a read, for either tier.
#include "partition_reads.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

error_code check_epoch(leader_epoch asked, leader_epoch ours) {
  if (asked.value() < 0 || asked == ours) return error_code::none;  // Kafka, too, takes any below 0 for "unknown" here
  return asked < ours ? error_code::fenced_leader_epoch : error_code::unknown_leader_epoch;
}

// Finds where the reader's log and this one part (KIP-595). False: they don't, as far as the fetch tells.
bool find_parting(const hosted_partition& p, read_item& item) {
  if (item.target.last_fetched_epoch.value() < 0) return false;
  const auto end = p.log->end_offset_for(item.target.last_fetched_epoch);
  if (end.end_offset.value() < 0) return false;  // this log doesn't know the epoch
  if (end.end_offset >= item.target.fetch_offset && end.epoch >= item.target.last_fetched_epoch) return false;
  item.diverging_epoch = end.epoch;
  item.diverging_end_offset = end.end_offset;
  return true;
}

// The client's last record may be of an epoch that this log doesn't know: then its position can't be found here.
bool is_lost(const hosted_partition& p, const read_item& item, const read_job& job) {
  const auto last = item.target.last_fetched_epoch;
  return !job.reader.is_replica() && last.value() >= 0 && p.log->end_offset_for(last).end_offset.value() < 0;
}

}  // namespace

error_code partition_reads::admit(const hosted_partition& p, const fetch_target& target, const read_job& job) const {
  const bool is_leader = p.as_leading() != nullptr;
  if (!is_leader && (job.only_from_leader || !p.is_following())) return error_code::not_leader_or_follower;
  // The follower has learned of the allocation first, and retries.
  if (p.is_placeholder && job.reader.is_replica()) return error_code::unknown_leader_epoch;
  const auto problem = check_epoch(target.current_leader_epoch, p.epoch);
  return problem == error_code::none && job.reader.is_replica() ? roles_.check_replica(p, job.reader, target) : problem;
}

// False: there is nothing to read, and the item says why.
bool partition_reads::find_place(hosted_partition& p, read_item& item, const read_job& job) {
  const offset from = item.target.fetch_offset;
  // A replica has the records before its fetch offset, unless its log and this one part before.
  const bool parts = from >= p.log->log_start_offset() && find_parting(p, item);
  if (!parts && (from < p.log->log_start_offset() || from > p.log->log_end_offset() || is_lost(p, item, job))) {
    item.error = error_code::offset_out_of_range;
    item.high_watermark = item.last_stable_offset = item.log_start_offset = no_offset;
    if (job.reader.is_replica()) {  // the replica learns where it may begin, and where it must end
      item.log_start_offset = p.log->log_start_offset();
      item.last_stable_offset = p.log->log_end_offset();
    }
    return false;
  }
  if (!parts && job.reader.sees_all() && from < p.log->local_log_start_offset()) {
    item.error = error_code::offset_moved_to_tiered_storage;
    item.high_watermark = p.high_watermark();
    item.log_start_offset = p.log->log_start_offset();
    item.last_stable_offset = p.log->local_log_start_offset();  // saves the replica a ListOffsets request
    return false;
  }
  if (!parts && job.reader.is_replica()) {
    item.is_doubted = roles_.fetched(p, job.reader, from) || item.is_doubted;
    deletions_.heard(p, job.reader.replica, item.target.log_start);
  }
  item.high_watermark = p.high_watermark();
  item.last_stable_offset = p.log->last_stable_offset(item.high_watermark);
  item.log_start_offset = p.log->log_start_offset();
  if (!parts && !job.client_rack.empty()) item.preferred_replica = roles_.nearest_replica(p, job.client_rack, from);
  return !parts && item.preferred_replica.value() < 0;
}

}  // namespace jackdaw::broker
