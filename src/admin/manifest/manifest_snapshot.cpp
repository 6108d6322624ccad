// Reads a cluster's resources. A resource that cannot be read is a failure, because the plan would treat it as absent.
#include <algorithm>

#include "common/static_configs.hpp"
#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/manifest_requests.hpp"
#include "jackdaw/admin/quota_requests.hpp"
#include "jackdaw/admin/reassignments.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/base/min_replication_factor.hpp"
#include "manifest_batches.hpp"

namespace jackdaw::admin {
namespace {

void snapshot_cluster_configs(net::client& client, const manifest& desired, cluster_snapshot& out) {
  const resource all_brokers{resource_type::broker, ""};
  const auto response = describe_configs(client, all_brokers, false);
  for (const auto& config : response.body.results.front().configs) {
    if (config.config_source != all_brokers.own_source() || config.is_sensitive || is_throttle_config(config.name))
      continue;
    if (config.value) out.resources.cluster_configs.emplace(config.name, *config.value);
  }
  if (desired.resources.cluster_configs == out.resources.cluster_configs) return;
  std::set<std::string> keys{"max.connections.per.ip", "max.connections.per.ip.overrides"};
  for (const auto& [name, value] : desired.resources.cluster_configs) keys.insert(name);
  for (const auto& [name, value] : out.resources.cluster_configs) keys.insert(name);
  out.inherited[""] = read_static_configs(client, std::vector<std::string>(keys.begin(), keys.end()));
}

void snapshot_topic_configs(net::client& client, const manifest& desired, const std::vector<std::string>& names,
                            cluster_snapshot& out) {
  const auto response = describe_topic_configs(client, names);
  for (const auto& result : response.body.results) {
    const std::string name(result.resource_name);
    if (result.error_code != protocol::error_code::none)
      throw refused(topic_named(name), result.error_code, result.error_message);
    const auto declared = desired.resources.topics.find(name);
    auto& overrides = out.resources.topics.at(name).configs;
    for (const auto& config : result.configs) {
      if (!config.value || config.is_sensitive) continue;
      if (config.config_source == source_topic) {
        if (!is_throttle_config(config.name)) overrides.emplace(config.name, *config.value);
      } else if (declared != desired.resources.topics.end()
                     ? declared->second.configs.contains(config.name)
                     : config.name == topic_protection_key || config.name == "cleanup.policy") {
        out.inherited[name].emplace(config.name, *config.value);
      }
    }
  }
}

// The size of each partition's replica set when its reassignment has completed.
std::map<topic_partition, std::size_t> reassignment_target_sizes(net::client& client) {
  const auto moves = attempt([&] { return list_moves(client); });
  // Such a caller cannot start a reassignment either, and validation reports that.
  if (!moves && moves.error().code == protocol::error_code::cluster_authorization_failed) return {};
  if (!moves) throw moves.error();
  std::map<topic_partition, std::size_t> sizes;
  for (const auto& move : *moves) sizes[move.partition] = move.replicas.size() - move.removing.size();
  return sizes;
}

// A caller who cannot read it gets no check, but the plan marks every lower replication factor for confirmation.
void snapshot_min_replication_factor(net::client& client, const manifest& desired, cluster_snapshot& out) {
  const auto may_lower = [&out](const auto& topic) {
    const auto current = out.resources.topics.find(topic.first);
    return topic.second.replication_factor && current != out.resources.topics.end() &&
           *topic.second.replication_factor < current->second.replication_factor.value_or(INT32_MAX);
  };
  if (std::ranges::none_of(desired.resources.topics, may_lower)) return;
  for (const auto& [id, values] : read_broker_configs(client, brokers_up(client), {min_replication_factor_key})) {
    if (!values) continue;
    for (const auto& [name, value] : *values) {
      const auto minimum = parse(key_named(config_scope::broker, min_replication_factor_key), value.text.value_or("1"));
      if (minimum) out.min_replication_factor = std::max(out.min_replication_factor, minimum->integer());
    }
  }
}

void snapshot_topics(net::client& client, const manifest& desired, cluster_snapshot& out) {
  const auto targets = reassignment_target_sizes(client);
  need(client.refresh_metadata(std::nullopt));
  std::vector<std::string> names;
  for (const auto& [name, topic] : client.metadata().topics()) {
    if (topic.is_internal) continue;
    const bool is_declared = desired.resources.topics.contains(name);
    if (!is_declared && !desired.claims(manifest_section::topics, name)) continue;
    if (!is_declared && is_reserved_topic(name)) {
      out.reserved_topics.push_back(name);
      continue;
    }
    if (topic.partitions.empty()) throw refused(topic_named(name), topic.error);
    std::set<std::size_t> factors;
    for (const auto& partition : topic.partitions) {
      const auto target = targets.find({name, partition.id});
      factors.insert(target == targets.end() ? partition.replicas.size() : target->second);
    }
    auto& spec = out.resources.topics[name];
    spec.partitions = static_cast<std::int32_t>(topic.partitions.size());
    if (factors.size() == 1) spec.replication_factor = static_cast<std::int32_t>(*factors.begin());
    out.topic_ids[name] = topic.id;
    names.push_back(name);
  }
  for (const auto& batch : manifest_batches(names)) snapshot_topic_configs(client, desired, batch, out);
  snapshot_min_replication_factor(client, desired, out);
}

void snapshot_access(net::client& client, cluster_snapshot& out) {
  auto rules = fetch_access_rules(client);
  if (!rules.policy.is_enforced) {
    auto acls = attempt([&] { return fetch_acls(client); });
    if (!acls && acls.error().code == protocol::error_code::security_disabled) return;
    if (!acls) throw acls.error();
    rules.acls = std::move(*acls);
  }
  for (const auto& entry : rules.acls) {
    // A manifest cannot express the others, such as WRITE on a group.
    const bool is_valid =
        entry.type != metadata::resource_type::cluster || entry.pattern == metadata::pattern_type::literal;
    if (is_valid && security::is_done_with(entry.operation, entry.type)) out.resources.acls.insert(entry);
  }
  out.access = std::move(rules);
}

void snapshot_quotas(net::client& client, cluster_snapshot& out) {
  const auto response = describe_quotas(client, {}, false);
  if (!response.body.entries) return;
  for (const auto& entry : *response.body.entries) {
    quota_target target;
    for (const auto& part : entry.entity)
      target.emplace(part.entity_type, std::optional<std::string>(part.entity_name));
    for (const auto& limit : entry.values) out.resources.quotas[target].emplace(limit.key, limit.value);
  }
}

// Empty if the registry responds with 404.
std::optional<boost::json::value> find_in_registry(registry_client& registry, const registry_question& request) {
  constexpr int not_found = 404;
  auto response = registry.ask(request);
  if (response.status == not_found) return std::nullopt;
  if (response.is_refusal()) throw refused(response);
  return std::move(response.body);
}

// The registry decides, because it ignores formatting.
std::optional<std::int32_t> registered_version_of(registry_client& registry, const std::string& subject,
                                                  const schema_candidate& candidate) {
  boost::json::array references;
  for (const auto& r : candidate.references)
    references.push_back(boost::json::object{{"name", r.name}, {"subject", r.subject}, {"version", r.version}});
  registry_question request{.method = "POST", .path = {"subjects", subject}};
  request.body = boost::json::object{{"schemaType", schema::name_of(candidate.type)},
                                     {"schema", candidate.schema},
                                     {"references", std::move(references)}};
  const auto response = registry.ask(request);
  // Validation reports an invalid schema, with its location.
  constexpr int statuses_of_absence[] = {404, 422};
  if (std::ranges::count(statuses_of_absence, response.status) != 0) return std::nullopt;
  if (response.is_refusal()) throw refused(response);
  return number_at(response.body, "version");
}

void snapshot_subjects(registry_client& registry, const manifest& desired, cluster_snapshot& out) {
  for (const auto& listed : list_subjects(registry, false)) {
    const auto& name = listed.subject;
    const auto declared = desired.resources.subjects.find(name);
    if (declared == desired.resources.subjects.end() && !desired.claims(manifest_section::schemas, name)) continue;
    const auto latest = fetch_version(registry, name, "latest");
    auto& subject = out.resources.subjects[name];
    subject.candidate = {schema::type_named(latest.type).value_or(schema::schema_type::avro), latest.schema,
                         latest.references};
    if (const auto config = find_in_registry(registry, {.path = {"config", name}})) {
      if (auto level = text_at(*config, "compatibilityLevel"); !level.empty()) subject.compatibility = std::move(level);
    }
    if (declared == desired.resources.subjects.end() || subject.has_schema_of(declared->second)) continue;
    const auto version = registered_version_of(registry, name, declared->second.candidate);
    if (version == latest.version) {
      subject.candidate = declared->second.candidate;
    } else if (version) {
      out.superseded_schemas[name] = {*version, latest.version};
    }
  }
}

}  // namespace

cluster_snapshot read_cluster_snapshot(net::client& client, registry_client* registry, const manifest& desired) {
  cluster_snapshot out;
  if (desired.has(manifest_section::cluster)) snapshot_cluster_configs(client, desired, out);
  if (desired.has(manifest_section::topics)) snapshot_topics(client, desired, out);
  if (desired.has(manifest_section::acls) || desired.has(manifest_section::users)) snapshot_access(client, out);
  if (desired.has(manifest_section::users)) {
    for (const auto& user : list_scram_users(client)) {
      for (const auto& credential : user.credentials) out.resources.users[user.name].insert(credential.mechanism);
    }
  }
  if (desired.has(manifest_section::quotas)) snapshot_quotas(client, out);
  if (registry != nullptr) snapshot_subjects(*registry, desired, out);
  return out;
}

}  // namespace jackdaw::admin
