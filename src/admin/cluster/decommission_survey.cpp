#include "jackdaw/admin/decommission_survey.hpp"

#include <charconv>

#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/data_directories.hpp"
#include "jackdaw/admin/nodes.hpp"
#include "jackdaw/admin/quorum.hpp"
#include "jackdaw/admin/reassignments.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/hidden_replicas_tag.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"

namespace jackdaw::admin {
namespace {

// Several quorum heartbeats, even with slow disks and long round trips.
constexpr std::int64_t quorum_contact_timeout_ms = 3000;

void observe_partitions(net::client& client, observed_cluster& out) {
  const auto moves = refresh_with_moves(client);
  for (const auto& [name, topic] : client.metadata().topics()) {
    for (const auto& p : topic.partitions) {
      observed_partition observed{name, p.id, p.leader, p.replicas, p.in_sync};
      if (const auto m = moves.find({name, p.id}); m != moves.end()) {
        observed.replicas = m->second.replicas;
        observed.adding = m->second.adding;
        observed.removing = m->second.removing;
      }
      for (const broker_id id : observed.replicas) out.nodes.try_emplace(id);
      out.partitions.push_back(std::move(observed));
    }
  }
}

void observe_quorum(net::client& client, observed_cluster& out) {
  const auto response = ask_for_quorum(client);
  const auto& quorum = response.body.topics.front().partitions.front();
  std::int64_t leader_time = 0;
  for (const auto& v : quorum.current_voters) leader_time = std::max(leader_time, v.last_fetch_timestamp);
  const auto add = [&](const auto& member) -> observed_node& {
    auto& node = out.nodes[member.replica_id];
    node.follows_quorum = member.last_fetch_timestamp > leader_time - quorum_contact_timeout_ms;
    return node;
  };
  for (const auto& o : quorum.observers) add(o);
  for (const auto& v : quorum.current_voters) {
    auto& node = add(v);
    node.is_voter = true;
    node.directory = v.replica_directory_id;
  }
}

void observe_settings(net::client& client, broker_id id, observed_node& node) {
  constexpr const char* factor = "default.replication.factor";
  constexpr const char* min_insync = "min.insync.replicas";
  constexpr const char* auto_join = "controller.quorum.auto.join.enable";
  auto status = read_cordon(client, id, {auto_join});
  const auto values = read_broker_configs(client, {id}, {factor, min_insync}).at(id);
  if (!values) throw values.error();
  const auto read = [&](const char* key, std::size_t& value) {
    const auto found = values->find(key);
    // The defaults follow the number of brokers, once the leaving ones are unregistered.
    if (found == values->end() || found->second.source == config_source::default_config) return;
    const auto text = found->second.text.value_or("");
    std::from_chars(text.data(), text.data() + text.size(), value);
  };
  read(factor, node.default_replication_factor);
  read(min_insync, node.min_insync_replicas);
  node.may_auto_join = status.settings[auto_join] != "false";
  node.is_cordoned = status.is_cordoned;
}

bool acls_hide_topic_names(net::client& client) {
  const auto acls = attempt([&] { return fetch_acls(client, {.type = metadata::resource_type::topic}); });
  if (!acls) {
    if (acls.error().code == protocol::error_code::security_disabled) return false;
    if (acls.error().code == protocol::error_code::cluster_authorization_failed) return true;
    throw failure(acls.error());
  }
  // One name for each ACL resource, and one that only the wildcard is likely to cover.
  const std::string suffix = "-permission-check";
  std::set<std::string> names{suffix};
  for (const auto& e : *acls) {
    if (e.name != "*") names.insert(e.pattern == metadata::pattern_type::prefixed ? e.name + suffix : e.name);
  }
  protocol::metadata_request request;
  request.allow_auto_topic_creation = false;
  request.topics.emplace();
  for (const auto& name : names) request.topics->emplace_back().name = name;
  const auto response = need(client.call<protocol::metadata_response>(request));
  return std::ranges::any_of(response.body.topics, [](const auto& t) {
    return t.error_code == protocol::error_code::topic_authorization_failed;
  });
}

}  // namespace

bool may_hide_topics(net::client& client, const broker_ids& holders) {
  protocol::describe_cluster_request request;
  request.unknown_tags.add({protocol::hidden_replicas_tag, {}});
  const auto response = need(client.call<protocol::describe_cluster_response>(request));
  const auto* tag = response.body.unknown_tags.find(protocol::hidden_replicas_tag);
  if (tag == nullptr) return acls_hide_topic_names(client);
  for (auto rest = tag->value; rest.size() >= sizeof(std::int32_t); rest = rest.subspan(sizeof(std::int32_t))) {
    if (holders.empty() || contains(holders, broker_id{load_be<std::int32_t>(rest.data())})) return true;
  }
  return false;
}

observed_cluster observe_cluster(net::client& client, const broker_ids& leaving) {
  observed_cluster out;
  for (const broker_id id : leaving) out.nodes.try_emplace(id);
  observe_partitions(client, out);
  out.may_omit_topics = may_hide_topics(client, leaving);
  observe_quorum(client, out);
  for (const auto& b : list_nodes(client, node_kind::broker, true).nodes) {
    auto& node = out.nodes[b.id];
    node.is_registered = true;
    node.is_live = !b.is_fenced;
    node.rack = b.rack.value_or("");
    if (!node.is_live) continue;
    observe_settings(client, b.id, node);
    if (!contains(leaving, b.id)) continue;
    // After the settings: a broker that reports its cordon also knows every topic that was created before it.
    for (const auto& d : directories_of_broker(client, b.id, std::nullopt)) {
      node.stored_replicas += d.replicas.size();
      if (d.error == protocol::error_code::none) node.ignores_cordon = node.is_cordoned && !d.is_cordoned;
    }
  }
  std::set<topic_partition> unplanned;
  for (const auto& p : out.partitions) {
    if (decommission_goal{leaving}.includes_any(p.target())) unplanned.emplace(p.topic, p.id);
  }
  if (!unplanned.empty()) out.disks = survey_disks(client, std::move(unplanned));
  return out;
}

broker_ids brokers_from(net::client& client, broker_id first) {
  std::set<broker_id> all;
  for (const auto& b : list_nodes(client, node_kind::broker, true).nodes) all.insert(b.id);
  need(client.refresh_metadata(std::nullopt));
  for (const auto& [name, topic] : client.metadata().topics()) {
    for (const auto& p : topic.partitions) all.insert(p.replicas.begin(), p.replicas.end());
  }
  return {all.lower_bound(first), all.end()};
}

}  // namespace jackdaw::admin
