// Periodic jobs. Only shard 0 has timers for them, and it wakes another shard only if that has work.
#pragma once

#include <atomic>
#include <memory>
#include <utility>
#include <vector>

#include "shard_state.hpp"

namespace jackdaw::broker {

using chore_function = unique_function<void(shard_state&)>;

inline void repeat(shard_state& s, duration first, duration period, chore_function chore) {
  s.timers.schedule(s.now.steady + first, [&s, period, run = std::move(chore)]() mutable {
    run(s);
    repeat(s, period, period, std::move(run));
  });
}

// A chore for shard 0 that runs `chore` on up to `limit` of the shards that need it, in rotation. At most one run is
// queued for a stalled shard.
inline chore_function on_shards_with(const shard_state& control_shard, bool periodic_needs::*need,
                                     void (*chore)(shard_state&), std::uint32_t limit = UINT32_MAX) {
  const auto shards = control_shard.shard_count();
  const auto is_queued = std::make_shared<std::vector<std::atomic<bool>>>(shards);
  return [=, next = std::uint32_t{0}](shard_state& s) mutable {
    for (std::uint32_t visited = 0, posted = 0; visited < shards && posted < limit; ++visited) {
      const shard_id to{std::exchange(next, (next + 1) % shards)};
      if (!(s.monitor().needs(to).*need) || (*is_queued)[to.value()].exchange(true)) continue;
      ++posted;
      s.env.post(to, [is_queued, chore](broker::shard& there) {
        (*is_queued)[there.state().id().value()] = false;
        chore(there.state());
      });
    }
  };
}

}  // namespace jackdaw::broker
