#include <gmock/gmock.h>

#include <cstring>

#include "jackdaw/admin/manifest_plan.hpp"

namespace jackdaw::admin {
namespace {

using testing::ElementsAre;
using testing::FieldsAre;
using testing::HasSubstr;

manifest manifest_of(std::string_view yaml) {
  manifest parsed;
  parse_manifest(
      "dir/a.yaml", yaml, [](const std::string& path) { return '"' + path + '"'; }, parsed);
  return parsed;
}

std::string manifest_error(std::string_view yaml) {
  const auto parsed = attempt([&] { return manifest_of(yaml); });
  return parsed ? "no error" : parsed.error().text;
}

manifest_plan plan_between(std::string_view current, std::string_view desired, const apply_options& options = {}) {
  cluster_snapshot cluster;
  cluster.resources = manifest_of(current).resources;
  for (const auto& [name, topic] : cluster.resources.topics) cluster.topic_ids[name] = {};
  cluster.access = {{true, {"User:root"}, false}, true, {cluster.resources.acls.begin(), cluster.resources.acls.end()}};
  return plan_manifest(manifest_of(desired), cluster, options);
}

std::vector<std::string> plan_labels(const manifest_plan& plan) {
  std::vector<std::string> labels;
  for (const auto& entry : plan.diff) labels.push_back(static_cast<char>(entry.action) + entry.label);
  return labels;
}

TEST(manifest, errors_have_file_and_line) {
  const std::pair<const char*, const char*> cases[] = {
      {"topics:\n- name: a\n  partition: 3", "dir/a.yaml:3: unknown key 'partition'"},
      {"topics:\n- name: a\n  name: b", "dir/a.yaml:3: duplicate key 'name'"},
      {"topics: [{name: a}]\n---\ntopics: [{name: a}]", "dir/a.yaml:3: duplicate topic a; it is also at dir/a.yaml:1"},
      {"topics:\n- {name: a, partitions: '3'}", "dir/a.yaml:2: expected an integer"},
      {"topics:\n- {name: a, partitions: 010}", "dir/a.yaml:2: expected an integer"},
      {"prefixes: [a]\ntopics:\n# - name: a", "dir/a.yaml:2: section topics has no value"},
      {"topics:\n- name:", "dir/a.yaml:2: expected a string"},
      {"topics:\n- {name: a, configs: {retention.ms: soon}}", "dir/a.yaml:2: Invalid value"},
      {"topics:\n- name: app-store-changelog", "allowReserved"},
      {"topics:\n\t- name: a", "dir/a.yaml:2: invalid YAML"},
      {"acls:\n- {principal: a, operations: [read], topic: t, deny: yes}", "dir/a.yaml:2: expected true or false"},
      {"acls:\n- {principal: a, operations: [reed], topic: t}", "dir/a.yaml:2: 'reed' is not a valid operation"},
      {"quotas:\n- {user: a, limits: {rate: 1}}", "dir/a.yaml:2: unknown quota 'rate'"}};
  for (const auto& [yaml, expected] : cases) EXPECT_THAT(manifest_error(yaml), HasSubstr(expected));
}

TEST(manifest, errors_omit_secrets) {
  for (const auto* yaml : {"users: [{name: a, password: hunter2}]", "cluster: {configs: {ssl.key.password: hunter2}}"})
    EXPECT_THAT(manifest_error(yaml), testing::AllOf(HasSubstr("a.yaml:1"), testing::Not(HasSubstr("hunter2"))));
}

TEST(manifest, names_stay_text_and_are_exported_with_quotes) {
  const auto parsed = manifest_of("topics: [{name: no}, {name: 007}]");
  EXPECT_EQ(print_manifest(parsed.resources, parsed.sections).yaml, "topics:\n- name: \"007\"\n- name: \"no\"\n");
}

TEST(manifest, own_keys_override_merged_keys) {
  const auto parsed =
      manifest_of("topics: [&a {name: a, partitions: 2, configs: {retention.ms: 1d}}, {<<: *a, name: b}]");
  EXPECT_EQ(parsed.resources.topics.at("b"), (topic_spec{2, {}, {{"retention.ms", "86400000"}}}));
}

TEST(manifest_plan, prunes_only_claimed_resources_of_declared_sections) {
  const auto* current = R"(
topics: [{name: app.old}, {name: other}, {name: app-x-changelog, allowReserved: true},
         {name: app-offsets, configs: {cleanup.policy: compact}}]
users: [{name: app}]
acls: [{principal: x, operations: [read], topic: app.old}, {principal: app, operations: [read], topic: other}])";
  const auto* desired = "{prefixes: [app], topics: [], acls: []}";
  EXPECT_TRUE(plan_between(current, desired).empty());
  EXPECT_THAT(plan_labels(plan_between(current, desired, {.prune = true})),
              ElementsAre("-topic app.old", "-acl allow User:x READ on topic app.old"));
}

TEST(manifest_plan, only_a_shorter_retention_needs_confirmation) {
  const auto* current = "topics: [{name: a, configs: {retention.ms: 2d}}]";
  EXPECT_TRUE(plan_between(current, "topics: [{name: a, configs: {retention.ms: 1d}}]").needs_confirmation());
  EXPECT_FALSE(plan_between(current, "topics: [{name: a, configs: {retention.ms: 3d}}]").needs_confirmation());
}

TEST(manifest_plan, rejects_fewer_partitions_unknown_configs_and_missing_passwords) {
  const auto plan =
      plan_between("topics: [{name: a, partitions: 2}]",
                   "topics:\n- {name: a, partitions: 1}\n- {name: b, configs: {retention.mss: 1}}\nusers: [{name: u}]");
  EXPECT_THAT(plan_labels(plan), testing::Contains("~topic a"));
  EXPECT_THAT(plan.blockers, ElementsAre(HasSubstr("a.yaml:2: topic a: the partition count cannot decrease")));
  EXPECT_THAT(plan.errors, ElementsAre(HasSubstr("a.yaml:3: topic b config retention.mss: unknown key"),
                                       HasSubstr("a.yaml:4: user u: a new credential requires")));
}

TEST(manifest_plan, never_locks_out_the_caller) {
  const auto* current =
      "{users: [{name: me}], acls: [{principal: me, operations: [all], cluster: true, host: 10.0.0.0/8}]}";
  const auto* desired = "{prefixes: [me], users: [], acls: []}";
  const auto own = plan_between(current, desired, {.prune = true, .caller = "User:me"});
  EXPECT_THAT(own.errors, ElementsAre(HasSubstr("locks out the caller")));
  EXPECT_TRUE(own.deleted_users.empty());
  EXPECT_THAT(plan_between(current, desired, {.prune = true}).errors, ElementsAre(HasSubstr("--principal")));
  EXPECT_TRUE(plan_between(current, desired, {.prune = true, .caller = "User:root"}).errors.empty());
}

TEST(manifest_plan, never_prunes_topics_or_subjects_of_streams_and_connect) {
  const auto* current = R"(
topics: [{name: app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic, allowReserved: true},
         {name: app.schema-history}, {name: heartbeats}]
schemas: [{subject: app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic-fk--key, file: a},
          {subject: app-store-changelog-value, file: a}])";
  EXPECT_TRUE(plan_between(current, "{prefixes: [''], topics: [], schemas: []}", {.prune = true}).empty());
}

