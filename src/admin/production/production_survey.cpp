// Reads the facts for the production checks. It decides nothing.
#include <algorithm>
#include <span>

#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/node_problems.hpp"
#include "jackdaw/admin/nodes.hpp"
#include "jackdaw/admin/production_facts.hpp"
#include "jackdaw/admin/quorum.hpp"
#include "jackdaw/admin/quota_requests.hpp"
#include "reported_listeners.hpp"

namespace jackdaw::admin {
namespace {

template <class T>
surveyed<T> to_surveyed(outcome<T> got) {
  if (!got) return {.error = std::string(got.error().reason())};
  return {.value = std::move(*got)};
}

surveyed<std::vector<production_voter>> survey_voters(net::client& client) {
  auto voters = attempt([&client] {
    std::vector<production_voter> out;
    for (const auto& member : read_quorum(client).members) {
      if (member.role == "observer") continue;
      const auto listeners = parse_reported_listeners(member.endpoints.empty() ? "" : member.endpoints.front());
      out.push_back({member.id, listeners.empty() ? "" : listeners.front().host});
    }
    return out;
  });
  if (!voters && voters.error().code == protocol::error_code::cluster_authorization_failed) throw voters.error();
  return to_surveyed(std::move(voters));
}

surveyed<production_host> machine_of(broker_id id, const std::map<broker_id, broker_activity>& activities,
                                     const omissions& omitted) {
  const auto failed = std::ranges::find(omitted, id, &omission::node);
  if (failed != omitted.end()) return {.error = failed->reason};
  const auto found = activities.find(id);
  if (found == activities.end() || found->second.file_descriptor_limit == 0)
    return {.error = "host details are not reported by this broker version"};
  const auto& activity = found->second;
  return {.value = production_host{activity.file_descriptor_limit, activity.connections, activity.file_systems,
                                   activity.unsigned_token_listeners}};
}

std::vector<production_broker> survey_production_brokers(net::client& client) {
  auto nodes = list_nodes(client, node_kind::broker, true).nodes;
  std::ranges::sort(nodes, {}, &listed_node::id);
  // Metadata omits a broker that does not respond, and a request to it would only time out.
  std::set<broker_id> responding;
  for (const auto& node : nodes) {
    if (!node.is_fenced && client.metadata().broker(node.id) != nullptr) responding.insert(node.id);
  }
  omissions omitted;
  const auto activities = read_activity(client, {responding.begin(), responding.end()}, omitted);
  for (const auto& failed : omitted) responding.erase(failed.node);
  auto configs = read_broker_configs(client, responding, {});
  const auto totals = count_partitions(client.metadata());
  std::vector<production_broker> brokers;
  for (const auto& node : nodes) {
    production_broker broker{node.id, node.at.host, node.rack.value_or(""), totals.load_of(node.id).replicas};
    if (const auto found = configs.find(node.id); found != configs.end()) {
      broker.configs = to_surveyed(std::move(found->second));
      broker.machine = machine_of(node.id, activities, omitted);
    } else {
      broker.configs.error = broker.machine.error = "the broker is offline or does not respond";
    }
    brokers.push_back(std::move(broker));
  }
  return brokers;
}

void survey_topic_configs(net::client& client, std::span<production_topic> topics) {
  std::vector<std::string> names;
  for (const auto& topic : topics) names.push_back(topic.name);
  const auto response = attempt([&] {
    return describe_topic_configs(client, names,
                                  {"min.insync.replicas", "unclean.leader.election.enable", "jackdaw.write.caching"});
  });
  for (auto& topic : topics) topic.configs.error = response ? "no configs were returned" : response.error().reason();
  if (!response) return;
  for (const auto& described : response->body.results) {
    const auto topic =
        std::ranges::lower_bound(topics, described.resource_name, std::less<>(), &production_topic::name);
    if (topic == topics.end() || topic->name != described.resource_name) continue;
    if (described.error_code != protocol::error_code::none) {
      topic->configs.error = refused("topic configs", described.error_code).reason();
      continue;
    }
    config_values values;
    for (const auto& c : described.configs)
      values[std::string(c.name)] = {std::optional<std::string>(c.value), static_cast<config_source>(c.config_source)};
    topic->configs = {.value = std::move(values)};
  }
}

std::vector<production_topic> survey_production_topics(net::client& client) {
  std::vector<production_topic> topics;  // sorted by name
  for (const auto& [name, topic] : client.metadata().topics()) {
    std::optional<std::size_t> lowest;
    for (const auto& p : topic.partitions) lowest = std::min(lowest.value_or(p.replicas.size()), p.replicas.size());
    topics.push_back({name, {lowest, lowest ? "" : "Metadata lists no partitions"}});
  }
  // Bounds the size of each response.
  constexpr std::size_t per_request = 1000;
  for (std::size_t first = 0; first < topics.size(); first += per_request)
    survey_topic_configs(client, std::span(topics).subspan(first, std::min(per_request, topics.size() - first)));
  return topics;
}

surveyed<std::vector<metadata::acl>> survey_public_acls(net::client& client) {
  auto acls = attempt([&client] {
    auto out = fetch_acls(client, {.principal = "User:*"});
    for (auto& entry : fetch_acls(client, {.principal = "User:ANONYMOUS"})) out.push_back(std::move(entry));
    return out;
  });
  if (!acls && acls.error().code == protocol::error_code::security_disabled)
    return {.value = std::vector<metadata::acl>()};
  return to_surveyed(std::move(acls));
}

std::size_t count_client_quotas(net::client& client) {
  const auto is_for_clients = [](const client_quota& quota) { return quota.ip.empty() && !quota.ip_default; };
  return static_cast<std::size_t>(std::ranges::count_if(list_client_quotas(client, {}), is_for_clients));
}

std::vector<std::string> list_health_problems(net::client& client) {
  const auto diagnosis = diagnose_cluster(client, {});
  std::vector<std::string> problems;
  for (const auto& problem : diagnosis.nodes) {
    if (!problem.is_hint) problems.push_back(problem.found.what);
  }
  for (const auto& problem : diagnosis.partitions) problems.push_back(problem.what);
  return problems;
}

}  // namespace

production_facts survey_production(net::client& client) {
  need(client.refresh_metadata(std::nullopt));
  production_facts facts;
  facts.voters = survey_voters(client);
  facts.brokers = survey_production_brokers(client);
  facts.topics = survey_production_topics(client);
  facts.public_acls = survey_public_acls(client);
  facts.quota_count = to_surveyed(attempt([&client] { return count_client_quotas(client); }));
  facts.health_problems = to_surveyed(attempt([&client] { return list_health_problems(client); }));
  return facts;
}

}  // namespace jackdaw::admin
