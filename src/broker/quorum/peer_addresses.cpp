#include "peer_addresses.hpp"

#include <algorithm>

#include "jackdaw/security/node_login.hpp"
#include "release_check.hpp"

namespace jackdaw::broker {
namespace {

const listener_config* listener_of_quorum(const broker_config& config) {
  if (!config.controller_listeners.empty()) return &config.controller_listeners.front();
  const auto at = std::find_if(config.listeners.begin(), config.listeners.end(),
                               [&config](const auto& l) { return l.name == config.inter_broker_listener; });
  return at == config.listeners.end() ? nullptr : &*at;
}

// Where this node is reached for messages of the quorum, with the password by which others get in there.
peer_address own_address(const server_info& server) {
  const auto& config = server.config;
  peer_address own{config.node_id, server.quorum_endpoint.host, server.quorum_endpoint.port};
  own.incarnation = server.incarnation;
  if (const auto* l = listener_of_quorum(config)) {
    own.listener = config.controller_listeners.empty() ? peer_listener::brokers : peer_listener::controllers;
    own.security_protocol = static_cast<std::int16_t>(l->security);
  }
  // It is good at each of this node's listeners for nodes.
  const auto& policies = server.login_policies;
  const bool has_logins =
      std::any_of(policies.begin(), policies.end(), [](const auto& p) { return !p.mechanisms.empty(); });
  if (has_logins) own.password = security::password_for_nodes(server.login_secret);
  return own;
}

peer_address without_password(peer_address at) {
  at.password.clear();
  return at;
}

}  // namespace

peer_addresses::peer_addresses(const shard_context& control_shard)
    : shard_(control_shard), own_(own_address(control_shard.server())), own_without_password_(without_password(own_)) {}

protocol::peer_message message_from(const std::string& cluster_id, const peer_address& from) {
  protocol::peer_message m;
  m.cluster_id = cluster_id;
  m.from_id = from.id;
  m.reply_host = from.host;
  m.reply_port = from.port;
  m.reply_listener = static_cast<std::int8_t>(from.listener);
  m.reply_protocol = from.security_protocol;
  m.reply_password = from.password;
  m.incarnation = from.incarnation;
  m.accepts_replies = true;
  m.protocol_number = own_protocol_number;
  return m;
}

peer_address address_in(const protocol::peer_message& m) {
  peer_address at{m.from_id, std::string(m.reply_host), m.reply_port};
  at.is_proven = false;
  at.password = std::string(m.reply_password);
  at.incarnation = m.incarnation;
  const bool is_known = m.reply_protocol >= static_cast<std::int16_t>(security_protocol::plaintext) &&
                        m.reply_protocol <= static_cast<std::int16_t>(security_protocol::sasl_ssl);
  if (!is_known) return at;
  at.security_protocol = m.reply_protocol;
  const bool is_broker = m.reply_listener == static_cast<std::int8_t>(peer_listener::brokers);
  at.listener = is_broker ? peer_listener::brokers : peer_listener::controllers;
  return at;
}

std::optional<peer_address> peer_addresses::find(broker_id id, const raft::voter_set& voters) const {
  const auto said = learned_.find(id);
  const auto* voter = voters.find(id);
  if (voter != nullptr && !voter->host.empty()) {
    peer_address by_log{id, voter->host, voter->port};
    if (said == learned_.end() || !said->second.speaks_for_voter) return by_log;
    const auto& at = said->second.at;
    if (at.host != by_log.host || at.port != by_log.port) return at;
    // The log proves the address, so this node may log in there by its own user, too.
    by_log.password = at.password;
    return by_log;
  }
  if (said != learned_.end()) return said->second.at;
  const auto* broker = shard_.image->find_broker(id);
  return broker == nullptr ? std::nullopt : address_by(*broker);
}

void peer_addresses::learn(const peer_address& from, bool is_authenticated) {
  auto& known = learned_[from.id];
  const bool is_same = known.at.host == from.host && known.at.port == from.port;
  // Messages on an unauthenticated connection omit the password (peer_routes.cpp).
  auto password = from.password.empty() && is_same ? known.at.password : from.password;
  known = {from, is_authenticated, known.speaks_for_voter && is_same};
  known.at.password = std::move(password);
  known.at.incarnation = {};  // the way to the node is the same for its next process
}

const peer_address& peer_addresses::own_for(broker_id id, const raft::voter_set& voters) const {
  const auto said = learned_.find(id);
  const bool has_logged_in = said == learned_.end() || said->second.is_authenticated;
  // Whoever reaches an open listener can say that it is a node, and where: what the log says is proof.
  const auto at = has_logged_in ? std::nullopt : find(id, voters);
  const bool is_stranger = at && !at->is_proven;
  return is_stranger ? own_without_password_ : own_;
}

std::optional<peer_address> peer_addresses::find_broker(const metadata::broker_registered& b) const {
  auto at = address_by(b);
  const auto said = learned_.find(b.id);
  if (at && said != learned_.end()) at->password = said->second.at.password;
  return at;
}

std::optional<peer_address> peer_addresses::address_by(const metadata::broker_registered& b) const {
  auto at = shard_.node_address_of(b);
  if (!at) return at;
  at->listener = peer_listener::brokers;
  for (const auto& e : b.endpoints) {
    if (e.host == at->host && e.port == at->port) at->security_protocol = e.security_protocol;
  }
  return at;
}

}  // namespace jackdaw::broker
