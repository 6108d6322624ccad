#include "jackdaw/admin/production_checks.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <set>

namespace jackdaw::admin {
namespace {

using production_overrides = std::map<std::string, std::string>;

void override_configs(surveyed<config_values>& configs, const production_overrides& values) {
  if (!configs.value) configs.value.emplace();
  for (const auto& [key, text] : values) (*configs.value)[key] = {text, config_source::static_broker};
}

production_broker ready_broker(int id) {
  const auto host = "host" + std::to_string(id);
  production_broker broker{broker_id{id}, "balancer", "rack" + std::to_string(id), 100};
  broker.machine.value = production_host{1 << 20, 10, {{"/data", "xfs"}}};
  auto& defaults = broker.configs.value.emplace();
  for (const auto* key : keys_of(config_scope::broker))
    defaults[std::string(key->name)] = effective(config_scope::broker, *key, {});
  override_configs(broker.configs, {{"listeners", "CLIENTS://:1, nodes://:2"},
                                    {"advertised.listeners", "CLIENTS://balancer:1,NODES://" + host + ":2"},
                                    {"listener.security.protocol.map", "CLIENTS:SASL_SSL,nodes:SSL"},
                                    {"inter.broker.listener.name", "NODES"},
                                    {"listener.name.nodes.ssl.client.auth", "required"},
                                    {"authorizer.class.name", "StandardAuthorizer"},
                                    {"jackdaw.audit.enable", "true"},
                                    {"jackdaw.min.replication.factor", "3"},
                                    {"jackdaw.log.deletion.protection", "true"},
                                    {"auto.create.topics.enable", "false"},
                                    {"max.connections.per.ip", "1000"},
                                    {"log.dirs", "/data"}});
  return broker;
}

production_facts ready_cluster() {
  production_facts facts;
  auto& voters = facts.voters.value.emplace();
  for (int id = 1; id <= 3; ++id) {
    facts.brokers.push_back(ready_broker(id));
    voters.push_back({broker_id{id}, "host" + std::to_string(id)});
  }
  facts.topics.push_back({"orders", {3}});
  override_configs(facts.topics[0].configs,
                   {{"min.insync.replicas", "2"}, {"unclean.leader.election.enable", "false"}});
  facts.public_acls.value.emplace();
  facts.quota_count.value = 1;
  facts.health_problems.value.emplace();
  return facts;
}

production_result production_result_of(const production_facts& facts, std::string_view check) {
  const auto results = check_production(facts);
  return *std::ranges::find(results, check, &production_result::check);
}

using production_fault = std::function<void(production_facts&)>;

production_fault on_broker_2(production_overrides values) {
  return [values = std::move(values)](production_facts& f) { override_configs(f.brokers[1].configs, values); };
}
production_fault on_orders(production_overrides values) {
  return [values = std::move(values)](production_facts& f) { override_configs(f.topics[0].configs, values); };
}

production_fault with_allow_acl(const std::string& principal, metadata::acl_operation operation,
                                metadata::resource_type type, const std::string& name) {
  return [=](production_facts& f) {
    f.public_acls.value->push_back(
        {type, metadata::pattern_type::literal, name, principal, metadata::acl_permission::allow, operation, "*"});
  };
}

struct production_case {
  std::string_view check;
  production_fault fault;
  std::string_view detail;
  check_status status = check_status::failed;
};

std::vector<production_case> topology_cases() {
  const production_fault dedicated = [](auto& f) { f.voters.value->back().id = broker_id{9}; };
  return {
      {"broker_count", [](auto& f) { f.brokers.pop_back(); }, "has 2 brokers"},
      {"voter_count", [](auto& f) { f.voters.value->resize(1); }, "has 1 voter"},
      {"separate_hosts", on_broker_2({{"advertised.listeners", "NODES://host1:3"}}), "host1 (broker 1, broker 2)"},
      {"separate_hosts", [](auto& f) { f.voters.value->back().host = "host1"; }, "host1 (voter 1, voter 3)"},
      {"broker_racks", [](auto& f) { f.brokers[1].rack.clear(); }, "not set (broker 2)"},
      {"broker_racks", [](auto& f) { f.brokers[1].rack = f.brokers[2].rack = "rack1"; }, "all brokers are in"},
      {"voter_racks", [](auto& f) { f.brokers[1].rack = "rack1"; }, "rack1 has 2 of 3 voters"},
      {"voter_racks", dedicated, "(voter 9)", check_status::manual},
      {"dedicated_controllers", dedicated, "(controller 9)", check_status::manual},
      {"min_replication_factor", dedicated, "dedicated controllers may not apply it"},
      {"advertised_listeners", on_broker_2({{"advertised.listeners", "A://localhost:1,B://[::1]:2"}}), "loopback"},
      {"host_names", on_broker_2({{"advertised.listeners", "NODES://10.0.0.2:2"}}), "10.0.0.2 is an IP address"},
      {"self_healing", [](auto& f) { f.brokers.push_back(ready_broker(4)); }, "enable=false"},
      {"health", [](auto& f) { f.health_problems.value->push_back("broker 2 is down"); }, "broker 2 is down"},
      {"file_descriptors", [](auto& f) { f.brokers[0].machine.value->file_descriptor_limit = 1024; }, "least 16384"},
      {"file_descriptors", [](auto& f) { f.brokers[0].replicas = 200'000; }, "least 1600030"},
      {"file_system", [](auto& f) { f.brokers[0].machine.value->file_systems["/b"] = "nfs4"; }, "/b is on nfs4"},
      {"quotas", [](auto& f) { f.quota_count.value = 0; }, "no user"},
      {"replication_factor", [](auto& f) { f.topics[0].replication_factor.value = 2; }, "is 2 (topic orders)"},
  };
}

std::vector<production_case> access_cases() {
  using metadata::acl_operation;
  using metadata::resource_type;
  const auto unsigned_tokens = [](auto& f) { f.brokers[0].machine.value->unsigned_token_listeners = {"CLIENTS"}; };
  return {
      {"tls", on_broker_2({{"controller.listener.names", "CONTROLLER"}}), "CONTROLLER uses PLAINTEXT"},
      {"authentication", on_broker_2({{"controller.listener.names", "CONTROLLER"}}), "CONTROLLER has no"},
      {"authentication", unsigned_tokens, "CLIENTS accepts unsigned"},
      {"authorization", with_allow_acl("User:*", acl_operation::all, resource_type::cluster, "kafka-cluster"),
       "User:*"},
      {"authorization", with_allow_acl("User:*", acl_operation::read, resource_type::topic, "*"), "User:*"},
      {"authorization", with_allow_acl("User:ANONYMOUS", acl_operation::read, resource_type::topic, "t"), "ANONYMOUS"},
  };
}

std::vector<production_case> config_cases() {
  const std::string console = "jackdaw.console.listeners";
  return {
      {"min_replication_factor", on_broker_2({{"jackdaw.min.replication.factor", "2"}}), "factor=2 (broker 2)"},
      {"min_replication_factor", on_broker_2({{"default.replication.factor", "1"}}), "default.replication.factor=1"},
      {"min_insync_replicas", on_orders({{"min.insync.replicas", "1"}}), "a single replica"},
      {"min_insync_replicas", on_orders({{"min.insync.replicas", "3"}}), "blocks writes"},
      {"unclean_leader_election", on_orders({{"unclean.leader.election.enable", "true"}}), "(topic orders)"},
      {"unclean_leader_election", on_broker_2({{"unclean.leader.election.enable", "true"}}), "(broker 2)"},
      {"write_caching", on_orders({{"jackdaw.write.caching", "true"}}), "(topic orders)"},
      {"write_caching", on_broker_2({{"jackdaw.log.write.caching", "true"}}), "(broker 2)"},
      {"deletion_protection", on_broker_2({{"jackdaw.log.deletion.protection", "false"}}), "protection=false"},
      {"undo_period", on_broker_2({{"jackdaw.remote.storage.url", "s3://bucket"}}), "undo.ms=0"},
      {"log_directories", on_broker_2({{"log.dirs", "/data,more"}}), "more is a relative path"},
      {"log_directories", on_broker_2({{"metadata.log.dir", "/tmp"}}), "temporary"},
      {"tls", on_broker_2({{"listener.security.protocol.map", "CLIENTS:SASL_PLAINTEXT,NODES:SSL"}}), "CLIENTS uses"},
      {"authentication", on_broker_2({{"listeners", "CONTROLLER://:3"}}), "CONTROLLER has no authentication"},
      {"authentication", on_broker_2({{"listener.name.nodes.ssl.client.auth", "requested"}}), "NODES does not"},
      {"authentication", on_broker_2({{"jackdaw.http.allow.anonymous", "true"}}), "anonymous=true"},
      {"authorization", on_broker_2({{"authorizer.class.name", ""}}), "is not set"},
      {"authorization", on_broker_2({{"allow.everyone.if.no.acl.found", "true"}}), "found=true"},
      {"authorization", on_broker_2({{"super.users", "User:a; User:ANONYMOUS"}}), "User:ANONYMOUS"},
      {"inter_broker_listener", on_broker_2({{"advertised.listeners", "NODES://host2:2"}}), "share listener NODES"},
      {"https", on_broker_2({{console, "http://:9680"}}), "jackdaw.console.listeners"},
      {"https", on_broker_2({{"jackdaw.schema.registry.listeners", "http://0.0.0.0:8081"}}), "registry.listeners"},
      {"console_session_secret", on_broker_2({{console, "https://:9680"}}), "is not set (broker 2)"},
      {"sso_principal_claim",
       on_broker_2({{"jackdaw.console.oidc.issuer.url", "https://id"}, {"jackdaw.console.oidc.principal.claim", "n"}}),
       "claim=n", check_status::manual},
      {"audit_log", on_broker_2({{"jackdaw.audit.enable", "false"}}), "enable=false (broker 2)"},
      {"auto_create_topics", on_broker_2({{"auto.create.topics.enable", "true"}}), "enable=true"},
      {"ignored_settings", on_broker_2({{"background.threads", "4"}}), "background.threads has no effect"},
      {"connection_limits", on_broker_2({{"max.connections.per.ip", "2147483647"}}), "is not set"},
  };
}

TEST(production_checks, ready_cluster_has_no_finding) {
  for (const auto& r : check_production(ready_cluster()))
    EXPECT_TRUE(r.status == check_status::passed || r.status == check_status::not_applicable) << r.check;
}

TEST(production_checks, every_check_is_triggered_and_names_a_fix) {
  std::set<std::string_view> triggered;
  for (const auto& cases : {topology_cases(), access_cases(), config_cases()}) {
    for (const auto& c : cases) {
      auto facts = ready_cluster();
      c.fault(facts);
      const auto result = production_result_of(facts, c.check);
      EXPECT_EQ(result.status, c.status) << c.check << ": " << c.detail;
      EXPECT_TRUE(!result.details.empty() && result.details[0].contains(c.detail)) << c.check << ": " << c.detail;
      EXPECT_FALSE(result.fix.empty()) << c.check;
      triggered.insert(c.check);
    }
  }
  EXPECT_EQ(triggered.size(), production_check_names().size());
}

TEST(production_checks, unreadable_broker_is_not_checked_and_hides_no_violation) {
  auto facts = ready_cluster();
  facts.brokers[0].configs = {.error = "denied"};
  on_broker_2({{"jackdaw.audit.enable", "false"}})(facts);
  EXPECT_EQ(production_result_of(facts, "tls").status, check_status::not_checked);
  EXPECT_EQ(production_result_of(facts, "undo_period").status, check_status::not_checked);
  EXPECT_EQ(production_result_of(facts, "audit_log").details,
            (std::vector<std::string>{"jackdaw.audit.enable=false (broker 2)", "not checked: denied (broker 1)"}));
}

TEST(production_checks, older_broker_is_not_reported_as_lacking_mutual_tls) {
  auto facts = ready_cluster();
  facts.brokers[0].configs.value->erase("jackdaw.min.replication.factor");
  facts.brokers[0].configs.value->erase("listener.name.nodes.ssl.client.auth");
  EXPECT_EQ(production_result_of(facts, "authentication").status, check_status::not_checked);
  EXPECT_EQ(production_result_of(facts, "min_replication_factor").status, check_status::not_checked);
}

TEST(production_checks, dedicated_controllers_apply_a_dynamic_minimum_replication_factor) {
  auto facts = ready_cluster();
  facts.voters.value->back().id = broker_id{9};
  for (auto& broker : facts.brokers)
    broker.configs.value->at("jackdaw.min.replication.factor").source = config_source::dynamic_default_broker;
  EXPECT_EQ(production_result_of(facts, "min_replication_factor").status, check_status::passed);
}

TEST(production_checks, topic_shared_with_all_users_passes_but_unread_acls_do_not) {
  auto facts = ready_cluster();
  with_allow_acl("User:*", metadata::acl_operation::read, metadata::resource_type::topic, "prices")(facts);
  with_allow_acl("User:*", metadata::acl_operation::describe, metadata::resource_type::topic, "*")(facts);
  EXPECT_EQ(production_result_of(facts, "authorization").status, check_status::passed);
  facts.public_acls = {.error = "timed out"};
  EXPECT_EQ(production_result_of(facts, "authorization").status, check_status::not_checked);
}

TEST(production_checks, console_behind_a_tls_proxy_passes) {
  auto facts = ready_cluster();
  on_broker_2({{"jackdaw.console.listeners", "http://:9680"}, {"jackdaw.console.public.url", "https://k/"}})(facts);
  EXPECT_EQ(production_result_of(facts, "https").status, check_status::passed);
}

TEST(production_checks, long_lists_are_shortened) {
  auto facts = ready_cluster();
  facts.topics.assign(5000, {"t", {1}});
  EXPECT_TRUE(production_result_of(facts, "replication_factor").details.at(0).ends_with("topic t and 4990 more)"));
}

}  // namespace
}  // namespace jackdaw::admin
