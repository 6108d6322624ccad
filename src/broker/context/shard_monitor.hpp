// The status that each shard publishes, so that other shards can read it without waking the shard or waiting for it.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

// State that needs periodic work (node/housekeeping.hpp).
struct alignas(std::uint64_t) periodic_needs {
  bool open_logs = false;
  bool retention = false;
  bool recovery_points = false;
  bool high_watermarks = false;
  bool telemetry = false;
};

// One per node. Thread-safe; each shard writes only its own status.
class shard_monitor {
 public:
  static constexpr duration stalled_after = std::chrono::seconds(1);

  explicit shard_monitor(std::uint32_t shards) : shards_(shards) {}

  void begin_event(shard_id id, time_point batch_start) noexcept {
    auto& own = shards_[id.value()];
    own.busy_since.store(batch_start, relaxed);
    own.events.store(own.events.load(relaxed) + 1, relaxed);
  }
  void set_idle(shard_id id, periodic_needs current) noexcept {
    shards_[id.value()].needs.store(current, relaxed);
    shards_[id.value()].busy_since.store(time_point::max(), relaxed);
  }

  // The start of the shard's current batch of events, or time_point::max().
  time_point busy_since(shard_id id) const noexcept { return shards_[id.value()].busy_since.load(relaxed); }
  bool is_stalled(shard_id id, time_point now) const noexcept { return busy_since(id) <= now - stalled_after; }
  // Distinguishes a long batch from a blocked one.
  std::uint64_t event_count(shard_id id) const noexcept { return shards_[id.value()].events.load(relaxed); }
  periodic_needs needs(shard_id id) const noexcept { return shards_[id.value()].needs.load(relaxed); }

  void count_appended(shard_id id, std::uint64_t bytes) noexcept {
    auto& total = shards_[id.value()].appended_bytes;
    total.store(total.load(relaxed) + bytes, relaxed);
  }
  // To all logs of this node, since its start.
  std::uint64_t appended_bytes() const noexcept {
    std::uint64_t total = 0;
    for (const auto& shard : shards_) total += shard.appended_bytes.load(relaxed);
    return total;
  }

  // When shard 0 last ran without a pause to recover from (node/process_pause.hpp).
  void set_last_serving(now_t now) noexcept {
    serving_steady_.store(now.steady);
    serving_wall_ms_.store(now.wall.value);
  }
  now_t last_serving() const noexcept { return {serving_steady_.load(), timestamp_ms{serving_wall_ms_.load()}}; }

  // Since when this broker is fenced although its image does not show it (liveness/self_fencing.hpp).
  void set_self_fenced_since(std::optional<time_point> since) noexcept {
    self_fenced_since_.store(since.value_or(time_point::max()));
  }
  // While self-fenced: whether the controller has left it the partitions without another in-sync replica.
  void set_keeps_leaderships(bool keeps) noexcept { keeps_leaderships_.store(keeps); }
  bool keeps_leaderships() const noexcept { return keeps_leaderships_.load(); }
  std::optional<time_point> self_fenced_since() const noexcept {
    const auto since = self_fenced_since_.load();
    return since == time_point::max() ? std::nullopt : std::optional(since);
  }

 private:
  static constexpr auto relaxed = std::memory_order_relaxed;

  // A cache line each, because every batch writes to it.
  struct alignas(64) status {
    std::atomic<time_point> busy_since{time_point::max()};
    std::atomic<std::uint64_t> events{0};
    std::atomic<std::uint64_t> appended_bytes{0};
    std::atomic<periodic_needs> needs{periodic_needs{.retention = true}};
  };

  std::vector<status> shards_;
  std::atomic<time_point> self_fenced_since_{time_point::max()};
  std::atomic<bool> keeps_leaderships_{false};
  alignas(64) std::atomic<time_point> serving_steady_{time_point{}};
  std::atomic<std::int64_t> serving_wall_ms_{0};
};

}  // namespace jackdaw::broker
