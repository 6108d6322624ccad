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

  // A lower bound of the time for which the group has been at `at`.
  std::int64_t unchanged_ms(std::string_view group, const partition_key& partition, const read_progress& at,
                            timestamp_ms now) {
    const auto since = at.committed_at.value < 0 ? now : std::min(at.committed_at, now);
    const entry current{at.next, at.done_beyond, since, now};
    // After a hash collision, two entries replace each other, which only lowers the result.
    const auto key = std::hash<std::string_view>{}(group)*31 + partition_key_hash{}(partition);
    if (entries_.size() >= capacity && !entries_.contains(key)) return now.value - since.value;
    auto& known = entries_.try_emplace(key, current).first->second;
    if (known.next != at.next || known.done_beyond != at.done_beyond || known.since > now) known = current;
    known.seen = now;
    return now.value - known.since.value;
  }

  void expire(timestamp_ms now) {
    std::erase_if(entries_, [now](const auto& e) { return now.value - e.second.seen.value > retention_ms; });
  }

 private:
  static constexpr std::int64_t retention_ms = 300'000;

  struct entry {
    offset next;
    std::int64_t done_beyond = 0;
    timestamp_ms since;
    timestamp_ms seen;
  };
  std::unordered_map<std::size_t, entry> entries_;
};

}  // namespace jackdaw::broker
