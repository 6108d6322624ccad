// Validates and executes a plan. Both send the same requests where Kafka has a validate-only mode.
#include <fmt/format.h>

#include <algorithm>

#include "common/static_configs.hpp"
#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/admin/authorized_operations.hpp"
#include "jackdaw/admin/manifest_requests.hpp"
#include "jackdaw/admin/reassignment_plans.hpp"
#include "jackdaw/admin/reassignments.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/min_replication_factor.hpp"
#include "jackdaw/protocol/messages/alter_client_quotas.hpp"
#include "jackdaw/protocol/messages/create_partitions.hpp"
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"
#include "manifest_batches.hpp"
#include "manifest_schema_checks.hpp"

namespace jackdaw::admin {
namespace {

// Empty if the plan does not change the minimum, or if its new value is unknown.
std::optional<std::int64_t> changed_min_replication_factor(net::client& client, const manifest_plan& plan) {
  const std::string key(min_replication_factor_key);
  const auto change = std::ranges::find(plan.cluster_configs, key, &config_change::name);
  if (change == plan.cluster_configs.end()) return std::nullopt;
  const auto text =
      change->operation == config_operation::set ? change->value : read_static_configs(client, {key})[key];
  const auto minimum = parse(key_named(config_scope::broker, key), text);
  return minimum ? std::optional<std::int64_t>(minimum->integer()) : std::nullopt;
}

// Sends the changes that the cluster can validate.
struct plan_sender {
  net::client& client;
  const manifest_plan& plan;
  bool validate_only;
  std::function<void(const std::string& label, const failure&)> on_rejected;

  template <class Result>
  void check_topic(std::string_view name, const Result& result) const {
    if (result.error_code != protocol::error_code::none)
      on_rejected("topic " + std::string(name), refused("rejected", result.error_code, result.error_message));
  }

  template <class Work>
  void run(const std::string& label, const Work& work) const {
    if (const auto done = attempt(work); !done) on_rejected(label, done.error());
  }

  // The controller validates against the current minimum replication factor, but the topic must meet the planned one.
  template <class Result>
  void check_new_topic(const Result& result, std::int64_t minimum) const {
    const std::string name(result.name);
    if (result.error_code == protocol::error_code::none && result.replication_factor > 0 &&
        result.replication_factor < minimum) {
      return on_rejected("topic " + name,
                         usage(fmt::format("the default replication factor {} is below {}={}; set replicationFactor",
                                           result.replication_factor, min_replication_factor_key, minimum)));
    }
    const bool is_below_current_minimum = result.error_code == protocol::error_code::policy_violation &&
                                          result.error_message &&
                                          result.error_message->contains(min_replication_factor_key);
    if (!is_below_current_minimum || plan.new_topics.at(name).replication_factor.value_or(1) < minimum)
      check_topic(name, result);
  }

  void send_new_topics() const {
    const auto minimum = validate_only ? changed_min_replication_factor(client, plan) : std::nullopt;
    const auto records_of = [](const auto& topic) {
      constexpr std::int32_t assumed_partitions = 50;
      return 1 + static_cast<std::size_t>(topic.second.partitions.value_or(assumed_partitions)) +
             topic.second.configs.size();
    };
    for (const auto& batch : manifest_batches(plan.new_topics, records_of)) {
      protocol::create_topics_request request;
      request.timeout_ms = timeout_of(client);
      request.validate_only = validate_only;
      for (const auto& [name, spec] : batch) {
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.num_partitions = spec.partitions.value_or(-1);
        topic.replication_factor = static_cast<std::int16_t>(spec.replication_factor.value_or(-1));
        for (const auto& [key, value] : spec.configs) topic.configs.push_back({key, value, {}});
      }
      const auto response = need(client.call<protocol::create_topics_response>(request));
      for (const auto& result : response.body.topics) {
        if (minimum) {
          check_new_topic(result, *minimum);
        } else {
          check_topic(result.name, result);
        }
      }
    }
  }

  void send_topic_configs(const std::map<std::string, std::vector<config_change>>& topics) const {
    for (const auto& batch : manifest_batches(topics, [](const auto& topic) { return topic.second.size(); })) {
      protocol::incremental_alter_configs_request request;
      request.validate_only = validate_only;
      for (const auto& [name, changes] : batch) {
        auto& topic = request.resources.emplace_back();
        topic.resource_type = static_cast<std::int8_t>(resource_type::topic);
        topic.resource_name = name;
        for (const auto& change : changes) {
          const auto value =
              change.operation == config_operation::set ? std::optional<std::string_view>(change.value) : std::nullopt;
          topic.configs.push_back({change.name, static_cast<std::int8_t>(change.operation), value, {}});
        }
      }
      const auto response = need(client.call<protocol::incremental_alter_configs_response>(request));
      for (const auto& result : response.body.responses) check_topic(result.resource_name, result);
    }
  }