TEST(manifest, prefixes_apply_to_the_sections_of_their_file) {
  manifest all;
  for (const auto* file :
       {"{prefixes: [payments], acls: []}", "prefixes: [orders]\n---\ntopics: []", "prefixes: [shared]"})
    parse_manifest("a.yaml", file, {}, all);
  EXPECT_THAT(all.prefixes[manifest_section::topics], ElementsAre("orders", "shared"));
  EXPECT_THAT(all.prefixes[manifest_section::acls], ElementsAre("payments", "shared"));
}

TEST(manifest_plan, keeps_undeclared_values_outside_the_prefixes) {
  const auto plan = plan_between(R"(
topics: [{name: a, configs: {retention.ms: 1}}]
users: [{name: a, mechanisms: [SCRAM-SHA-256, SCRAM-SHA-512]}]
quotas: [{user: a, limits: {request_percentage: 1}}]
schemas: [{subject: a, file: a, compatibility: FULL}])",
                                 R"(
prefixes: [b]
topics: [{name: a}]
users: [{name: a, mechanisms: [SCRAM-SHA-512]}]
quotas: [{user: a, limits: {}}]
schemas: [{subject: a, file: a}])",
                                 {.prune = true});
  EXPECT_TRUE(plan.empty());
  EXPECT_EQ(plan.notes.size(), 4U);
}

