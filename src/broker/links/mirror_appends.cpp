#include "mirror_appends.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <span>

#include "jackdaw/log/mirrored_batches.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/transaction_marker.hpp"
#include "mirror_partitions.hpp"
#include "partitions/requests/marker_batch.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int64_t mirror_backlog_bytes = 8 << 20;

struct source_progress final : partition_attachment {
  leader_epoch fork_epoch;  // a failback or a recopy changes the source
  offset log_start{0};
};

link::mirror_position mirror_position_of(const partition& p) {
  const offset end = p.log().log_end_offset();
  const bool is_behind = p.high_watermark() < end && p.readers().unseen.total() > mirror_backlog_bytes;
  return {.local_epoch = p.epoch(),
          .log_start = p.log().log_start_offset(),
          .high_watermark = p.high_watermark(),
          .last_stable = p.last_stable_offset(),
          .log_end = end,
          .last_epoch = p.last_record_epoch(),
          .is_backlogged = is_behind || !p.may_start(operation::roll),
          .source_log_start = known_source_start(p)};
}

// The epoch history does not cover a transaction's first records if they were deleted. Its producer then shows its
// origin: only foreign producers have no epoch, and this cluster never issues the distinct IDs.
bool began_in_source(const log::partition_log& log, const log::producer_description& producer) {
  const auto& foreign = log.config().foreign;
  if (producer.epoch.value() < 0 || (producer.id >= foreign.distinct_first && producer.id < foreign.distinct_end))
    return true;
  const auto epoch = log.epochs().epoch_at(std::max(producer.transaction_start, log.log_start_offset()));
  return epoch.value_or(leader_epoch{}) < foreign.below_epoch;
}

}  // namespace

offset known_source_start(const partition& p) {
  const auto* known = p.find_attachment<source_progress>();
  return known != nullptr && known->fork_epoch == applied_fork_epoch(p) ? known->log_start : offset{0};
}

partition* mirror_appends::find_led(const partition_key& key) {
  if (!metadata::is_read_only_mirror(*shard_.image, key.topic_id)) return nullptr;
  auto* p = partitions_.find_open(key);
  if (p == nullptr) partitions_.open_if_led(key);
  return p != nullptr && p->as_leading() != nullptr && p->is_mirror() ? p : nullptr;
}

std::optional<link::mirror_position> mirror_appends::position(const partition_key& key) {
  const auto* p = find_led(key);
  return p == nullptr ? std::nullopt : std::optional(mirror_position_of(*p));
}

link::mirror_outcome mirror_appends::append(const partition_key& key, const link::mirror_write& write) {
  auto* p = find_led(key);
  if (p == nullptr) return {};
  link::mirror_outcome outcome;
  const bool is_mirroring = shard_.image->find_mirror(key.topic_id)->state == metadata::mirror_state::mirroring;
  const bool applies = is_mirroring && p->may_start(operation::append) && p->log().log_end_offset() == write.from;
  const bool is_appended = applies && (write.batches.empty() || append_mirrored(*p, write, outcome.problem));
  if (is_appended) advance_log_start(*p, write.wanted_log_start());
  // Only a protected mirror needs the offset. Once stored, it stays current, because protection can be enabled again.
  if (is_appended && (write.keep_from || p->find_attachment<source_progress>() != nullptr)) {
    auto& known = p->attachment<source_progress>();
    known.fork_epoch = applied_fork_epoch(*p);
    known.log_start = write.source_log_start;
  }
  outcome.position = mirror_position_of(*p);
  // A busy log needs a backoff. Without one, an idle source would never repeat a response that had no records.
  const offset end = outcome.position->log_end;
  if (applies && !is_appended && outcome.problem.empty() && (end == write.from || end < write.source_log_start))
    outcome.position->is_backlogged = true;
  return outcome;
}

bool mirror_appends::append_mirrored(partition& p, const link::mirror_write& write, std::string& problem) {
  const log::mirror_bounds bounds{write.source_log_start, p.epoch(), applied_fork_epoch(p)};
  const auto plan = log::plan_mirrored_append(p.log(), write.batches, bounds, reader_);
  if (!plan) {
    problem = plan.error().detail;
    return false;
  }
  if (plan->restart_at && !restart_log(p, *plan->restart_at, problem)) return false;
  const bool skips = !plan->restart_at && write.from > offset{0} && write.from < write.source_log_start;
  if (skips) {
    const auto first = plan->pieces.front();
    const bool may_append = write.keep_from ? leave_gap(p, first, write.source_log_start, problem)
                                            : pass_skipped_offsets(p, first, write.source_log_start, problem);
    if (!may_append) return false;
  }
  return std::ranges::all_of(plan->pieces, [&](mutable_bytes piece) {
    return append_batches(p, piece, log::append_origin::replication, problem, write.late_arrival);
  });
}

// Followers then fetch below the log start offset, and restart their logs too.
bool mirror_appends::restart_log(partition& p, offset start, std::string& problem) {
  if (!p.may_start(operation::truncation)) return false;
  const auto restarted = partitions_.restart_log(p, start);
  if (!restarted && restarted.error().code != errc::busy) problem = restarted.error().detail;
  return restarted && p.as_leading() != nullptr;
}

bool mirror_appends::append_batches(partition& p, mutable_bytes batches, log::append_origin origin,
                                    std::string& problem, std::optional<timestamp_ms> source_arrival) {
  auto outcome = p.append(batches, p.options_for(origin, source_arrival));
  if (!outcome.ok() && outcome.storage != errc::busy) problem = std::move(outcome.message);
  return outcome.ok();
}

