#include "migration_survey.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/data_directories.hpp"
#include "jackdaw/admin/features.hpp"
#include "jackdaw/admin/quorum.hpp"
#include "jackdaw/admin/quota_requests.hpp"
#include "jackdaw/admin/transaction_diagnosis.hpp"
#include "jackdaw/admin/transactions.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/failure.hpp"

namespace jackdaw::cli {
namespace {

void try_check(kafka_survey& to, const std::string& subject, std::string_view needs,
               const std::function<void()>& check) {
  const auto done = attempt(check);
  if (done) return;
  const bool is_denied = done.error().code == protocol::error_code::cluster_authorization_failed;

  to.unchecked.push_back(
      fmt::format("{} (requires {}): {}", subject, needs, is_denied ? "permission denied" : done.error().reason()));
}

void survey_partitions(const net::cluster_metadata& metadata, migration::running_cluster& to) {
  for (const auto& [name, topic] : metadata.topics()) {
    auto& state = to.topics[name];
    for (const auto& p : topic.partitions) {
      state.has_offline_partitions |= p.leader.value() < 0;
      state.is_under_replicated |= p.in_sync.size() < p.replicas.size();
      for (const auto id : p.replicas) to.nodes[id].is_offline = metadata.broker(id) == nullptr;
    }
  }
}

// The synonyms also show the static values that dynamic ones override.
void survey_node_settings(net::client& client, broker_id id, bool is_controller, migration::running_cluster& to) {
  const auto response =
      describe_configs(client, {resource_type::broker, std::to_string(id.value()), is_controller}, false);
  auto& node = to.nodes[id];
  auto& static_values = node.static_values.emplace();
  const auto add = [&](std::string_view name, std::optional<std::string_view> value, std::int8_t number) {
    const auto source = static_cast<config_source>(number);
    if (source == config_source::static_broker) static_values.emplace(name, value);
    if (source == config_source::dynamic_broker || source == config_source::dynamic_default_broker)
      node.dynamic_values.emplace(name, value.value_or("[hidden]"));
  };
  for (const auto& c : response.body.results.front().configs) {
    to.is_jackdaw |= c.name.starts_with("jackdaw.") && c.value.has_value();
    if (c.synonyms.empty()) add(c.name, c.value, c.config_source);
    for (const auto& s : c.synonyms) add(s.name, s.value, s.source);
  }
}

void survey_log_dirs(net::client& client, broker_id id, migration::running_cluster& to) {
  const auto directories = directories_of_broker(client, id, std::nullopt);
  // Before version 3, the response has no error code.
  if (directories.empty()) throw failure{exit_status::failed, "the broker returned no directories"};
  auto& node = to.nodes[id];
  for (const auto& d : directories) {
    node.directories.push_back({d.path, d.error != protocol::error_code::none, d.usable_bytes,
                                std::ranges::any_of(d.replicas, &stored_replica::is_future)});
    for (const auto& r : d.replicas) {
      to.topics.try_emplace(r.topic);  // Metadata responses silently omit the topics that the user may not describe
      if (const auto* topic = client.metadata().topic(r.topic); topic != nullptr && topic->is_internal)
        node.internal_topic_bytes += r.size_bytes;
    }
  }
}

void survey_topic_settings(net::client& client, migration::running_cluster& to) {
  constexpr std::size_t topics_per_request = 500;
  std::size_t failures = 0;
  std::string first;
  for (auto next = to.topics.begin(); next != to.topics.end();) {
    std::vector<std::string> names;
    for (; next != to.topics.end() && names.size() < topics_per_request; ++next) names.push_back(next->first);
    const auto response = describe_topic_configs(client, names);
    for (const auto& r : response.body.results) {
      const std::string name(r.resource_name);
      if (r.error_code == protocol::error_code::unknown_topic_or_partition) continue;
      const bool is_hidden = client.metadata().topic(name) == nullptr;
      if ((r.error_code != protocol::error_code::none || is_hidden) && failures++ == 0)
        first = is_hidden ? name + ": not in the Metadata response" : std::string(refused(name, r.error_code).reason());
      for (const auto& c : r.configs) {
        if (c.config_source == source_topic) to.topics[name].settings.emplace(c.name, c.value.value_or(""));
      }
    }
  }
  if (failures != 0) throw failure{exit_status::failed, counted(failures, "topic") + ", such as " + first};
}

void survey_transactions(net::client& client, migration::running_cluster& to) {
  partition_selection all;
  for (const auto& [name, topic] : client.metadata().topics()) all[name].reset();
  if (all.empty()) return;
  omissions omitted;
  const auto open = open_transactions(client, all, &omitted);
  // Only now is it certain that __transaction_state exists. FindCoordinator would create it.
  if (!open.empty()) {
    const auto left = hanging(client, open);
    for (const auto& t : left.found) to.topics[t.topic].has_hanging_transactions = true;
    if (left.unverified != 0) throw failure{exit_status::failed, "cannot describe all transactional IDs"};
  }
  if (!omitted.empty()) throw failure{exit_status::failed, omitted.front().reason};
}

bool has_cidr_acls(net::client& client) {
  const auto acls = attempt([&] { return fetch_acls(client); });
  if (!acls && acls.error().code != protocol::error_code::security_disabled) throw failure(acls.error());
  return acls && std::ranges::any_of(*acls, [](const auto& acl) { return acl.host.find('/') != std::string::npos; });
}

// DescribeQuorum has addresses only since Kafka 3.9.
std::vector<net::endpoint> controller_addresses(const quorum_member& voter, const migration::running_cluster& cluster) {
  if (!voter.endpoints.empty()) {
    const auto& url = voter.endpoints.front();
    return need(net::parse_endpoints(url.substr(url.rfind('/') + 1)));
  }
  const auto prefix = fmt::format(",{}@", voter.id.value());
  for (const auto& [id, node] : cluster.nodes) {
    if (!node.static_values || !node.static_values->contains("controller.quorum.voters")) continue;
    auto list = ',' + node.static_values->at("controller.quorum.voters").value_or("");
    std::erase(list, ' ');
    const auto at = list.find(prefix);
    if (at == std::string::npos) continue;
    list.erase(0, at + prefix.size());
    return need(net::parse_endpoints(list.substr(0, list.find(','))));
  }
  throw failure{exit_status::failed, "its address is unknown"};
}

void survey_voters(net::client& client, const net::client_options& to_controllers, kafka_survey& to) {
  constexpr std::int64_t offline_after_ms = 10000;
  for (const auto& member : read_quorum(client).members) {
    if (member.role == "observer" || client.metadata().broker(member.id) != nullptr) continue;
    auto& node = to.cluster.nodes[member.id];
    node.is_offline |= member.log_end.value() < 0 || member.caught_up_ms_ago > offline_after_ms;
    if (node.is_offline) continue;
    const auto read = [&] {
      auto options = to_controllers;
      options.bootstrap = controller_addresses(member, to.cluster);
      net::client controller(std::move(options));
      survey_node_settings(controller, member.id, true, to.cluster);
    };
    if (node.file) {
      static_cast<void>(attempt(read));
    } else {
      try_check(to, fmt::format("the settings of controller {}", member.id.value()),
                "its file in --server-config, or access with --controller-config", read);
    }
  }
}

}  // namespace

kafka_survey survey_kafka(net::client& client, const net::client_options& to_controllers,
                          const std::vector<broker_config>& files) {
  kafka_survey out;
  auto& cluster = out.cluster;
  need(client.refresh_metadata(std::nullopt));
  for (const auto& [name, feature] : features_in(versions_of_node(client))) {
    if (feature.level) cluster.features[name] = *feature.level;
  }
  for (const auto& file : files) cluster.nodes[file.node_id].file = file;
  survey_partitions(client.metadata(), cluster);
  for (const auto& b : std::vector(client.metadata().brokers())) {
    cluster.nodes.try_emplace(b.id);
    try_check(out, fmt::format("the log directories and the full topic list of broker {}", b.id.value()),
              "DESCRIBE on the cluster", [&] { survey_log_dirs(client, b.id, cluster); });
    try_check(out, fmt::format("the settings of broker {}", b.id.value()), "DESCRIBE_CONFIGS on the cluster",
              [&] { survey_node_settings(client, b.id, false, cluster); });
  }
  if (cluster.features.contains("metadata.version"))
    try_check(out, "the controllers", "DESCRIBE on the cluster", [&] { survey_voters(client, to_controllers, out); });
  try_check(out, "ACLs", "DESCRIBE on the cluster", [&] { cluster.has_cidr_acls = has_cidr_acls(client); });
  try_check(out, "quotas", "DESCRIBE_CONFIGS on the cluster", [&] {
    for (const auto& quota : list_client_quotas(client, {})) cluster.has_invalid_quotas |= quota.value <= 0;
  });
  try_check(out, "topic settings and tiered storage", "DESCRIBE and DESCRIBE_CONFIGS on all topics",
            [&] { survey_topic_settings(client, cluster); });
  try_check(out, "hanging transactions", "READ on all topics and DESCRIBE on all transactional IDs",
            [&] { survey_transactions(client, cluster); });
  return out;
}

}  // namespace jackdaw::cli
