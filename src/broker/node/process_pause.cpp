#include "process_pause.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "entry/shard_calls.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

// If the whole machine was suspended, only the wall clock shows the pause.
duration time_between(now_t before, now_t now) {
  return std::max(now.steady - before.steady, duration_of_ms(now.wall.value - before.wall.value));
}

// The cluster can't have taken this broker's host for gone sooner (liveness/peer_silence.hpp). A quiet node's shard 0
// hears from the others several times as often.
constexpr duration harmless_pause = std::chrono::milliseconds(450);

void hold_until_up_to_date(shard_state& s) {
  if (s.held.is_holding()) return;
  s.held.begin_again();
  s.env.post(control_shard_id, [to = s.id()](broker::shard& control_shard) {
    control_shard.state().metadata->when_up_to_date(
        [&env = control_shard.state().env, to] { env.post(to, serve_held); });
  });
}

}  // namespace

void hold_requests_after_pause(shard_state& s, now_t before) {
  const auto pause = time_between(before, s.now);
  if (pause < harmless_pause) return;
  if (s.metadata) s.metadata->did_not_listen(s.now.steady - before.steady);
  if (!s.is_in_service || s.image->brokers().size() < 2) return;
  // Shard 0 knows whether the process stood still; another shard may have had nothing to do.
  if (!s.metadata && time_between(s.monitor().last_serving(), s.now) < harmless_pause) return;
  if (s.metadata) {
    s.metadata->stood_still(pause);
    s.activity.pauses.add(s.now.steady - before.steady, s.now.steady);  // a step of the wall clock delays no request
  }
  // Another shard may have been idle before the pause, but a request would have woken it while shard 0 was serving.
  s.held.note_pause(s.now.steady -
                    (s.metadata ? pause : std::min(pause, time_between(s.monitor().last_serving(), s.now))));
  hold_until_up_to_date(s);
}

void hold_requests(shard_state& control_shard) {
  post_to_each_shard(control_shard, [](shard_state& s) { hold_until_up_to_date(s); });
}

void serve_held(broker::shard& s) {
  const now_t now = s.state().now;
  auto& held = s.state().held;
  // Clients of a starting cluster wait for any length of time, and must not be rejected for it.
  const bool is_startup = held.is_first();
  for (auto& r : held.end()) {
    held.set_released_arrival(is_startup ? now.steady : r.arrived);
    s.handle(r.connection, std::move(r.frame), std::move(r.sink), now);
  }
  held.set_released_arrival(std::nullopt);
}

}  // namespace jackdaw::broker
