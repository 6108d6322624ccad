#include "admission.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/node_listeners.hpp"
#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/broker/proof.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "jackdaw/security/access.hpp"
#include "request_observer.hpp"
#include "rights.hpp"

namespace jackdaw::broker {

// Notes how the client has to log in on this listener, and its principal if a certificate says so.
void meet_client(const shard_state& shard, connection& c) {
  c.opened = shard.now.steady;
  c.from = shard.caller_on(c.info, {principal{}, {}}, {});
  c.is_for_controller = use_of(shard.config(), c.info.listener) == listener_use::controllers;
  c.is_for_nodes = takes_nodes(shard.config(), c.info.listener);
  const auto& policies = shard.server().login_policies;
  const auto policy =
      std::find_if(policies.begin(), policies.end(), [&c](const auto& p) { return p.listener == c.info.listener; });
  if (policy == policies.end()) return;
  if (!policy->mechanisms.empty()) {
    c.login = std::make_unique<client_login>(*policy);
  } else if (!c.info.certificate_subject.empty()) {
    const auto user = policy->certificates.user_of(c.info.certificate_subject);
    if (!user) {
      c.refusal = "authentication failed: no rule in ssl.principal.mapping.rules matches " + c.info.certificate_subject;
      if (shard.observer) {
        shard.observer->authentication_failed({c.info.listener, "mTLS", c.info.peer_address, c.info.certificate_subject,
                                               "no rule in ssl.principal.mapping.rules matches the certificate"});
      }
      return;
    }
    c.from = shard.caller_on(c.info, {principal{"User", *user}, {}}, proof_of(proof_type::certificate));
    if (shard.observer) shard.observer->authenticated(c, "mTLS");
    c.legacy_name = policy->certificates.legacy_user_of(c.info.certificate_subject, *user);
  }
}

namespace {

// No error code makes every client fetch its metadata from another broker, but a closed connection does. The
// connections from before the fencing are closed too, because their fetch sessions would not report the lost
// partitions.
bool must_use_another_broker(const shard_state& shard, const connection& c, const api_entry& entry) {
  const auto since = shard.monitor().self_fenced_since();
  if (!since || c.is_for_controller || entry.callers != audience::clients) return false;
  // Other nodes, and the CLI that diagnoses this state.
  if (c.software_name == protocol::own_software_name && c.software_version != "link") return false;
  return c.opened < *since || entry.key == protocol::api_key::metadata ||
         entry.key == protocol::api_key::find_coordinator;
}

}  // namespace

// Why requests of this kind have no answer on this connection now; empty if they have.
std::string why_not_asked(const shard_state& shard, const connection& c, const api_entry& entry,
                          const protocol::api_description& api, time_point now) {
  if (!is_answered_on(entry, c)) {
    if (shard.observer) shard.observer->rejected(c, api.name, "the API is not supported on this listener");
    return fmt::format("{} is not supported on listener {}, which is for {}", api.name, c.info.listener,
                       c.is_for_controller ? "controllers" : "clients");
  }
  if (c.is_recovery_only && entry.callers != audience::recovery && entry.key != protocol::api_key::api_versions &&
      !client_login::is_part_of(entry.key))
    return fmt::format("{} request rejected: this connection is only for quorum recovery", api.name);
  if (must_use_another_broker(shard, c, entry))
    return fmt::format("{} request rejected: this broker is fenced and its metadata is stale", api.name);
  const auto why = c.login ? c.login->why_not(entry.key, now) : std::string_view();
  if (shard.observer && !why.empty()) shard.observer->rejected(c, api.name, why);
  return why.empty() ? std::string() : fmt::format("{} request rejected: {}", api.name, why);
}

// Why this caller isn't taken for a node of the cluster; empty if it is. With ACLs a node needs CLUSTER_ACTION, the
// right to speak for the whole cluster.
std::string why_no_node(const shard_state& shard, const connection& c, time_point now) {
  if (c.is_recovery_only) return "this connection is only for quorum recovery";
  if (!c.is_for_nodes)
    return fmt::format(
        "listener {} is for clients; nodes must connect to a listener in controller.listener.names or "
        "inter.broker.listener.name",
        c.info.listener);
  const auto why = c.login ? c.login->why_not(protocol::api_key::vote, now) : std::string_view();
  if (!why.empty())
    return fmt::format(
        "inter-node authentication failed on listener {}: {}. Use the same protocol for it in "
        "listener.security.protocol.map on both nodes",
        c.info.listener, why);
  const bool is_allowed = c.from->may_do_everything ||
                          security::decide(*shard.image, shard.access, asker_of(*c.from), acl_operation::cluster_action,
                                           {resource_type::cluster, metadata::cluster_resource})
                              .is_allowed;
  if (is_allowed) return {};
  return fmt::format(
      "authorization failed: denied CLUSTER_ACTION for an inter-node request (principal={} host={}). If this principal "
      "is a cluster node, add it to super.users on every node",
      c.from->name, c.from->host);
}

std::string admit_peer_message(const shard_state& shard, connection& c, time_point now) {
  auto why = why_no_node(shard, c, now);
  if (shard.observer) why.empty() ? shard.observer->acts_as_node(c) : shard.observer->rejected(c, "PeerMessage", why);
  return why;
}

// Whether the request comes in the middle of a login: some clients take the refusal of a token for a success, and go
// on.
bool is_out_of_turn(const connection& c, const api_entry& entry) {
  return c.login && c.login->is_exchanging() && !client_login::is_part_of(entry.key);
}

}  // namespace jackdaw::broker