  void send_partition_counts() const {
    const auto records_of = [](const auto& topic) { return static_cast<std::size_t>(topic.second); };
    for (const auto& batch : manifest_batches(plan.partition_counts, records_of)) {
      protocol::create_partitions_request request;
      request.timeout_ms = timeout_of(client);
      request.validate_only = validate_only;
      for (const auto& [name, count] : batch) {
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.count = count;
        topic.assignments.reset();
      }
      const auto response = need(client.call<protocol::create_partitions_response>(request));
      for (const auto& result : response.body.results) check_topic(result.name, result);
    }
  }

  void send_quotas() const {
    for (const auto& batch : manifest_batches(plan.quotas)) {
      protocol::alter_client_quotas_request request;
      request.validate_only = validate_only;
      for (const auto& [target, limits] : batch) {
        auto& entry = request.entries.emplace_back();
        for (const auto& [type, name] : target)
          entry.entity.push_back({type, std::optional<std::string_view>(name), {}});
        for (const auto& [key, value] : limits) entry.ops.push_back({key, value.value_or(0), !value, {}});
      }
      const auto response = need(client.call<protocol::alter_client_quotas_response>(request));
      for (const auto& result : response.body.entries) {
        if (result.error_code == protocol::error_code::none) continue;
        quota_target target;
        for (const auto& part : result.entity)
          target.emplace(part.entity_type, std::optional<std::string>(part.entity_name));
        on_rejected(quota_label(target), refused("rejected", result.error_code, result.error_message));
      }
    }
  }

