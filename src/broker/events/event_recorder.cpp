#include "event_recorder.hpp"

#include "jackdaw/events/codec.hpp"

namespace jackdaw::broker {
namespace {

// Event times come from the controller's clock. Comparing them with this node's start time only for this long limits
// what a wrong clock can hide.
constexpr duration catch_up_period = std::chrono::minutes(1);
// Beyond this delay the timestamp of the log line would mislead.
constexpr std::int64_t late_after_ms = 2000;

}  // namespace

void event_recorder::start(metadata::log_position stored) {
  stored_ = stored;
  started_ = shard_.now;
}

bool event_recorder::is_replay(metadata::log_position position, timestamp_ms time) const noexcept {
  if (position.index <= stored_.index && position.term <= stored_.term) return true;
  return time < started_.wall && shard_.now.steady < started_.steady + catch_up_period && !shard_.is_in_service;
}

void event_recorder::on_committed(metadata::log_position position, bytes_view payload, bool is_leader) {
  const auto attached = metadata::events_in(payload);
  if (attached.empty()) return;
  auto decoded = events::decode_events(attached);
  // No state depends on events, so unreadable ones must not stop the node.
  if (!decoded) return shard_.log(log_level::warning, "Failed to decode cluster events: " + to_string(decoded.error()));
  for (auto& e : *decoded) {
    e.id.index = position.index;
    if (!is_replay(position, e.time)) {
      log(e);
      if (is_leader && shard_.observe_event) shard_.observe_event(e);
    }
    journal_.add(std::move(e));
  }
}

void event_recorder::record_local(events::event e) {
  e.time = shard_.now.wall;
  log(e);
  if (shard_.observe_event) shard_.observe_event(e);
  journal_.add(std::move(e));
}

void event_recorder::log(const events::event& e) {
  // Otherwise the summary of one broker's restart could follow the shutdown of the next.
  using enum events::event_type;
  if (e.type == broker_shutting_down || e.type == broker_fenced || e.type == broker_unreachable ||
      e.type == broker_unfenced || e.type == broker_excluded || e.type == broker_readmitted)
    flush();
  if (!window_end_.is_set()) window_end_.set(shard_.now.steady + events::log_limiter::window, [this] { flush(); });
  const auto delay_ms = subtract_ms(shard_.now.wall, e.time.value).value;
  for (auto& line : limiter_.add(e))
    shard_.env.log_event(delay_ms < late_after_ms ? line : line.with("delay_ms", delay_ms));
}

void event_recorder::flush() {
  window_end_.cancel();
  for (const auto& summary : limiter_.end_window()) shard_.env.log_event(summary);
}

}  // namespace jackdaw::broker
