#include "jackdaw/admin/quorum.hpp"
#include <fmt/format.h>
#include <algorithm>
#include "jackdaw/protocol/controller_disks.hpp"
#include "jackdaw/protocol/messages/add_raft_voter.hpp"
#include "jackdaw/protocol/messages/broker_activity.hpp"
#include "jackdaw/protocol/messages/remove_raft_voter.hpp"
#include "jackdaw/protocol/metadata_quorum.hpp"
#include "jackdaw/protocol/stale_metadata.hpp"

namespace jackdaw::admin {

using protocol::error_code;

quorum_answer ask_for_quorum(net::client& client) {
  auto asked = protocol::metadata_quorum_request();
  auto answered = need(client.call<protocol::describe_quorum_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused("the quorum", body.error_code, body.error_message);
  if (body.topics.empty() || body.topics.front().partitions.empty())
    throw failure{failure_kind::failed, "the DescribeQuorum response contains no quorum state"};
  const auto& p = body.topics.front().partitions.front();
  if (p.error_code != error_code::none) throw refused("the quorum", p.error_code, p.error_message);
  return answered;
}

std::vector<std::string> endpoints_of_voter(const quorum_answer& quorum, broker_id id) {
  std::vector<std::string> out;
  for (const auto& n : quorum.body.nodes) {
    if (n.node_id != id) continue;
    for (const auto& l : n.listeners) out.push_back(fmt::format("{}://{}:{}", l.name, l.host, l.port));
  }
  return out;
}

uuid parse_directory_id(const std::string& text) {
  if (const auto id = parse_uuid(text)) return *id;
  throw usage("'" + text +
              "' is not a valid directory ID; see the node's meta.properties, or run: jackdaw quorum describe");
}

void add_to_voters(net::client& client, broker_id id, const uuid& directory,
                   const std::vector<listener_config>& listeners) {
  protocol::add_raft_voter_request asked;
  asked.cluster_id.reset();
  asked.timeout_ms = 30000;
  asked.voter_id = id;
  asked.voter_directory_id = directory;
  for (const auto& l : listeners) asked.listeners.push_back({l.name, l.host, l.port, {}});
  const auto answered = need(client.call<protocol::add_raft_voter_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != error_code::none)
    throw refused("node " + std::to_string(id.value()), body.error_code, body.error_message);
}

void remove_from_voters(net::client& client, broker_id id, const uuid& directory) {
  protocol::remove_raft_voter_request asked;
  asked.cluster_id.reset();
  asked.voter_id = id;
  asked.voter_directory_id = directory;
  const auto answered = need(client.call<protocol::remove_raft_voter_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != error_code::none)
    throw refused("node " + std::to_string(id.value()), body.error_code, body.error_message);
}

quorum_status read_quorum(net::client& client) {
  const auto response = ask_for_quorum(client);
  const auto& p = response.body.topics.front().partitions.front();
  quorum_status out{p.leader_id, p.leader_epoch, p.high_watermark, {}};
  std::int64_t newest = 0;
  std::int64_t leader_time = -1;
  for (const auto& v : p.current_voters) {
    newest = std::max(newest, v.log_end_offset.value());
    if (v.replica_id == p.leader_id) leader_time = v.last_caught_up_timestamp;
  }
  const auto add = [&](const auto& v, const char* role) {
    quorum_member member{v.replica_id, v.replica_id == p.leader_id ? "leader" : role, v.log_end_offset,
                         newest - v.log_end_offset.value()};
    if (v.log_end_offset.value() >= 0 && v.last_caught_up_timestamp >= 0 && leader_time >= 0)
      member.caught_up_ms_ago = std::max<std::int64_t>(leader_time - v.last_caught_up_timestamp, 0);
    if (!v.replica_directory_id.is_zero()) member.directory = v.replica_directory_id;
    member.endpoints = endpoints_of_voter(response, v.replica_id);
    member.has_stale_metadata = v.unknown_tags.find(protocol::stale_metadata_tag) != nullptr;
    out.members.push_back(std::move(member));
  };
  for (const auto& v : p.current_voters) add(v, "voter");
  for (const auto& v : p.observers) add(v, "observer");
  if (const auto* tag = response.body.unknown_tags.find(protocol::controller_disks_tag)) {
    if (const auto activity = protocol::decode_message<protocol::broker_activity>(tag->value, 0))
      for (const auto& d : activity->disks) copy_disk_problem(d, out.leader_disks.emplace_back());
  }
  return out;
}

}  // namespace jackdaw::admin
