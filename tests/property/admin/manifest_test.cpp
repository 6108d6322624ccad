// From any cluster, executing the plan for any manifest leaves an empty plan and an export that equals the manifest.
#include <gtest/gtest.h>

#include <random>

#include "jackdaw/admin/manifest_plan.hpp"

namespace jackdaw::admin {
namespace {

using enum manifest_section;

cluster_resources random_resources(std::mt19937& random) {
  const std::vector<std::string> names{"no", "007", "a", "a.b", "1e3", "null", "~", "x: y", "#", "*", "é\n é", "<<"};
  const auto below = [&](std::size_t limit) { return static_cast<std::int32_t>(random() % limit); };
  const auto name = [&] { return names[random() % names.size()]; };
  const auto number = [&] { return std::to_string(1 + below(3)); };
  cluster_resources all;
  if (below(2) == 0) all.cluster_configs["log.retention.ms"] = number();
  for (int i = below(8); i > 0; --i) {
    auto& topic = all.topics[name()] = {1 + below(3), 1 + below(3), {}};
    if (below(2) == 0) topic.configs["retention.ms"] = number();
    if (below(2) == 0) topic.configs["cleanup.policy"] = below(2) == 0 ? "compact" : "compact,delete";
    all.users[name()].insert(static_cast<metadata::scram_mechanism>(1 + below(2)));
    const std::vector<std::string> operations{"produce", "consume", "all", "read", "describe"};
    const resource_pattern on{metadata::resource_type::topic, name(),
                              below(2) == 0 ? metadata::pattern_type::literal : metadata::pattern_type::prefixed};
    const auto acl_entries =
        acls_of({"User:" + name(),
                 {operations[random() % 5]},
                 {on},
                 below(2) == 0 ? "*" : "::1",
                 below(4) == 0 ? metadata::acl_permission::deny : metadata::acl_permission::allow});
    all.acls.insert(acl_entries.begin(), acl_entries.end());
    const quota_target target{
        {below(2) == 0 ? "user" : "client-id", below(3) == 0 ? std::nullopt : std::optional(name())}};
    all.quotas[target][below(2) == 0 ? "request_percentage" : "producer_byte_rate"] = 0.5 * (1 + below(3));
    all.subjects[name()] = {{schema::schema_type::avro, number()},
                            below(2) == 0 ? std::nullopt : std::optional<std::string>("FULL")};
  }
  return all;
}

void execute_config_changes(const std::vector<config_change>& changes, config_map& configs) {
  for (const auto& change : changes) {
    configs.erase(change.name);
    if (change.operation == config_operation::set) configs[change.name] = change.value;
  }
}

void execute_on_model(const manifest_plan& plan, cluster_resources& model) {
  execute_config_changes(plan.cluster_configs, model.cluster_configs);
  model.topics.insert(plan.new_topics.begin(), plan.new_topics.end());
  for (const auto* step : {&plan.topic_configs, &plan.temporary_override_removals}) {
    for (const auto& [name, changes] : *step) execute_config_changes(changes, model.topics.at(name).configs);
  }
  for (const auto& [name, count] : plan.partition_counts) model.topics.at(name).partitions = count;
  for (const auto& [name, factor] : plan.replication_factors) model.topics.at(name).replication_factor = factor;
  for (const auto& [name, id] : plan.deleted_topics) model.topics.erase(name);
  for (const auto& [name, mechanisms] : plan.passwords) model.users[name].insert(mechanisms.begin(), mechanisms.end());
  for (const auto& [name, mechanisms] : plan.deleted_credentials) {
    for (const auto mechanism : mechanisms) model.users.at(name).erase(mechanism);
  }
  for (const auto& [name, mechanisms] : plan.deleted_users) model.users.erase(name);
  model.acls.insert(plan.new_acls.begin(), plan.new_acls.end());
  for (const auto& entry : plan.deleted_acls) model.acls.erase(entry);
  for (const auto& [target, limits] : plan.quotas) {
    for (const auto& [key, value] : limits) {
      model.quotas[target].erase(key);
      if (value) model.quotas[target][key] = *value;
    }
    if (model.quotas[target].empty()) model.quotas.erase(target);
  }
  for (const auto& [name, level] : plan.compatibility_levels) model.subjects[name].compatibility = level;
  for (const auto& [name, candidate] : plan.new_schemas) model.subjects[name].candidate = candidate;
  for (const auto& name : plan.deleted_subjects) model.subjects.erase(name);
}

manifest_plan plan_for_model(const manifest& desired, const cluster_resources& model) {
  cluster_snapshot snapshot;
  snapshot.resources = model;
  snapshot.access.emplace();
  for (const auto& [name, topic] : model.topics) snapshot.topic_ids[name] = {};
  return plan_manifest(desired, snapshot, {.prune = true});
}

TEST(manifest, after_apply_the_plan_is_empty_and_the_export_equals_the_file) {
  const std::set sections{cluster, topics, users, acls, quotas, schemas};
  for (unsigned seed = 0; seed < 1000; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    auto model = random_resources(random);
    auto wanted = random_resources(random);
    for (auto& [name, topic] : wanted.topics) {
      if (model.topics.contains(name)) topic.partitions = std::max(topic.partitions, model.topics[name].partitions);
    }
    const auto file = print_manifest(wanted, sections);
    manifest desired;
    parse_manifest(
        "a.yaml", file.yaml + "prefixes: ['']\n", [&](const auto& path) { return file.schema_files.at(path); },
        desired);
    for (const auto& [name, mechanisms] : wanted.users) desired.passwords[name] = {};
    const auto plan = plan_for_model(desired, model);
    ASSERT_EQ(plan.errors, std::vector<std::string>());
    execute_on_model(plan, model);
    ASSERT_EQ(format_plan(plan_for_model(desired, model)), "No changes.\n");
    ASSERT_TRUE(model.acls == wanted.acls && model.topics == wanted.topics && model.quotas == wanted.quotas);
    const auto exported = print_manifest(exportable_resources(model), sections);
    ASSERT_EQ(exported.yaml, file.yaml);
    ASSERT_EQ(exported.schema_files, file.schema_files);
  }
}

}  // namespace
}  // namespace jackdaw::admin
