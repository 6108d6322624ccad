#include "transaction_markers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/coordinator/transactions/transaction_messages.hpp"
#include "jackdaw/migration/log_scan.hpp"
#include "jackdaw/protocol/transaction_marker.hpp"

namespace jackdaw::migration {
namespace {

std::string marker_segment_content(const std::vector<missing_marker>& markers, offset base, leader_epoch epoch,
                                   raft_term term, timestamp_ms now) {
  std::string content;
  for (const auto& m : markers) {
    auto bytes =
        protocol::encode_marker({m.producer, m.epoch, static_cast<std::int32_t>(term.value()), m.commits}, now);
    protocol::mutable_batch batch(bytes);
    batch.set_base_offset(base);
    batch.set_leader_epoch(epoch);
    content += as_text(bytes);
    ++base;
  }
  return content;
}

bool is_retired_by(const directory_changes& changes, const std::string& name) {
  return std::ranges::find(changes.retired, name) != changes.retired.end();
}

// Kafka recovers a segment without an offset index even after a clean shutdown, which updates the producer state, the
// transaction index and the leader epochs. The indexes exist if the new segment replaces an empty one.
void add_unindexed_segment(log::disk& disk, directory_changes& changes, const std::string& stem, std::string content) {
  for (const auto* suffix : {".index", ".timeindex", ".txncrc", ".txnindex"}) {
    auto name = stem + suffix;
    if (!is_retired_by(changes, name) && disk.exists(changes.directory + '/' + name))
      changes.retired.push_back(std::move(name));
  }
  changes.written.push_back({stem + ".log", std::move(content)});
}

}  // namespace

marker_map missing_markers(const coordinator::state_source& from) {
  marker_map markers;
  for (const auto& [id, t] : from.state.transactions().all()) {
    if (!coordinator::is_prepared(t->state)) continue;
    for (const auto& p : t->partitions) {
      if (from.image.find_partition(p.topic_id, p.partition) == nullptr || coordinator::find_state_topic(p.topic))
        continue;
      markers[p].push_back(
          {t->producer_id, t->producer_epoch, t->state == metadata::transaction_state::prepare_commit});
    }
  }
  return markers;
}

leader_epoch epoch_after_markers(const metadata::partition_state& partition) noexcept {
  return partition.leader_epoch + static_cast<std::int32_t>(partition.replicas.size() + 1);
}

result<void> add_marker_segments(log::disk& disk, const marker_map& markers, const metadata::image& image,
                                 broker_id self, raft_term term, timestamp_ms now,
                                 std::vector<directory_changes>& changes) {
  for (const auto& [p, missing] : markers) {
    const auto& state = *image.find_partition(p.topic_id, p.partition);
    const auto* replica = std::find(state.replicas.begin(), state.replicas.end(), self);
    if (replica == state.replicas.end()) continue;
    const auto epoch = state.leader_epoch + static_cast<std::int32_t>(replica - state.replicas.begin() + 1);
    const auto name = fmt::format("{}-{}", p.topic, p.partition.value());
    for (auto& in : changes) {
      if (is_retired_by(in, name) || !disk.exists(in.directory + '/' + name)) continue;
      const auto end = find_log_end(disk, in.directory + '/' + name);
      if (!end) return end.error();
      add_unindexed_segment(disk, in, fmt::format("{}/{:020}", name, end->end_offset.value()),
                            marker_segment_content(missing, end->end_offset, epoch, term, now));
    }
  }
  return {};
}

}  // namespace jackdaw::migration