TEST(manifest_plan, lifting_deletion_protection_needs_confirmation) {
  const auto* current = "topics: [{name: a, configs: {jackdaw.deletion.protection: true}}]";
  EXPECT_TRUE(plan_between(current, "{prefixes: [a], topics: [{name: a}]}", {.prune = true}).needs_confirmation());
}

TEST(manifest_plan, a_topic_gets_its_future_defaults_with_its_own_changes) {
  const auto plan = plan_between(
      "{cluster: {configs: {log.retention.ms: 1}}, topics: [{name: a, configs: {cleanup.policy: compact}}]}",
      "{cluster: {configs: {log.retention.ms: 9}}, topics: [{name: a, configs: {cleanup.policy: delete}}]}");
  EXPECT_THAT(plan.topic_configs.at("a"), ElementsAre(FieldsAre("cleanup.policy", config_operation::set, "delete"),
                                                      FieldsAre("retention.ms", config_operation::set, "9")));
  EXPECT_THAT(plan.temporary_override_removals.at("a"),
              ElementsAre(FieldsAre("retention.ms", config_operation::remove, "")));
}

TEST(manifest_plan, rejects_misspelled_names_only_if_they_are_new) {
  const auto* yaml = R"(users: [{name: "User:a", passwordEnv: P}]
quotas: [{clientId: "a ", limits: {request_percentage: 1}}]
acls: [{principal: "user:bob", operations: [read], topic: t, deny: true}]
schemas: [{subject: "a ", file: a}])";
  EXPECT_THAT(plan_between("", yaml).errors,
              ElementsAre(HasSubstr("a.yaml:4"), HasSubstr("a.yaml:1"), HasSubstr("a.yaml:2"), HasSubstr("a.yaml:3")));
  const auto existing = "users: [{name: 'User:a', mechanisms: [SCRAM-SHA-512]}]" + std::string(std::strchr(yaml, '\n'));
  EXPECT_TRUE(plan_between(existing, yaml).errors.empty());
}

TEST(manifest_plan, pruning_a_deny_acl_or_cluster_action_needs_confirmation) {
  for (const auto* current : {"acls: [{principal: b, operations: [read], topic: t, deny: true}]",
                              "acls: [{principal: b, operations: [cluster_action], cluster: true}]"})
    EXPECT_TRUE(plan_between(current, "{prefixes: [''], acls: []}", {.prune = true, .caller = "User:root"})
                    .needs_confirmation());
}

TEST(manifest_plan, creates_deny_acls_first_and_deletes_them_last) {
  const auto plan = plan_between(
      "acls: [{principal: x, operations: [read], topic: a, deny: true}, {principal: x, operations: [read], topic: b}]",
      "prefixes: ['']\nacls: [{principal: x, operations: [read], topic: c}, {principal: x, operations: [read], topic: "
      "d, deny: true}]",
      {.prune = true});
  EXPECT_EQ(plan.new_acls.front().name, "d");
  EXPECT_EQ(plan.deleted_acls.back().name, "a");
}

TEST(manifest_plan, replaces_a_password_only_with_confirmation) {
  const auto* current = "users: [{name: a, mechanisms: [SCRAM-SHA-256]}]";
  EXPECT_TRUE(plan_between(current, "users: [{name: a, passwordEnv: P}]").empty());
  EXPECT_TRUE(
      plan_between(current, "users: [{name: a, passwordEnv: P}]", {.update_passwords = true}).needs_confirmation());
  EXPECT_THAT(format_plan(plan_between(current, "users: [{name: a, passwordEnv: P, mechanisms: [SCRAM-SHA-512]}]")),
              HasSubstr("SCRAM-SHA-256: replace the password\n    SCRAM-SHA-512: set the password\n  ! "));
}