void mirror_appends::advance_log_start(partition& p, offset start) {
  const offset before = p.log().log_start_offset();
  static_cast<void>(p.set_log_start(std::min(start, p.high_watermark()), start_reason::source));
  // Otherwise followers learn of it only when their fetch times out.
  if (p.log().log_start_offset() != before) partitions_.cursors().wake(p);
}

bool mirror_appends::abort_mirrored_transactions(partition& p) {
  if (!p.may_start(operation::append)) return false;
  for (const auto& producer : p.log().describe_producers()) {
    if (producer.transaction_start == no_offset || !began_in_source(p.log(), producer)) continue;
    const auto marker = marker_batch({producer.id, producer.epoch, producer.coordinator_epoch, false}, shard_.now.wall);
    std::string problem;
    if (!append_batches(p, {marker->data(), marker->size()}, log::append_origin::coordinator, problem)) return false;
    shard_.log(log_component::partitions, log_level::info,
               fmt::format("Aborted an open transaction of the source cluster (partition={} producer_id={} "
                           "first_offset={})",
                           log::directory_name(p.name()), producer.id.value(), producer.transaction_start.value()));
  }
  return true;
}

// ---- records that the source has deleted. The skipped offsets may have held the markers of the mirror's open
// transactions, so those must be aborted or discarded. They may also have held any producer's last batches, so the log
// must forget all sequence numbers.

namespace {

// Each marker is a separate append on the shard's thread.
constexpr std::size_t skip_markers_max = 1000;

// A follower that has not fetched from this leader may have some of the skipped records, and open transactions among
// them. Only a restart makes it discard those.
std::optional<broker_id> find_absent_follower(const shard_context& shard, const partition& p) {
  for (const broker_id id : shard.image->find_partition(p.topic_id(), p.name().partition)->replicas) {
    if (id != shard.node_id() && !p.as_leading()->core.follower_end(id)) return id;
  }
  return std::nullopt;
}

bool has_open_transaction(const log::producer_description& producer) { return producer.transaction_start != no_offset; }

// Where the skipped offsets end. DeleteRecords can leave the log start offset inside a batch, which the source then
// returns whole. An empty batch that only marks the log start offset can be omitted.
offset end_of_skip(const protocol::batch_view& next, offset source_start) {
  const bool only_marks_start = next.record_count() == 0 && next.next_offset() == source_start;
  return only_marks_start ? source_start : std::min(next.base_offset(), source_start);
}

// A marker without a producer epoch also removes the producer's state, on every replica and in every replay.
std::vector<std::vector<std::byte>> abort_markers_before(const partition& p, const protocol::batch_view& next,
                                                         std::span<const log::producer_description> producers) {
  std::vector<std::vector<std::byte>> markers;
  for (const auto& producer : producers) {
    auto bytes = protocol::encode_marker({producer.id, producer_epoch{}, producer.coordinator_epoch, false},
                                         next.max_timestamp());
    protocol::mutable_batch marker(bytes);
    marker.set_base_offset(p.log().log_end_offset() + std::ssize(markers));
    marker.set_leader_epoch(next.leader_epoch());
    markers.push_back(std::move(bytes));
  }
  return markers;
}

}  // namespace

bool mirror_appends::pass_skipped_offsets(partition& p, bytes_view batches, offset source_start, std::string& problem) {
  const offset end = p.log().log_end_offset();
  const protocol::batch_view next(batches);
  const offset skip_end = end_of_skip(next, source_start);
  if (skip_end <= end) return true;
  auto markers = abort_markers_before(p, next, p.log().describe_producers());
  // The records go first, so that no consumer sees a committed transaction as partly aborted.
  advance_log_start(p, source_start);
  if (p.log().log_start_offset() < end || std::ssize(markers) > std::min(next.base_offset(), skip_end) - end ||
      markers.size() > skip_markers_max || find_absent_follower(shard_, p)) {
    return restart_log(p, skip_end, problem) && skip_end <= next.base_offset();
  }
  return std::ranges::all_of(markers, [&](std::vector<std::byte>& marker) {
    return append_batches(p, marker, log::append_origin::replication, problem);
  });
}

// A restart would delete the records, so this waits where pass_skipped_offsets() restarts the log.
bool mirror_appends::leave_gap(partition& p, bytes_view batches, offset source_start, std::string& problem) {
  const protocol::batch_view next(batches);
  const std::int64_t skipped = end_of_skip(next, source_start) - p.log().log_end_offset();
  if (skipped <= 0) return true;
  if (const auto absent = find_absent_follower(shard_, p)) {
    problem = fmt::format(
        "waiting for the replica on broker {}, which may hold some of the skipped offsets; start that broker or "
        "reassign the partition, before the source deletes more records",
        absent->value());
    return false;
  }
  auto producers = p.log().describe_producers();
  if (const auto open = std::ranges::count_if(producers, has_open_transaction); open > skipped) {
    problem = fmt::format(
        "the source deleted {} offsets before they were copied, too few to abort the {} open transactions of this "
        "protected mirror; to delete its records and continue, set jackdaw.deletion.protection=false on it",
        skipped, open);
    return false;
  }
  // Producers whose markers do not fit keep their last sequence numbers.
  std::ranges::stable_sort(producers, std::ranges::greater{}, has_open_transaction);
  const auto fitting = std::min(producers.size(), static_cast<std::size_t>(skipped));
  producers.resize(std::min(fitting, skip_markers_max));
  for (auto& marker : abort_markers_before(p, next, producers)) {
    if (!append_batches(p, marker, log::append_origin::replication, problem)) return false;
  }
  // The fetcher repeats the write for the remaining markers.
  return fitting <= skip_markers_max && p.log().log_end_offset() <= next.base_offset();
}

}  // namespace jackdaw::broker
