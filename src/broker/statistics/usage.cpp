#include "usage.hpp"

#include <algorithm>
#include <unordered_map>

namespace jackdaw::broker {
namespace {

template <class Row>
void accumulate_lag(Row& sum, const statistics_response::offset_lag& one) {
  sum.lag += one.lag;
  sum.lag_ms = std::max(sum.lag_ms, one.lag_ms);
  sum.stuck += one.stuck;
}

class usage_builder {
 public:
  usage_builder(const statistics_view& view, timestamp_ms now) : view_(view), now_(now) {
    if (!view.query.include_topics) return;
    out_.topic_usages.resize(view.topics.size());
    if (view.query.topic && !view.topics.empty()) list_partitions(*view.topics.front());
  }

  void add(const shard_measurement& shard) {
    for (const auto& one : shard.logs) {
      ends_.emplace(one.end.partition, &one.end);
      if (view_.query.include_topics) add_log(one);
    }
    for (const auto& [id, counts] : shard.traffic) {
      if (const auto topic = view_.index_of(id)) counts.add_rates_to(usage_of(*topic), shard.traffic_covers);
    }
  }

  void add(const statistics_view::group& group, stall_tracker& stalls) {
    const auto& query = view_.query;
    statistics_response::group_lag sum;
    sum.name = group.name;
    view_.for_each_offset(group, [&](std::size_t index, partition_id id, const read_progress& at) {
      const auto& topic = *view_.topics[index];
      statistics_response::offset_lag row;
      row.topic = topic.name();
      row.partition = id;
      row.committed = at.next;
      row.high_watermark = offset{0};
      if (const auto end = ends_.find({topic.id(), id}); end != ends_.end()) {
        set_lag(row, group.name, *end->second, at, stalls);
        ++sum.measured;
        accumulate_lag(sum, row);
        sum.backlog_ms = std::max(sum.backlog_ms, row.backlog_ms);
        if (query.include_topics) accumulate_lag(usage_of(index), row);
        if (!out_.partitions.empty()) accumulate_lag(partition_row(id), row);
      } else if (!leads_unallocated(topic, id)) {
        return;
      }
      if (query.include_groups && query.group) out_.offsets.push_back(std::move(row));
    });
    if (query.include_groups && sum.measured != 0) out_.group_lags.push_back(std::move(sum));
  }

  statistics_response take() {
    std::erase_if(out_.topic_usages, [](const auto& row) { return row.name.empty(); });
    std::erase_if(out_.partitions, [](const auto& row) { return row.high_watermark == no_offset; });
    return std::move(out_);
  }

 private:
  bool leads_unallocated(const metadata::topic& topic, partition_id id) const {
    const auto& state = topic.partition(id);
    return state.is_unallocated && state.leader == view_.server->config.node_id;
  }
  statistics_response::topic_usage& usage_of(std::size_t topic) {
    auto& row = out_.topic_usages[topic];
    row.name = view_.topics[topic]->name();
    return row;
  }
  statistics_response::partition_usage& partition_row(partition_id id) {
    return out_.partitions[static_cast<std::size_t>(id.value())];
  }

  void list_partitions(const metadata::topic& topic) {
    for (std::int32_t i = 0; i < topic.partition_count(); ++i) {
      auto& row = out_.partitions.emplace_back();
      row.partition = partition_id{i};
      row.log_start = row.high_watermark = leads_unallocated(topic, row.partition) ? offset{0} : no_offset;
    }
  }

  // -1 unless the topic is tiered.
  std::int64_t remote_size(const partition_key& key) const {
    if (const auto* remote = view_.image->find_remote_log(key.topic_id, key.partition)) return remote->size_bytes();
    return view_.image->is_tiered(key.topic_id) ? 0 : -1;
  }

  void add_log(const measured_log& one) {
    auto& sum = usage_of(one.topic);
    ++sum.measured;
    sum.size_bytes += one.size_bytes;
    const auto remote_bytes = remote_size(one.end.partition);
    if (remote_bytes >= 0) sum.remote_bytes = std::max<std::int64_t>(sum.remote_bytes, 0) + remote_bytes;
    sum.records += std::max<std::int64_t>(one.end.high_watermark - one.end.log_start, 0);
    if (one.last_stable < one.end.high_watermark) {
      const auto blocked = lag_at(one.end, {one.last_stable}, now_);
      sum.open_transaction_ms = std::max<std::int64_t>({sum.open_transaction_ms, blocked.oldest_ms, 1});
    }
    if (out_.partitions.empty()) return;
    auto& row = partition_row(one.end.partition.partition);
    row.size_bytes = one.size_bytes;
    row.remote_bytes = remote_bytes;
    row.log_start = one.end.log_start;
    row.high_watermark = one.end.high_watermark;
  }

  void set_lag(statistics_response::offset_lag& row, std::string_view group, const partition_end& end,
               const read_progress& at, stall_tracker& stalls) const {
    const auto lag = lag_at(end, at, now_);
    row.high_watermark = end.high_watermark;
    row.lag = lag.records;
    row.lag_ms = lag.oldest_ms;
    const auto seen = stalls.observe(group, end.partition, at, lag.oldest_ms, view_.query.stuck_after_ms, now_);
    row.stalled_ms = seen.stalled_ms;
    row.stuck = seen.is_stuck ? 1 : 0;
    row.backlog_ms = seen.backlog_ms;
  }

  const statistics_view& view_;
  timestamp_ms now_;
  std::unordered_map<partition_key, const partition_end*, partition_key_hash> ends_;
  statistics_response out_;
};

}  // namespace

statistics_response sum_usage(const statistics_view& view, const node_measurement& measured, timestamp_ms now) {
  usage_builder builder(view, now);
  for (const auto& shard : measured) {
    if (shard) builder.add(*shard);
  }
  const auto stalls = view.node->stalls.lock();
  stalls->expire(now);
  for (const auto& group : view.groups) builder.add(group, *stalls);
  return builder.take();
}

}  // namespace jackdaw::broker
