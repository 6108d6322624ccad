// Since when a lagging group has been at the same offset. The commit time does not show that, because a consumer that
// cannot process a record usually keeps committing the same offset.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <unordered_map>

#include "metrics/partition_lag.hpp"

namespace jackdaw::broker {

class stall_tracker {
 public:
  // Beyond this, only the commit time is used.
  static constexpr std::size_t capacity = 100'000;

  struct observation {
    std::int64_t stalled_ms = 0;  // a lower bound of how long records have waited at this offset
    bool is_stuck = false;
    // How long records had waited when the group last made progress; 0 unless that progress is recent.
    std::int64_t backlog_ms = 0;
  };

  // `oldest_ms` is the age of the oldest unconsumed record, or 0 if there is none.
  observation observe(std::string_view group, const partition_key& partition, const read_progress& at,
                      std::int64_t oldest_ms, std::int64_t stuck_after_ms, timestamp_ms now) {
    const auto committed_ms = at.committed_at.value < 0 ? now.value : std::min(at.committed_at, now).value;
    entry current{at.next, at.done_beyond, committed_ms, committed_ms, oldest_ms, now};
    // After a hash collision, two entries replace each other, which only lowers the result.
    const auto key = std::hash<std::string_view>{}(group)*31 + partition_key_hash{}(partition);
    if (const auto known = entries_.find(key); known != entries_.end()) {
      if (known->second.since_ms <= now.value) current.continue_from(known->second);
      known->second = current;
    } else if (oldest_ms != 0 && entries_.size() < capacity) {
      entries_.emplace(key, current);
    }
    const auto unchanged_ms = now.value - current.since_ms;
    const auto stalled_ms = std::min(oldest_ms, unchanged_ms);
    // A consumer that commits rarely gets two of its commit intervals. The limit applies after an outage.
    const auto allowed_ms = current.commit_interval_ms * 2 / extension_max < stuck_after_ms
                                ? std::max(stuck_after_ms, current.commit_interval_ms * 2)
                                : stuck_after_ms * extension_max;
    return {stalled_ms, oldest_ms != 0 && stalled_ms >= allowed_ms,
            unchanged_ms < allowed_ms ? std::max(oldest_ms - stalled_ms, current.backlog_ms) : 0};
  }

  void expire(timestamp_ms now) {
    std::erase_if(entries_, [now](const auto& e) {
      // Partitions without lag must not use up the capacity.
      const entry& known = e.second;
      const auto idle_ms = known.oldest_ms == 0 ? now.value - known.since_ms : 0;
      return std::max(now.value - known.seen.value, idle_ms) > retention_ms;
    });
  }

 private:
  static constexpr std::int64_t retention_ms = 300'000;
  static constexpr std::int64_t extension_max = 15;

  struct entry {
    offset next;
    std::int64_t done_beyond = 0;
    std::int64_t since_ms = 0;      // the first commit of this offset
    std::int64_t committed_ms = 0;  // the last commit
    std::int64_t oldest_ms = 0;
    timestamp_ms seen;
    // These two describe the last change of the offset.
    std::int64_t commit_interval_ms = 0;
    std::int64_t backlog_ms = 0;

    void continue_from(const entry& before) {
      if (before.next == next && before.done_beyond == done_beyond) {
        since_ms = before.since_ms;
        commit_interval_ms = before.commit_interval_ms;
        backlog_ms = before.backlog_ms;
      } else if (before.oldest_ms != 0) {
        // A consumer has no reason to commit before a record arrives.
        const auto arrived_ms = before.seen.value - before.oldest_ms;
        commit_interval_ms = committed_ms - std::max(before.committed_ms, arrived_ms);
        backlog_ms = std::max<std::int64_t>(before.committed_ms - arrived_ms, 0);
      } else {
        commit_interval_ms = before.commit_interval_ms;
      }
    }
  };
  std::unordered_map<std::size_t, entry> entries_;
};

}  // namespace jackdaw::broker
