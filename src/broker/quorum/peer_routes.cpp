#include "peer_routes.hpp"

#include <utility>
#include "jackdaw/protocol/frames.hpp"
#include "peer_addresses.hpp"

namespace jackdaw::broker {
namespace {

// A clone has the original's address and directory ID, so only the connection distinguishes them.
constexpr duration route_reserved_for = std::chrono::seconds(2);

// The password is meant for an address from the metadata log, but an inbound connection can come from anywhere.
void remove_password(std::vector<std::byte>& frame) {
  auto message = protocol::decode_message<protocol::peer_message>(bytes_view(frame).subspan(sizeof(std::int32_t)),
                                                                  peer_message_version);
  JD_ASSERT(message, frame.size());
  if (!std::exchange(message->reply_password, {}).empty())
    frame = protocol::encode_sized(*message, peer_message_version);
}

}  // namespace

void peer_routes::learn(const peer_address& from, const peer_origin& origin) {
  auto& p = peers_[from.id];
  const bool is_other_process = p.route && p.incarnation != from.incarnation;
  if (is_other_process && shard_.now.steady < p.heard + route_reserved_for) return;
  if (is_other_process) p.route.reset();
  p.needs_outbound = !origin.accepts_replies && !p.route;
  if (origin.connection) p = {origin.connection, from.incarnation, shard_.now.steady, false};
}

std::optional<broker_id> peer_routes::on_closed(const inbound_connection& connection) {
  for (auto& [id, p] : peers_) {
    if (p.route != connection) continue;
    p.route.reset();
    return id;
  }
  return std::nullopt;
}

std::optional<inbound_connection> peer_routes::route_to(broker_id id) const {
  const auto found = peers_.find(id);
  return found == peers_.end() ? std::nullopt : found->second.route;
}

bool peer_routes::connects_to(const peer_address& to) const {
  if (shard_.config().is_broker || to.listener != peer_listener::brokers) return true;
  const auto found = peers_.find(to.id);
  return found != peers_.end() && found->second.needs_outbound;
}

void peer_routes::send(const peer_address& to, std::vector<std::byte> frame) {
  const auto route = route_to(to.id);
  if (connects_to(to) && (!route || shard_.env.connect_peer(to, peer_lane::quorum)))
    return shard_.env.send_to_peer(to, peer_lane::quorum, std::move(frame));
  if (route) send_on(*route, std::move(frame));
}

void peer_routes::send_on(const inbound_connection& connection, std::vector<std::byte> frame) {
  if (!connection.is_authenticated) remove_password(frame);
  if (connection.shard == shard_.id()) return shard_.env.send_on_connection(connection.id, std::move(frame));
  shard_.send_on_shard(connection.shard, connection.id, std::move(frame));
}

}  // namespace jackdaw::broker
