#include "reverse_calls.hpp"

#include <utility>

#include "jackdaw/protocol/frames.hpp"
#include "quorum.hpp"

namespace jackdaw::broker {
namespace {

// Only for a message that was dropped from a full queue. Longer than a broker waits for replication.
constexpr duration reverse_call_timeout = std::chrono::seconds(60);

}  // namespace

// A response can arrive on a later connection, so each process starts at a random ID.
reverse_calls::reverse_calls(shard_context& control_shard, quorum& q)
    : shard_(control_shard),
      quorum_(q),
      last_id_(static_cast<std::int64_t>(std::hash<uuid>{}(control_shard.server().incarnation) >> 2)) {}

void reverse_calls::call(broker_id to, bytes_view request, response_function done) {
  const call_id id{++last_id_};
  const bool can_send = quorum_.raft() != nullptr && quorum_.routes().route_to(to);
  const auto deadline = shard_.now.steady + (can_send ? reverse_call_timeout : std::chrono::milliseconds(1));
  pending_[to][id] = {std::move(done), shard_.timers.schedule(deadline, [this, to, id] { on_response(to, id, {}); })};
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
