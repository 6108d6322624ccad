#include "peer_messages.hpp"

#include <fmt/format.h>

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "quorum/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

std::int16_t version_of(bytes_view frame) noexcept {
  protocol::reader in(frame);
  static_cast<void>(in.fixed<std::int16_t>());  // the key
  return in.fixed<std::int16_t>();
}

// Why the message isn't for this node; empty if it is.
std::string why_not_for(const shard_state& shard, const protocol::peer_message& m) {
  if (m.cluster_id != shard.server().cluster_id) {
    return fmt::format(
        "cluster ID mismatch: node {} is a member of cluster {}, this node of {}. Check controller.quorum.voters and "
        "CLUSTER_ID",
        m.from_id.value(), m.cluster_id, shard.server().cluster_id);
  }
  const bool is_for_whoever = m.to_id == broker_id{};  // the sender knows an address, but no id
  if (!is_for_whoever && m.to_id != shard.node_id()) {
    return fmt::format(
        "node ID mismatch: node {} expected node {} at this address, but this is node {}. Check "
        "controller.quorum.voters and node.id",
        m.from_id.value(), m.to_id.value(), shard.node_id().value());
  }
  return {};
}

}  // namespace

bool is_peer_message(bytes_view frame) noexcept {
  protocol::reader in(frame);
  static const auto key = protocol::peer_message{}.api_key;
  return in.fixed<std::int16_t>() == key && in.ok();
}

void take_peer_message(shard_state& shard, const caller& by, const buffer& frame, reply_sink sink) {
  // What follows may look different in another version.
  if (const auto theirs = version_of(frame.view()); theirs != peer_message_version) {
    return sink(reply::refuse_node(fmt::format(
        "unsupported inter-node protocol version {} (expected {}). Run the same or consecutive releases on all nodes",
        theirs, peer_message_version)));
  }
  const auto m = protocol::decode_message<protocol::peer_message>(frame.view(), peer_message_version);
  if (!m) return sink(reply::close_connection(m.error().detail));
  if (auto why = why_not_for(shard, *m); !why.empty()) return sink(reply::refuse_node(std::move(why)));
  sink(reply::nothing());
  auto from = address_in(*m);
  std::vector<std::byte> payload(m->payload.begin(), m->payload.end());
  const bool is_authenticated = !by.proof.empty() && !m->is_stranger;
  shard.env.post(control_shard_id,
                 [from = std::move(from), is_authenticated, clock = timestamp_ms{m->wall_clock_ms},
                  asked = m->do_you_reach, reached = m->i_reach, missed = m->i_miss, is_stopping = m->is_stopping,
                  taken_by = std::string(m->id_taken_by), payload = std::move(payload)](broker::shard& s) {
                   auto* member = s.state().metadata.get();
                   if (member == nullptr) return;
                   if (!taken_by.empty()) return member->id_is_taken(taken_by);
                   // An older program sends no time. A node that is elected by this message knows the time then.
                   if (clock.value != 0) member->heard_clock(from.id, clock);
                   member->on_peer_message(from, is_authenticated, payload);
                   if (is_stopping) member->peer_stopping(from.id, from.incarnation);
                   if (asked != broker_id{}) member->silence().asked(from.id, asked);
                   if (reached != broker_id{}) member->silence().witness_reaches(reached);
                   if (missed != broker_id{}) member->silence().witness_misses(missed);
                 });
}

void greet_others(shard_state& control_shard) {
  const auto& member = *control_shard.metadata;
  std::set<broker_id> others;
  for (const auto& v : member.controllers()) others.insert(v.id);
  for (const auto& [id, b] : control_shard.image->brokers()) others.insert(id);
  others.erase(control_shard.node_id());
  for (const auto id : others) {
    const auto at = member.address_of(id);
    if (!at || at->host.empty()) continue;
    auto greeting = message_from(control_shard.server().cluster_id, member.own_address_for(id));
    greeting.wall_clock_ms = control_shard.now.wall.value;
    greeting.to_id = id;
    greeting.is_stopping = member.is_stopping();
    control_shard.env.send_to_peer(*at, peer_lane::quorum, protocol::encode_sized(greeting, peer_message_version));
  }
}

}  // namespace jackdaw::broker
