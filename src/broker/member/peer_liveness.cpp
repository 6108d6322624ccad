#include "peer_liveness.hpp"

#include <algorithm>

#include "broker_lifecycle.hpp"

namespace jackdaw::broker {

void peer_liveness::on_message(const peer_address& from, const peer_origin& origin, bytes_view message) {
  silence_.heard(from.id);
  const auto route = quorum_.routes().route_to(from.id);
  quorum_.on_message(from, origin, message, *state_.committed());
  if (quorum_.routes().route_to(from.id) == route) return;
  peer_connected(from.id);
  broker_calls_.fail_calls_to(from.id);
}

void peer_liveness::on_connection_closed(const inbound_connection& connection) {
  const auto id = quorum_.routes().on_closed(connection);
  if (!id) return;
  broker_calls_.fail_calls_to(*id);
  // In a controlled shutdown, the listeners close long before this connection does.
  const auto* broker = state_.committed()->find_broker(*id);
  const auto stopping = stopping_.find(*id);
  if (broker != nullptr && stopping != stopping_.end() && stopping->second == broker->incarnation)
    crashes_.on_report(*id);
  crashes_.on_route_closed(*id);
}

void peer_liveness::peer_connected(broker_id id) {
  mark_alive(id);
  quorum_.peer_changed(id, true);
  if (const auto at = quorum_.address_of(id)) silence_.probes().calibrate(*at, crashes_.was_connected(id));
}

void peer_liveness::peer_up(broker_id id) {
  crashes_.on_connected(id);
  silence_.heard(id);
  peer_connected(id);
  // A controller can use the new connection only after it has received a message on it.
  if (const auto* raft = quorum_.raft(); raft != nullptr && (raft->voters().contains(id) || raft->leader() == id))
    quorum_.send(quorum_.message_to(id));
  lifecycle_.peer_up(id);
}

void peer_liveness::peer_down(broker_id id) {
  silence_.heard(id);  // its host refuses connections, and so is there
  down_.insert(id);
  quorum_.peer_changed(id, false);
  if (roles_) roles_->watch.peer_down(id);
}

void peer_liveness::peer_stopping(broker_id id, const uuid& incarnation) {
  const auto* registered = state_.committed()->find_broker(id);
  const bool is_current = id == shard_.node_id() ? incarnation == shard_.server().incarnation
                                                 : registered != nullptr && registered->incarnation == incarnation;
  if (is_current) stopping_[id] = incarnation;
  // Dedicated controllers have no registration.
  if (is_current || registered == nullptr) shard_.env.expect_shutdown(id);
}

void peer_liveness::fell_silent(broker_id id) {
  shards_.set_reachable(id, false);
  broker_calls_.fail_calls_to(id);
  quorum_.peer_changed(id, false);
  if (roles_) roles_->watch.leave_out(id);
}

void peer_liveness::came_back(broker_id id) {
  shards_.set_reachable(id, true);
  quorum_.peer_changed(id, true);
  if (roles_) roles_->watch.take_back(id);
}

// The node also catches up at the end of the cut. At the start, either no controller responded, or one that was cut off
// too and has been replaced since.
void peer_liveness::cut_off(bool is_cut_off) {
  const bool may_be_replaced = shard_.is_in_service && shard_.image->brokers().size() > 1;
  if (may_be_replaced) shards_.note_unreachable(is_cut_off && lifecycle_.failover().protects_writes());
  if (!may_be_replaced || quorum_.raft() == nullptr) return;
  if (!is_cut_off && pause_.was_in_vain()) {
    // These connections are seconds into TCP's retransmission backoff, and clients would be held for that long.
    for (const auto& v : quorum_.raft()->voters().voters) {
      if (v.id != shard_.node_id()) shard_.env.renew_connection(v.id, peer_lane::forward);
    }
  }
  pause_.begin("Lost contact with a majority of the controllers");
  shards_.hold_requests();
}

bool peer_liveness::is_quorum_down() const {
  const auto* raft = quorum_.raft();
  if (raft == nullptr) return false;
  // `down_` can be out of date for voters that this node rarely contacts.
  const broker_id leader = raft->leader();
  if (leader != broker_id{} && leader != shard_.node_id() && !down_.contains(leader)) return false;
  const auto& voters = raft->voters().voters;
  const auto alive =
      std::count_if(voters.begin(), voters.end(), [this](const auto& v) { return !down_.contains(v.id); });
  return static_cast<std::size_t>(alive) < raft->voters().majority();
}

}  // namespace jackdaw::broker
