#include "peer_messages.hpp"

#include <fmt/format.h>

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "context/calls.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "member/cluster_member.hpp"
#include "reverse_call_server.hpp"

namespace jackdaw::broker {
namespace {

std::int16_t version_of(bytes_view frame) noexcept {
  protocol::reader in(frame);
  static_cast<void>(in.fixed<std::int16_t>());  // the key
  return in.fixed<std::int16_t>();
}

void deliver_peer_message(shard_state& control_shard, const protocol::peer_message& m, const peer_origin& origin) {
  auto* member = control_shard.metadata.get();
  if (member == nullptr) return;
  if (!m.id_taken_by.empty()) return member->id_is_taken(std::string(m.id_taken_by));
  // Not every message has the time. A node that is elected by this message knows the time then.
  if (m.wall_clock_ms != 0) member->heard_clock(m.from_id, timestamp_ms{m.wall_clock_ms});
  member->on_peer_message(address_in(m), origin, m.payload);
  auto& liveness = member->liveness();
  if (m.is_stopping) liveness.peer_stopping(m.from_id, m.incarnation);
  if (m.do_you_reach != broker_id{}) liveness.silence().asked(m.from_id, m.do_you_reach);
  if (m.i_reach != broker_id{}) liveness.silence().witness_reaches(m.i_reach);
  if (m.i_miss != broker_id{}) liveness.silence().witness_misses(m.i_miss);
  if (m.refusing_node != broker_id{}) liveness.crashes().on_report(m.refusing_node);
  if (m.slow_follower != broker_id{})
    liveness.on_slow_follower({m.from_id, m.slow_follower, m.slow_follower_epoch, m.slow_follower_is_late});
  if (m.call_id != 0) liveness.broker_calls().on_response(m.from_id, reverse_calls::call_id{m.call_id}, m.response);
}

void respond_to_controller(shard_state& control_shard, const protocol::peer_message& m) {
  serve_reverse_call(control_shard, m.request, [&control_shard, to = m.from_id, id = m.call_id](bytes_view response) {
    auto& peers = control_shard.metadata->peers();
    if (peers.raft() == nullptr) return;
    auto message = peers.message_to(to);
    message.call_id = id;
    message.response = response;
    peers.send(message);
  });
}

}  // namespace

std::string identity_mismatch(const shard_state& shard, std::string_view cluster_id, broker_id node) {
  if (cluster_id != shard.server().cluster_id) {
    constexpr std::size_t id_length_max = 64;
    return fmt::format(
        "cluster ID mismatch: the connecting node is a member of cluster {}, node {} of {}. Check DNS, "
        "controller.quorum.voters and CLUSTER_ID",
        cluster_id.substr(0, id_length_max), shard.node_id().value(), shard.server().cluster_id);
  }
  if (node == broker_id{} || node == shard.node_id()) return {};
  return fmt::format(
      "node ID mismatch: expected node {} at this address, but this is node {}. Check DNS, controller.quorum.voters, "
      "advertised.listeners and node.id",
      node.value(), shard.node_id().value());
}

bool is_peer_message(bytes_view frame) noexcept {
  protocol::reader in(frame);
  static const auto key = protocol::peer_message{}.api_key;
  return in.fixed<std::int16_t>() == key && in.ok();
}

void take_peer_message(shard_state& shard, const connection& c, std::shared_ptr<buffer> frame, reply_sink sink) {
  // What follows may look different in another version.
  if (const auto theirs = version_of(frame->view()); theirs != peer_message_version) {
    return sink(reply::refuse_node(fmt::format(
        "unsupported inter-node protocol version {} (expected {}). Run the same or consecutive releases on all nodes",
        theirs, peer_message_version)));
  }
  auto m = protocol::decode_message<protocol::peer_message>(frame->view(), peer_message_version);
  if (!m) return sink(reply::close_connection(m.error().detail));
  if (auto why = identity_mismatch(shard, m->cluster_id, m->to_id); !why.empty())
    return sink(reply::refuse_node(std::move(why)));
  auto accepted = reply::nothing();
  accepted.is_from_node = true;
  sink(std::move(accepted));
  peer_origin origin{!c.from->proof.empty() && !m->is_stranger, m->accepts_replies, m->protocol_number};
  if (m->accepts_replies && c.is_for_controller)
    origin.connection = inbound_connection{shard.id(), c.info.id, origin.is_authenticated};
  // The message points into the frame.
  shard.env.post(control_shard_id, [frame = std::move(frame), message = std::move(*m), origin](broker::shard& s) {
    deliver_peer_message(s.state(), message, origin);
  });
}

void take_controller_message(shard_state& control_shard, const peer_address& link, const buffer& frame) {
  if (!control_shard.metadata || link.listener == peer_listener::brokers ||
      version_of(frame.view()) != peer_message_version)
    return;
  const auto m = protocol::decode_message<protocol::peer_message>(frame.view(), peer_message_version);
  if (!m || !identity_mismatch(control_shard, m->cluster_id, m->to_id).empty()) return;
  if (!m->request.empty()) {
    if (link.is_proven || link.id == control_shard.controller.id) respond_to_controller(control_shard, *m);
    return;
  }
  if (m->leader_id == broker_id{}) {
    return deliver_peer_message(control_shard, *m,
                                {link.is_proven && !m->is_stranger, m->accepts_replies, m->protocol_number});
  }
  // This node presents its credentials at the new address.
  if (link.is_proven)
    control_shard.metadata->peers().request_log({m->leader_id, std::string(m->leader_host), m->leader_port});
}

void close_peer_route(shard_state& shard, connection_id id) {
  shard.env.post(control_shard_id, [closed = inbound_connection{shard.id(), id}](broker::shard& s) {
    if (const auto& member = s.state().metadata) member->liveness().on_connection_closed(closed);
  });
}

void greet_others(shard_state& control_shard) {
  auto& member = *control_shard.metadata;
  if (member.raft() == nullptr) return;
  std::set<broker_id> others;
  for (const auto& v : member.controllers()) others.insert(v.id);
  for (const auto& [id, b] : control_shard.image->brokers()) others.insert(id);
  others.erase(control_shard.node_id());
  for (const auto id : others) {
    auto greeting = member.peers().message_to(id);
    greeting.wall_clock_ms = control_shard.now.wall.value;

    greeting.is_stopping = member.liveness().is_stopping();
    member.peers().send(greeting);
  }
}

}  // namespace jackdaw::broker