TEST(manifest_plan, warns_if_a_pruned_user_may_be_a_broker) {
  cluster_snapshot cluster;
  cluster.resources.users["broker"] = {metadata::scram_mechanism::sha_512};
  EXPECT_THAT(format_plan(plan_manifest(manifest_of("{prefixes: [''], users: []}"), cluster, {.prune = true})),
              HasSubstr("check that brokers do not authenticate as this user"));
}

TEST(manifest_plan, enforces_the_planned_minimum_replication_factor) {
  const auto plan = plan_between("topics: [{name: a, replicationFactor: 3}]", R"(
cluster: {configs: {jackdaw.min.replication.factor: 3}}
topics: [{name: a, replicationFactor: 2}, {name: b, replicationFactor: 2}])");
  EXPECT_THAT(plan.errors, ElementsAre(HasSubstr("topic a: replicationFactor 2 is below"), HasSubstr("topic b")));
}

TEST(manifest_plan, pruning_the_undo_period_needs_confirmation) {
  EXPECT_TRUE(plan_between("cluster: {configs: {jackdaw.remote.storage.undo.ms: 1d}}", "{prefixes: [''], cluster: {}}",
                           {.prune = true})
                  .needs_confirmation());
}

TEST(manifest_plan, rejects_connection_limits_that_may_lock_out_the_caller) {
  const auto errors = [](const std::string& current, const std::string& desired) {
    return plan_between("cluster: {configs: {" + current + "}}", "cluster: {configs: {" + desired + "}}").errors;
  };
  for (const auto* limit : {"max.connections: 0", "max.connections.per.ip: 1", "max.connection.creation.rate: 0",
                            "listener.name.a.max.connections: 0", "max.connections.per.ip.overrides: 'a:0'"}) {
    EXPECT_THAT(errors("", limit), ElementsAre(HasSubstr("may lock out the caller"))) << limit;
    EXPECT_THAT(errors(limit, limit), ElementsAre()) << limit;
  }
  const auto* only_a = "max.connections.per.ip: 0, max.connections.per.ip.overrides: 'a:99'";
  EXPECT_THAT(errors(only_a, "max.connections.per.ip.overrides: 'b:99'"), ElementsAre(HasSubstr("a would be limited")));
  EXPECT_THAT(errors(only_a, "max.connections.per.ip.overrides: 'a:99,b:99'"), ElementsAre());
  EXPECT_THAT(errors("", "max.connections.per.ip: 1000"), ElementsAre());
}

TEST(manifest_plan, spares_compacted_topics_that_name_connect) {
  const auto* current = R"(
topics: [{name: my-connect-cluster-offsets-eu, configs: &c {cleanup.policy: compact}},
         {name: orders.connect.offsets.v2, configs: *c}, {name: order-status-v2, configs: *c},
         {name: connection-status-log, configs: {cleanup.policy: delete}}])";
  EXPECT_THAT(plan_labels(plan_between(current, "{prefixes: [''], topics: []}", {.prune = true})),
              ElementsAre("-topic connection-status-log", "-topic order-status-v2"));
}

TEST(manifest, rejects_only_internal_topics_and_repeated_acls) {
  EXPECT_EQ(manifest_error("topics: [{name: __audit, allowReserved: true}]"), "no error");
  EXPECT_THAT(manifest_error("topics: [{name: __consumer_offsets, allowReserved: true}]"), HasSubstr("is internal"));
  const std::string acl = "acls:\n- &a {principal: a, operations: [read, write], topic: t}\n- ";
  EXPECT_EQ(manifest_error(acl + "{<<: *a, operations: [write, read]}"), "no error");
  EXPECT_THAT(manifest_error(acl + "*a"), HasSubstr("duplicate ACL"));
}

TEST(manifest_plan, registers_referenced_subjects_first) {
  const auto plan = plan_between("", R"(
schemas: [{subject: a, file: a.avsc, references: [{name: Z, subject: z, version: 1}]}, {subject: z, file: z.avsc}])");
  EXPECT_THAT(plan_labels(plan), ElementsAre("+subject z", "+subject a"));
  EXPECT_EQ(plan.new_schemas.front().second.schema, "\"dir/z.avsc\"");
}

}  // namespace
}  // namespace jackdaw::admin
