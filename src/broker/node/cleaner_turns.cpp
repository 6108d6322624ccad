#include "cleaner_turns.hpp"

#include <algorithm>

#include "entry/shard_calls.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int64_t backoff_ms_min = 100;

// One of log.cleaner.threads: the shards clean one log each in turn, and it pauses when none had a log to clean.
task<> clean_in_turn(shard_state& control_shard, std::int32_t number) {
  const auto& settings = control_shard.dynamic.cleaner;
  std::uint32_t idle_shards = 0;
  while (number < cleaner_threads(settings)) {
    for (std::uint32_t i = 0; i < control_shard.shard_count(); ++i) {
      const shard_id next{i};
      std::optional<bool> is_cleaned;
      if (control_shard.monitor().needs(next).open_logs) {
        is_cleaned =
            co_await unless_stalled(control_shard, next, [](shard_state& s) { return s.partitions.clean_one(); });
      }
      idle_shards = is_cleaned.value_or(false) ? 0 : idle_shards + 1;
      if (idle_shards < control_shard.shard_count()) continue;
      idle_shards = 0;
      co_await pause(control_shard, duration_of_ms(std::max(settings.backoff_ms, backoff_ms_min)));
    }
  }
  control_shard.cleaner_turns.erase(number);
}

}  // namespace

void begin_cleaner_turns(shard_state& control_shard) {
  for (std::int32_t number = 0; number < cleaner_threads(control_shard.dynamic.cleaner); ++number) {
    if (control_shard.cleaner_turns.insert(number).second)
      control_shard.tasks.spawn(clean_in_turn(control_shard, number));
  }
}

}  // namespace jackdaw::broker
