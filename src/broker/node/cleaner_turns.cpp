#include "cleaner_turns.hpp"

#include <algorithm>

#include "entry/shard_state.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int64_t backoff_ms_min = 100;

struct cleaner_turn {
  std::int32_t number = 0;
  std::uint32_t idle_shards = 0;  // that had nothing to do, one after the other
};

void take(shard_state& here, cleaner_turn turn);

void pass_on(shard_state& here, cleaner_turn turn) {
  const shard_id next{(here.id().value() + 1) % here.shard_count()};
  here.env.post(next, [turn](broker::shard& s) { take(s.state(), turn); });
}

void take(shard_state& here, cleaner_turn turn) {
  if (here.id() == control_shard_id && turn.number >= cleaner_threads(here.dynamic.cleaner)) {
    here.cleaner_turns.erase(turn.number);
    return;
  }
  here.partitions.clean_one([&here, turn](bool cleaned) {
    const cleaner_turn next{turn.number, cleaned ? 0 : turn.idle_shards + 1};
    if (next.idle_shards < here.shard_count()) return pass_on(here, next);
    const auto pause = duration_of_ms(std::max(here.dynamic.cleaner.backoff_ms, backoff_ms_min));
    here.timers.schedule(here.now.steady + pause, [&here, next] { pass_on(here, {next.number, 0}); });
  });
}

}  // namespace

void begin_cleaner_turns(shard_state& control_shard) {
  for (std::int32_t number = 0; number < cleaner_threads(control_shard.dynamic.cleaner); ++number) {
    if (control_shard.cleaner_turns.insert(number).second) take(control_shard, {number, 0});
  }
}

}  // namespace jackdaw::broker
