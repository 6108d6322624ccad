#include "aged_source.hpp"

#include <algorithm>
#include <string>

#include "entry/shard_state.hpp"
#include "files_of_logs.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "mirror_watch.hpp"
#include "plant_frames.hpp"

namespace jackdaw::sim {
namespace {

constexpr leader_epoch epoch_before_restore{100};

// The broker does not repeat a row that only has a new high watermark or log start offset.
bool is_sent_again(const protocol::fetch_response::partition_data& row) {
  return row.error_code != protocol::error_code::none || (row.records && row.records->size != 0);
}

std::int64_t retention_bytes_of(const topic_plan& topic) {
  for (const auto& [name, value] : topic.configs) {
    if (name == "retention.bytes") return std::stoll(value);
  }
  return -1;
}

std::int64_t stored_bytes_from(sim_node& n, const std::string& directory, offset start) {
  const auto bytes = bytes_of_log(n.disk(), directory);
  std::int64_t sum = 0;
  protocol::batch_iterator at(bytes);
  for (auto batch = at.next(); batch && *batch; batch = at.next()) {
    if ((*batch)->base_offset() >= start) sum += static_cast<std::int64_t>((*batch)->size_bytes());
  }
  return sum;
}

}  // namespace

aged_source::aged_source(world& source)
    : world_(source),
      random_(source.source(11)),
      has_old_epochs_(source.scenario().link->happens("old_epochs", random_)),
      restored_end_(span_of{0, 150}.draw(random_)),
      logs_(source.log_count()) {
  world_.rewrite_link_responses(
      [this](broker_id node, const frame_ptr& request, frame_ptr frame) { return rewrite(node, request, frame); });
  // Periodic samples are not enough: retention counts an uncommitted tail, which can be truncated a moment later.
  world_.time().observe_steps([this] {
    check_log_starts(world_);
    check_log_starts(*world_.peer());
  });
}

aged_source::~aged_source() {
  world_.time().observe_steps({});
  world_.rewrite_link_responses({});
}

void aged_source::check_log_starts(world& cluster) {
  const bool is_source = &cluster == &world_;
  for (const auto& n : cluster.brokers()) {
    if (!n->is_up()) continue;
    for (const auto& topic : cluster.topics()) {
      for (std::int32_t p = 0; p < topic.partitions; ++p) {
        const auto log = topic.first + static_cast<log_number>(p);
        auto& highest = is_source ? logs_[log].start : logs_[log].mirror_start;
        const auto* hosted = n->find_log(topic.id, partition_id{p});
        if (hosted == nullptr || hosted->log().log_start_offset() <= highest) continue;
        // A power failure can remove a follower's first segments, which it then fetches again.
        if (!is_source && hosted->as_leading() == nullptr) continue;
        highest = hosted->log().log_start_offset();
        cluster.facts().add(
            log_start_advanced{n->id().value(), log, highest, stored_bytes_from(*n, hosted->log().directory(), highest),
                               is_source && has_retention ? retention_bytes_of(cluster.topic_of(log)) : -1});
        // The deletion is justified, or the run has failed.
        if (is_source) cluster.facts().add(records_deleted{log, highest});
      }
    }
  }
}

frame_ptr aged_source::rewrite(broker_id node, const frame_ptr& request, frame_ptr frame) {
  const auto change = [&](const protocol::fetch_request& fetch, protocol::fetch_response& response) {
    if (response.error_code != protocol::error_code::none || withhold(node, fetch, response)) return;
    for (const auto& entry : response.responses) {
      const auto topic = std::ranges::find_if(
          world_.topics(), [&](const auto& t) { return t.id == entry.topic_id || t.name == entry.topic; });
      for (const auto& row : entry.partitions) {
        if (topic == world_.topics().end() || !row.records) continue;
        const auto records = row.records->bytes();
        send_batches(logs_.at(topic->first + static_cast<log_number>(row.partition_index.value())),
                     {const_cast<std::byte*>(records.data()), records.size()});
      }
    }
  };
  // The batches are changed in place, so in a copy.
  return changed_answer<protocol::fetch_request, protocol::fetch_response>(request, copy_of(frame->view()), change);
}

// Kafka responds with a throttle time and no partitions, creates no session, and reports the withheld rows later. This
// broker considers them sent, so a session that has lost one is evicted instead.
bool aged_source::withhold(broker_id node, const protocol::fetch_request& request, protocol::fetch_response& response) {
  const bool is_incremental = request.session_epoch > 0;
  if (throttles_all || (!response.responses.empty() && world_.scenario().link->happens("throttled", random_))) {
    for (const auto& entry : response.responses) {
      if (is_incremental && !std::ranges::all_of(entry.partitions, is_sent_again))
        outdated_sessions_.emplace(node, request.session_id);
    }
    response.throttle_time_ms = static_cast<std::int32_t>(span_of{10, 300}.draw(random_));
    if (!is_incremental) response.session_id = 0;
    world_.struck("link: throttled Fetch");
  } else if (is_incremental && outdated_sessions_.erase({node, request.session_id}) != 0) {
    response.error_code = protocol::error_code::fetch_session_id_not_found;
    response.session_id = 0;
  } else {
    return false;
  }
  response.responses.clear();
  return true;
}

void aged_source::send_batches(source_log& log, mutable_bytes records) {
  for (protocol::batch_iterator rest(records); rest.remaining() != 0;) {
    const auto position = rest.position();
    const auto found = rest.next();
    if (!found || !*found) return;
    const auto& batch = **found;
    for (offset at = batch.base_offset(); at < batch.next_offset(); at = at + 1) log.sent.insert(at);
    const auto epoch = sent_epoch(batch.base_offset(), batch.leader_epoch());
    if (epoch < leader_epoch{0}) world_.struck("link: batch without a leader epoch");
    if (epoch == epoch_before_restore) world_.struck("link: batch from before a restore");
    protocol::mutable_batch(records.subspan(position, batch.size_bytes())).set_leader_epoch(epoch);
  }
}

// After a restore the epochs start at 0 again. Kafka's cleaner writes batches with epoch -1.
leader_epoch aged_source::sent_epoch(offset base, leader_epoch stored) const {
  if (!has_old_epochs_) return stored;
  if (base.value() / 16 % 4 == 1) return leader_epoch{-1};
  return base < restored_end_ ? epoch_before_restore : stored;
}

void aged_source::translate_epochs(log_summary& source, const log_summary& mirror) const {
  const auto is_common = [start = std::max(source.start, mirror.start)](const auto& b) { return b.next > start; };
  const auto first = std::ranges::find_if(mirror.batches, is_common);
  if (!has_old_epochs_ || first == mirror.batches.end()) return;
  // It can have the epoch of a batch that has been deleted since.
  auto highest = std::max(first->epoch, leader_epoch{0});
  for (auto& b : source.batches) {
    if (is_common(b)) b.epoch = highest = std::max(highest, sent_epoch(b.base, b.epoch));
  }
}

void aged_source::report_skips(world& destination, const mirror_watch& watch) const {
  for (log_number log = 0; log < world_.log_count(); ++log) {
    const auto total = watch.mirror_of(log)->skips_of(partition_id{world_.partition_of(log).second}).offsets;
    if (total > 0) destination.struck("link: skipped offsets");
    destination.facts().add(skips_compared{log, watch.first_committed(log), watch.committed(log), logs_[log].start,
                                           logs_[log].sent, watch.skipped(log), total});
  }
}

}  // namespace jackdaw::sim
