#include "stall_watch.hpp"

#include <fmt/format.h>

#include <chrono>
#include <map>

#include "context/waits.hpp"

namespace jackdaw::broker {

task<> watch_for_stalls(shard_context& control_shard, duration interval) {
  constexpr duration repeated_every = std::chrono::minutes(1);
  std::map<shard_id, time_point> next_warning;
  for (;;) {
    co_await pause(control_shard, interval);
    const auto now = control_shard.now.steady;
    for (std::uint32_t i = 1; i < control_shard.shard_count(); ++i) {
      const shard_id id{i};
      const auto since = control_shard.monitor().busy_since(id);
      if (since > now - shard_monitor::stalled_after) {
        next_warning.erase(id);
        continue;
      }
      // The first observation isn't logged: the whole process may have been paused.
      const auto [entry, is_first] = next_warning.try_emplace(id, now);
      if (is_first || now < entry->second) continue;
      entry->second = now + repeated_every;
      control_shard.log(log_level::error,
                        fmt::format("Shard is not responding (shard={} duration_ms={}): its partitions and connections "
                                    "are blocked. Check the data disks. Stop this node to move its leaderships",
                                    i, (now - since) / std::chrono::milliseconds(1)));
    }
  }
}

}  // namespace jackdaw::broker
