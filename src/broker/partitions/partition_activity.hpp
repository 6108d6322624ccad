// What a shard's partitions did since the start, in numbers. Used on the shard's thread only.
#pragma once

#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/metrics/counters.hpp"
#include "jackdaw/metrics/time_histogram.hpp"
#include "tiering_activity.hpp"
#include "traffic_meter.hpp"

namespace jackdaw::broker {

// When a leader last appended records, and when a consumer last received some. Nothing: not since startup.
struct last_use {
  std::optional<time_point> write;
  std::optional<time_point> read;
};

struct metered_topic : metrics::topic_counters {
  traffic_meter meter;
  last_use last;
};
using topic_counters_ptr = std::shared_ptr<metered_topic>;

// What is written to topics and read from them, as far as this shard has a part in it.
class topic_traffic {
 public:
  // The topic's counters, made if this shard had none yet. Callers that count often keep them.
  const topic_counters_ptr& of(const uuid& topic) {
    auto& found = topics_[topic];
    if (!found) found = std::make_shared<metered_topic>();
    return found;
  }
  // Null if this shard has no counters of the topic.
  const metrics::topic_counters* find(const uuid& topic) const noexcept {
    const auto found = topics_.find(topic);
    return found == topics_.end() ? nullptr : found->second.get();
  }
  // The topic was deleted: only the sum still includes its counters.
  void forget(const uuid& topic) {
    const auto found = topics_.extract(topic);
    if (found) deleted_ += *found.mapped();
  }
  // Of all topics, deleted ones included, so that it never falls.
  metrics::topic_counters sum() const noexcept {
    auto all = deleted_;
    for (const auto& [topic, counters] : topics_) all += *counters;
    return all;
  }

  void count(metered_topic& topic, const traffic_counts& more, time_point now) noexcept {
    topic.add<metrics::metric::messages_in>(more.records_in);
    topic.add<metrics::metric::bytes_in>(more.bytes_in);
    topic.add<metrics::metric::bytes_out>(more.bytes_out);
    topic.meter.add(more, now);
    if (more.bytes_in != 0) topic.last.write = now;
    if (more.bytes_out != 0) topic.last.read = now;
    unsampled_ += more;
  }
  // The topics that had traffic within traffic_meter::covered().
  std::vector<std::pair<uuid, traffic_counts>> recent(time_point now) const {
    std::vector<std::pair<uuid, traffic_counts>> active;
    for (const auto& [id, topic] : topics_) {
      if (const auto counts = topic->meter.recent(now); counts != traffic_counts{}) active.emplace_back(id, counts);
    }
    return active;
  }
  std::vector<std::pair<uuid, last_use>> last_uses() const {
    std::vector<std::pair<uuid, last_use>> used;
    for (const auto& [id, topic] : topics_) {
      if (topic->last.write || topic->last.read) used.emplace_back(id, topic->last);
    }
    return used;
  }
  // The traffic of all topics since the previous call.
  traffic_counts take_sample() noexcept { return std::exchange(unsampled_, {}); }

 private:
  std::unordered_map<uuid, topic_counters_ptr> topics_;
  metrics::topic_counters deleted_;
  traffic_counts unsampled_;
};

struct partition_activity {
  topic_traffic topics;
  using metric = metrics::metric;
  metrics::counters_of<metric::isr_shrinks, metric::isr_expands, metric::unclean_elections, metric::leader_changes,
                       metric::failovers, metric::log_flush_failures, metric::journal_bytes, metric::journal_failures,
                       metric::compactions, metric::compaction_read_bytes, metric::compaction_freed_bytes,
                       metric::corrupt_ranges_found>
      changes;
  metrics::time_histogram flushes;

  // Allocated on first use.
  tiering_activity& tiering() {
    if (!tiering_) tiering_ = std::make_unique<tiering_activity>();
    return *tiering_;
  }
  void forget(const uuid& topic) {
    topics.forget(topic);
    if (tiering_) tiering_->topics.erase(topic);
  }

 private:
  std::unique_ptr<tiering_activity> tiering_;
};

}  // namespace jackdaw::broker
