#include "reverse_calls.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/protocol/frames.hpp"
#include "quorum.hpp"

namespace jackdaw::broker {
namespace {

// Only for a message that was dropped from a full queue. Longer than a broker waits for replication.
constexpr duration reverse_call_timeout = std::chrono::seconds(60);
// Only the broker can replace its connection, and a proxy keeps that of a dead broker open. A live broker responds to
// Raft's heartbeats, however long a call takes.
constexpr duration broker_silence_max = std::chrono::seconds(3);
// A timer that is this late shows that the controller was paused, and has yet to read the responses.
constexpr duration own_pause_min = std::chrono::milliseconds(500);

// When a call to this broker fails, unless the broker responds to Raft before then.
time_point silence_deadline(const quorum& q, broker_id id, time_point sent) {
  const auto* raft = q.raft();
  const bool is_follower = raft != nullptr && raft->followers().contains(id);
  return std::max(sent, is_follower ? raft->followers().at(id).heard : sent) + broker_silence_max;
}

}  // namespace

// A response can arrive on a later connection, so each process starts at a random ID.
reverse_calls::reverse_calls(shard_context& control_shard, quorum& q)
    : shard_(control_shard),
      quorum_(q),
      last_id_(static_cast<std::int64_t>(std::hash<uuid>{}(control_shard.server().incarnation) >> 2)) {}

void reverse_calls::call(broker_id to, bytes_view request, response_function done) {
  const call_id id{++last_id_};
  const bool can_send = quorum_.raft() != nullptr && quorum_.routes().route_to(to);
  const auto sent = shard_.now.steady;
  const auto limit = sent + (can_send ? reverse_call_timeout : std::chrono::milliseconds(1));
  const auto watch = [this, to, id, limit](this const auto& self, time_point since) -> void {
    const auto deadline = std::min(limit, silence_deadline(quorum_, to, since));
    if (shard_.now.steady >= deadline) return on_response(to, id, {});
    pending_[to].at(id).timeout = shard_.timers.schedule(deadline, [self, &now = shard_.now.steady, since, deadline] {
      self(now - deadline > own_pause_min ? now : since);
    });
  };
  pending_[to][id].done = std::move(done);
  watch(sent);
  if (!can_send) return;
  auto message = quorum_.message_to(to);
  message.call_id = id.value();
  message.request = request;
  quorum_.routes().send_on(*quorum_.routes().route_to(to), protocol::encode_sized(message, peer_message_version));
}

void reverse_calls::on_response(broker_id from, call_id id, bytes_view response) {
  const auto found = pending_[from].extract(id);
  if (!found) return;
  shard_.timers.cancel(found.mapped().timeout);
  found.mapped().done(response);
}

void reverse_calls::fail_calls_to(broker_id id) {
  for (auto& [number, pending] : std::exchange(pending_[id], {})) {
    shard_.timers.cancel(pending.timeout);
    pending.done({});
  }
}

}  // namespace jackdaw::broker
