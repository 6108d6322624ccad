// Continues a mirror after records that its source has deleted. The skipped offsets may have held the markers of the
// mirror's open transactions, so those must be aborted or discarded. Their records are below the new log start offset.
// They may also have held any producer's last batches, so the log must forget all sequence numbers.
#include <algorithm>

#include "jackdaw/protocol/transaction_marker.hpp"
#include "log_housekeeping.hpp"
#include "mirror_appends.hpp"

namespace jackdaw::broker {
namespace {

// Each marker is a separate append on the shard's thread.
constexpr std::size_t skip_markers_max = 1000;

// A follower that has not fetched from this leader may have some of the skipped records, and open transactions among
// them. Only a restart makes it discard those.
bool have_all_followers_fetched(const shard_context& shard, const hosted_partition& p) {
  return std::ranges::all_of(shard.image->find_partition(p.topic_id, p.name.partition)->replicas, [&](broker_id id) {
    return id == shard.node_id() || p.as_leading()->core.follower_end(id).has_value();
  });
}

// A marker without a producer epoch also removes the producer's state, on every replica and in every replay.
std::vector<std::vector<std::byte>> abort_markers_before(const hosted_partition& p, const protocol::batch_view& next) {
  std::vector<std::vector<std::byte>> markers;
  for (const auto& producer : p.log->describe_producers()) {
    auto bytes = protocol::encode_marker({producer.id, producer_epoch{}, producer.coordinator_epoch, false},
                                         next.max_timestamp());
    protocol::mutable_batch marker(bytes);
    marker.set_base_offset(p.log->log_end_offset() + std::ssize(markers));
    marker.set_leader_epoch(next.leader_epoch());
    markers.push_back(std::move(bytes));
  }
  return markers;
}

}  // namespace

bool mirror_appends::pass_skipped_offsets(hosted_partition& p, bytes_view batches, offset source_start,
                                          std::string& problem) {
  const offset end = p.log->log_end_offset();
  const protocol::batch_view next(batches);
  // DeleteRecords can leave the log start offset inside a batch, which the source then returns whole.
  const bool only_marks_start = next.record_count() == 0 && next.next_offset() == source_start;
  if (next.base_offset() <= end && !only_marks_start) return true;
  const offset skipped_end = std::min(next.base_offset(), source_start);
  auto markers = abort_markers_before(p, next);
  // The records go first, so that no consumer sees a committed transaction as partly aborted.
  advance_log_start(p, source_start);
  if (p.log->log_start_offset() < end || std::ssize(markers) > skipped_end - end || markers.size() > skip_markers_max ||
      !have_all_followers_fetched(shard_, p)) {
    if (housekeeping_.is_in_round() || p.log->is_truncating() || p.must_sync_to != offset{0}) return false;
    return restart_log(p, only_marks_start ? source_start : skipped_end, problem) && !only_marks_start;
  }
  return std::ranges::all_of(markers, [&](std::vector<std::byte>& marker) {
    return append_batches(p, marker, log::append_origin::replication, problem);
  });
}

}  // namespace jackdaw::broker
