// jackdaw quorum describe|add-voter|remove-voter
#include "quorum.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/protocol/messages/add_raft_voter.hpp"
#include "jackdaw/protocol/messages/remove_raft_voter.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

using quorum_partition = protocol::describe_quorum_response::partition_data;

constexpr const char* directory_help = "ID of the node's metadata directory (default: the ID that the quorum reports)";

struct quorum_describe_options {};

struct voter_options {
  std::int32_t id = 0;
  std::string directory;
  std::string endpoint;
  std::string listener = "CONTROLLER";
};

void describe_quorum(context& ctx, const quorum_describe_options&) {
  auto& client = ctx.client();
  auto answered = ask_for_quorum(client);
  const auto& body = answered.body;
  const quorum_partition& p = body.topics.front().partitions.front();
  table rows({{"id"}, {"role"}, {"end"}, {"lag"}, {"caught_up_ms_ago"}, {"directory_id"}, {"endpoints"}});
  std::int64_t newest = 0;
  std::int64_t leader_time = -1;
  for (const auto& v : p.current_voters) {
    newest = std::max(newest, v.log_end_offset.value());
    if (v.replica_id == p.leader_id) leader_time = v.last_caught_up_timestamp;
  }
  const auto add = [&](const auto& v, const char* role) {
    const bool is_known = v.log_end_offset.value() >= 0 && v.last_caught_up_timestamp >= 0 && leader_time >= 0;
    rows.add({std::int64_t{v.replica_id.value()}, std::string(v.replica_id == p.leader_id ? "leader" : role),
              v.log_end_offset.value(), newest - v.log_end_offset.value(),
              is_known ? cell(std::max<std::int64_t>(leader_time - v.last_caught_up_timestamp, 0)) : cell(),
              v.replica_directory_id.is_zero() ? cell() : cell(to_string(v.replica_directory_id)),
              fmt::format("{}", fmt::join(endpoints_of_voter(answered, v.replica_id), ","))});
  };
  for (const auto& v : p.current_voters) add(v, "voter");
  for (const auto& v : p.observers) add(v, "observer");
  if (!ctx.is_json()) {
    context::print("epoch " + std::to_string(p.leader_epoch.value()) + ", high watermark " +
                   std::to_string(p.high_watermark.value()) + "\n\n");
  }
  ctx.print(rows);
}

// The id that was given, or the one by which the node follows the metadata log now.
uuid directory_of(const voter_options& o, net::client& client) {
  if (!o.directory.empty()) return parse_directory_id(o.directory);
  const auto answered = ask_for_quorum(client);
  const quorum_partition& p = answered.body.topics.front().partitions.front();
  for (const auto* all : {&p.current_voters, &p.observers}) {
    for (const auto& node : *all) {
      if (node.replica_id == broker_id{o.id} && !node.replica_directory_id.is_zero()) return node.replica_directory_id;
    }
  }
  throw failure{exit_status::not_found,
                "node " + std::to_string(o.id) + " is neither a voter nor an observer; see: jackdaw quorum describe"};
}

void add_voter(context& ctx, const voter_options& o) {
  const auto at = net::parse_endpoints(o.endpoint);
  if (!at || at->size() != 1)
    throw usage("invalid --endpoint: expected the HOST:PORT of the node's controller listener");
  auto& client = ctx.client();
  add_to_voters(client, broker_id{o.id}, directory_of(o, client), {{o.listener, at->front().host, at->front().port}});
  ctx.note("node " + std::to_string(o.id) + " added as a voter");
}

void remove_voter(context& ctx, const voter_options& o) {
  auto& client = ctx.client();
  remove_from_voters(client, broker_id{o.id}, directory_of(o, client));
  ctx.note("node " + std::to_string(o.id) + " removed as a voter");
}

}  // namespace

quorum_answer ask_for_quorum(net::client& client) {
  protocol::describe_quorum_request asked;
  auto& topic = asked.topics.emplace_back();
  topic.topic_name = "__cluster_metadata";
  topic.partitions.emplace_back();
  auto answered = need(client.call<protocol::describe_quorum_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused("the quorum", body.error_code, body.error_message);
  if (body.topics.empty() || body.topics.front().partitions.empty())
    throw failure{exit_status::failed, "the DescribeQuorum response contains no quorum state"};
  const quorum_partition& p = body.topics.front().partitions.front();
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

void add_quorum(command app, context& ctx) {
  const command noun = add_noun(app, "quorum", "Manage the metadata quorum");
  add_verb<quorum_describe_options>(
      noun, ctx, "describe", "Show the quorum's leader, voters, observers and replication lag",
      [](command, quorum_describe_options&) {}, describe_quorum);
  add_verb<voter_options>(
      noun, ctx, "add-voter", "Promote an observer to a voter",
      [](command verb, voter_options& o) {
        verb.add_option("id", o.id, "Node ID (node.id)").required().non_negative();
        verb.add_option("--directory-id", o.directory, directory_help);
        verb.add_option("--endpoint", o.endpoint, "HOST:PORT of the node's controller listener").required();
        verb.add_option("--listener", o.listener, "Name of the controller listener").show_default();
      },
      add_voter);
  add_verb<voter_options>(
      noun, ctx, "remove-voter", "Remove a voter; the node becomes an observer",
      [](command verb, voter_options& o) {
        verb.add_option("id", o.id, "Node ID (node.id)").required().non_negative();
        verb.add_option("--directory-id", o.directory, directory_help);
      },
      remove_voter);
  add_quorum_recover(noun, ctx);
}

}  // namespace jackdaw::cli