  void send_all() const {
    send_topic_configs(plan.topic_configs);
    if (!plan.cluster_configs.empty())
      run("cluster", [&] { change_configs(client, {resource_type::broker, ""}, plan.cluster_configs, validate_only); });
    // The cluster would validate these against the old defaults.
    if (!validate_only) send_topic_configs(plan.temporary_override_removals);
    send_new_topics();
    send_partition_counts();
    send_quotas();
  }
};

std::vector<partition_move> replication_factor_moves(net::client& client, const manifest_plan& plan) {
  std::map<std::int32_t, partition_selection> by_factor;
  for (const auto& [topic, factor] : plan.replication_factors) by_factor[factor][topic] = std::nullopt;
  std::vector<partition_move> all;
  for (const auto& [factor, topics] : by_factor) {
    for (auto& move : moves_of(plan_reassignment(client, topics, {.replicas = factor}).net_moves())) {
      move.directories.clear();
      if (move.from != move.to) all.push_back(std::move(move));
    }
  }
  if (!all.empty()) require_space(client, all);
  return all;
}

// A reassignment must include the partitions that this plan has added.
void await_added_partitions(net::client& client, const manifest_plan& plan) {
  for (const auto& [name, count] : plan.partition_counts) {
    if (!plan.replication_factors.contains(name)) continue;
    const auto deadline = net::client::clock::now() + client.options().request_timeout;
    while (std::ssize(expect_topic(client, name, std::nullopt).partitions) < count) {
      if (net::client::clock::now() > deadline)
        throw refused(topic_named(name), protocol::error_code::request_timed_out);
      client.poll(retry_pause);
    }
  }
}

void start_planned_reassignments(net::client& client, const manifest_plan& plan) {
  await_added_partitions(client, plan);
  for (const auto& batch : manifest_batches(replication_factor_moves(client, plan))) {
    if (const auto rejected = ask_for_moves(client, batch, true); !rejected.empty()) throw rejected.front().why;
  }
}

// By ID, so that a topic that was recreated after the plan survives.
void delete_planned_topics(net::client& client, const manifest_plan& plan) {
  for (const auto& batch : manifest_batches(plan.deleted_topics)) {
    protocol::delete_topics_request request;
    request.timeout_ms = timeout_of(client);
    for (const auto& [name, id] : batch) request.topics.emplace_back().topic_id = id;
    const auto response = need(client.call<protocol::delete_topics_response>(request));
    for (const auto& result : response.body.responses) {
      if (result.error_code == protocol::error_code::none ||
          result.error_code == protocol::error_code::unknown_topic_id)
        continue;
      // The response to a deletion by ID can omit the name.
      const auto topic =
          std::ranges::find_if(batch, [&result](const auto& entry) { return entry.second == result.topic_id; });
      throw refused(topic_named(topic == batch.end() ? std::string() : topic->first), result.error_code,
                    result.error_message);
    }
  }
}

// The cluster's ACLs change in one request, because the lockout check covers no state between two of them.
std::vector<std::vector<metadata::acl>> planned_acl_batches(std::vector<metadata::acl> acls) {
  const auto on_cluster = std::ranges::stable_partition(
      acls, [](const auto& entry) { return entry.type != metadata::resource_type::cluster; });
  std::vector<metadata::acl> last(on_cluster.begin(), on_cluster.end());
  acls.erase(on_cluster.begin(), on_cluster.end());
  auto batches = manifest_batches(acls);
  if (!last.empty()) batches.push_back(std::move(last));
  return batches;
}

// A request can change only one credential of a user. `change_for` takes a user and a mechanism.
template <class Change>
void change_planned_credentials(net::client& client, const mechanisms_by_user& users, const Change& change_for) {
  for (const auto mechanism : {metadata::scram_mechanism::sha_256, metadata::scram_mechanism::sha_512}) {
    std::vector<user_credential_change> changes;
    for (const auto& [user, mechanisms] : users) {
      if (mechanisms.contains(mechanism)) changes.push_back({user, change_for(user, mechanism)});
    }
    for (const auto& batch : manifest_batches(changes)) change_sole_passwords(client, batch);
  }
}

void set_planned_passwords(net::client& client, const manifest_plan& plan,
                           const std::map<std::string, std::string>& passwords) {
  if (plan.passwords.empty()) return;
  std::map<std::pair<std::string, metadata::scram_mechanism>, std::int32_t> iterations;
  for (const auto& user : list_scram_users(client)) {
    for (const auto& credential : user.credentials)
      iterations[{user.name, credential.mechanism}] = credential.iterations;
  }
  change_planned_credentials(client, plan.passwords, [&](const std::string& user, metadata::scram_mechanism mechanism) {
    credential_change change{mechanism, passwords.at(user)};
    if (const auto kept = iterations.find({user, mechanism}); kept != iterations.end())
      change.iterations = kept->second;
    return change;
  });
}

// A deleted user never gets the new ACLs, and a new user never gets the old ones.
void execute_access_changes(net::client& client, const manifest_plan& plan,
                            const std::map<std::string, std::string>& passwords) {
  const auto deletion = [](const std::string&, metadata::scram_mechanism mechanism) {
    return credential_change{mechanism};
  };
  change_planned_credentials(client, plan.deleted_users, deletion);
  for (const auto& batch : planned_acl_batches(plan.new_acls)) create_acls(client, batch);
  for (const auto& batch : planned_acl_batches(plan.deleted_acls)) {
    std::vector<acl_filter> filters;
    for (const auto& entry : batch) filters.push_back(filter_for(entry));
    delete_acls(client, filters);
  }
  set_planned_passwords(client, plan, passwords);
  change_planned_credentials(client, plan.deleted_credentials, deletion);
}

// These changes have no validate-only mode.
void check_plan_permissions(net::client& client, manifest_plan& plan) {
  const auto check = [&plan](const authorized_operations& all, metadata::acl_operation needed, const char* type) {
    for (const auto& [name, operations] : all) {
      if (std::ranges::count(operations, needed) == 0)
        plan.blockers.push_back(fmt::format("the plan requires {} on {} {}", security::word_of(needed), type, name));
    }
  };
  if (!plan.new_acls.empty() || !plan.deleted_acls.empty() || !plan.passwords.empty() || !plan.deleted_users.empty() ||
      !plan.deleted_credentials.empty() || !plan.replication_factors.empty())
    check(authorized_cluster_operations(client), metadata::acl_operation::alter, "cluster");
  std::vector<std::string> topics;
  for (const auto& [name, id] : plan.deleted_topics) topics.push_back(name);
  for (const auto& batch : manifest_batches(topics))
    check(request_topic_operations(client, batch), metadata::acl_operation::remove, "topic");
}

// Whether another caller, or the same one after lifting a protection, could make the change.
bool is_blocked_change(const failure& why) {
  using enum protocol::error_code;
  return why.code == cluster_authorization_failed || why.code == topic_authorization_failed ||
         why.code == policy_violation;
}

}  // namespace

void validate_plan(net::client& client, registry_client* registry, const manifest& desired, manifest_plan& plan) {
  const plan_sender sender{
      client, plan, true, [&](const std::string& label, const failure& why) {
        (is_blocked_change(why) ? plan.blockers : plan.errors).push_back(desired.error_at(label, why.text));
      }};
  sender.send_all();
  sender.run("replicationFactor", [&] { replication_factor_moves(client, plan); });
  check_plan_permissions(client, plan);
  if (registry != nullptr) check_planned_subjects(*registry, plan, sender.on_rejected);
}

void execute_plan(net::client& client, registry_client* registry, const manifest_plan& plan,
                  const std::map<std::string, std::string>& passwords) {
  const plan_sender sender{client, plan, false, [](const std::string& label, failure why) {
                             why.text.insert(0, label + ": ");
                             throw why;
                           }};
  // The registry is first, because it cannot report the caller's permissions in advance.
  for (const auto& [subject, level] : plan.compatibility_levels)
    change_setting(*registry, registry_setting::level, subject, level);
  for (const auto& [subject, candidate] : plan.new_schemas) register_schema(*registry, subject, candidate);
  for (const auto& subject : plan.deleted_subjects) delete_versions(*registry, subject, "", false);
  sender.send_all();
  start_planned_reassignments(client, plan);
  // Before the ACLs, because the plan can delete the ACLs that permit these deletions.
  delete_planned_topics(client, plan);
  execute_access_changes(client, plan, passwords);
}

}  // namespace jackdaw::admin
