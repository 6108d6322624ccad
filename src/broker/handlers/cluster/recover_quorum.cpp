// RecoverQuorum: describes this node's metadata log, and performs the steps of `jackdaw quorum recover`.
#include "jackdaw/protocol/messages/recover_quorum.hpp"

#include <algorithm>

#include "handlers/handler_waits.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "member/cluster_member.hpp"
#include "member/quorum_recovery.hpp"

namespace jackdaw::broker {
namespace {

// Owns the strings that the response refers to.
struct recovery_reply {
  protocol::recover_quorum_response response;
  metadata::image_ptr image;
  raft::voter_set voters;
  std::vector<std::byte> offsets;
};

result<void> perform_recovery_action(cluster_member& member, const protocol::recover_quorum_request& body,
                                     recovery_reply& out) {
  const auto action = static_cast<recovery_action>(body.action);
  if (action == recovery_action::describe) return {};
  quorum_recovery recovery(member);
  if (body.directory_id != recovery.directory_id())
    return fail(errc::invalid_argument, "the request is for a node with another directory ID");
  if (action == recovery_action::quarantine_unused_log) return recovery.quarantine_unused_log(body.new_log_id);
  if (action < recovery_action::recover || action > recovery_action::recover_with_offsets)
    return fail(errc::invalid_argument, "unknown action");
  if (member.raft()->log().last() != raft::log_position{raft_index{body.last_index}, raft_term{body.last_term}})
    return fail(errc::invalid_argument, "the metadata log changed after the logs were compared");
  if (action == recovery_action::read_offsets) {
    auto read = recovery.read_offsets(raft_index{body.offsets_index});
    if (!read) return read.error();
    out.offsets = std::move(*read);
    out.response.offsets = bytes_view(out.offsets);
    return {};
  }
  raft::voter_set voters;
  voters.log = body.new_log_id;
  for (const auto& v : body.voters) voters.voters.push_back({v.node_id, v.directory_id, std::string(v.host), v.port});
  std::optional<bytes_view> offsets;
  if (action == recovery_action::recover_with_offsets) offsets.emplace(body.offsets.data(), body.offsets.size());
  return recovery.recover(std::move(voters), raft_term{body.highest_term}, body.running_incarnations, offsets);
}

void describe_metadata_log(const raft::raft_node& node, recovery_reply& out) {
  auto& r = out.response;
  out.voters = node.voters();
  r.is_voter = node.role() != raft::node_role::observer;
  r.leader_id = node.leader();
  r.log_id = raft::latest_log_id(node);
  r.original_log_id = out.voters.forks.empty() ? r.log_id : out.voters.forks.front().log;
  r.term = node.term().value();
  r.last_index = node.last_index().value();
  r.last_term = node.log().last_term().value();
  r.commit_index = node.commit_index().value();
  r.is_partial = node.is_partial();
  for (const auto& t : node.log().history().up_to(node.last_index()))
    r.terms.push_back({t.first.term.value(), t.first.index.value(), {}});
  for (const auto& f : out.voters.forks) r.forks.push_back({f.log, f.last.index.value(), f.last.term.value(), {}});
  for (const auto& v : out.voters.voters) r.voters.push_back({v.id, v.directory, v.host, v.port, {}});
}

// Brokers are listed with the client's listener if they have it, and otherwise with their inter-broker listener.
void list_known_nodes(const broker_config& config, const std::string& listener, recovery_reply& out) {
  auto& r = out.response;
  for (const auto& v : config.controller_quorum_voters)
    r.configured_controllers.push_back({v.id, {}, v.host, v.port, {}});
  for (const auto& s : config.controller_quorum_bootstrap_servers)
    r.configured_controllers.push_back({broker_id{}, {}, s.host, s.port, {}});
  for (const auto& [id, b] : out.image->brokers()) {
    const auto rank = [&, &inter_broker = b->node_listener](const metadata::broker_endpoint& e) {
      return std::pair(e.listener == listener, e.listener == inter_broker);
    };
    const auto best = std::ranges::max_element(b->endpoints, {}, rank);
    if (best != b->endpoints.end()) r.brokers.push_back({id, {}, best->host, best->port, {}});
  }
}

result<void> serve_recovery_request(shard_state& shard, const protocol::recover_quorum_request& body,
                                    const std::string& listener, recovery_reply& out) {
  if (!shard.metadata || shard.metadata->raft() == nullptr) return fail(errc::busy, "the metadata log is not open");
  auto& member = *shard.metadata;
  if (auto done = perform_recovery_action(member, body, out); !done) return done;
  const quorum_recovery recovery(member);
  auto image = recovery.latest_image();
  if (!image) return image.error();
  out.image = std::move(*image);
  auto& r = out.response;
  r.cluster_id = shard.server().cluster_id;
  r.node_id = shard.node_id();
  r.directory_id = recovery.directory_id();
  r.incarnation = shard.server().incarnation;
  r.host = shard.server().quorum_endpoint.host;
  r.port = shard.server().quorum_endpoint.port;
  r.is_controller = shard.config().is_controller;
  r.is_active_controller = member.is_active_controller();
  r.request_bytes_max = shard.config().socket_request_max_bytes;
  r.has_metadata = !out.image->cluster_id().empty();
  describe_metadata_log(*member.raft(), out);
  list_known_nodes(shard.config(), listener, out);
  return {};
}

// Without a quorum this node may lack the ACLs, so allow.everyone.if.no.acl.found must not apply.
bool is_explicitly_authorized(const shard_state& shard, const caller& from) {
  static const security::access_policy acls_only{true, {}, false};
  return from.may_do_everything || security::decide(*shard.image, acls_only, asker_of(from), acl_operation::alter,
                                                    {resource_type::cluster, metadata::cluster_resource})
                                       .is_allowed;
}

protocol::error_code recovery_error_code(errc code) {
  switch (code) {
    case errc::busy: return protocol::error_code::operation_not_attempted;
    case errc::io:
    case errc::corrupt:
    case errc::no_space: return protocol::error_code::kafka_storage_error;
    default: return protocol::error_code::invalid_request;
  }
}

}  // namespace

task<> handle_recover_quorum(request_ptr r) {
  protocol::recover_quorum_request body;
  if (!r->decode(body)) co_return;
  recovery_reply out;
  if (r->client() == nullptr || !is_explicitly_authorized(r->home(), *r->client()->from)) {
    out.response.error_code = protocol::error_code::cluster_authorization_failed;
    out.response.error_message = "quorum recovery requires a super user, or an ACL that allows ALTER on the cluster";
    co_return r->respond(out.response);
  }
  const std::string listener = r->client()->info.listener;
  const auto outcome = co_await on_shard(r->home(), control_shard_id, [&](shard_state& there) {
    return serve_recovery_request(there, body, listener, out);
  });
  if (!outcome) {
    out.response.error_code = recovery_error_code(outcome.error().code);
    out.response.error_message = r->keep(outcome.error().detail);
  }
  r->respond(out.response);
}

}  // namespace jackdaw::broker
