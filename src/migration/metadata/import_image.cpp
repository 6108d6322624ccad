#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/quotas.hpp"
#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/metadata/format_version.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/registry/topic_view.hpp"
#include "metadata/conversion.hpp"
#include "metadata/kafka_format.hpp"

namespace jackdaw::migration::kraft {
namespace {

using metadata::broker_list;
using metadata::config_resource;

constexpr problem old_metadata_version{severity::blocker, "metadata_version",
                                       "The metadata log is empty or older than 3.3-IV3",
                                       "Start Kafka until this node has replicated the metadata. If metadata.version "
                                       "is below 3.3-IV3, upgrade it with kafka-features."};
constexpr problem unsupported_feature{severity::blocker, "unsupported_feature",
                                      "Jackdaw does not support finalized features",
                                      "Downgrade them with kafka-features, or use a newer Jackdaw release."};
constexpr problem zookeeper_migration{severity::blocker, "zookeeper_migration",
                                      "The migration from ZooKeeper is not finalized",
                                      "Finalize the migration to KRaft with Kafka 3.9 first."};
constexpr problem unknown_acl{severity::blocker, "unsupported_acl",
                              "ACLs have an unknown resource type, pattern type, operation or permission",
                              "Remove them with kafka-acls, or use a newer Jackdaw release."};
constexpr problem inactive_range{
    severity::blocker, "acl_host", "ACLs with CIDR ranges match no client in this Kafka cluster, but would in Jackdaw",
    "Remove them with kafka-acls. If they are intended, create them again after the migration."};
constexpr problem inactive_address{
    severity::warning, "acl_ipv6_host",
    "ACLs with abbreviated IPv6 addresses take effect in Jackdaw, although Kafka compares hosts as text",
    "Remove them if they are not intended."};
constexpr problem invalid_quota{severity::blocker, "invalid_quota", "Client quotas are not positive",
                                "In Kafka, change or delete them with kafka-configs."};
constexpr problem partial_cordon{
    severity::warning, "cordoned_directories", "Cordons of single log directories have no effect in Jackdaw",
    "To keep new replicas off a whole broker, set its dynamic config cordoned.log.dirs=*."};
constexpr problem schemas_topic{
    severity::warning, "schemas_topic",
    "The built-in schema registry starts empty and read-only, because another registry's topic exists",
    "To keep an external registry on a broker's host, set jackdaw.schema.registry.listeners= (empty), because both use "
    "port 8081. To replace it, run `jackdaw schema import --from-topic` after the migration."};

void check_features(const metadata::image& image, finding_tally& found) {
  const auto version = image.feature_level(controller::metadata_version_feature);
  if (version < since::oldest) old_metadata_version.report(found, fmt::format("metadata.version={}", version));
  const auto supported = controller::supported_features();
  for (const auto& [name, level] : image.features()) {
    const auto range = std::ranges::find(supported, std::string_view(name), &controller::feature_range::name);
    if (range == supported.end() || level < 0 || level > range->max || name == metadata::format_feature)
      unsupported_feature.report(found, fmt::format("{}={}", name, level));
  }
}

void check_quotas(const metadata::image& image, finding_tally& found) {
  for (const auto& [entity, values] : image.quotas()) {
    for (const auto& [key, value] : *values) {
      if (!(value > 0)) invalid_quota.report(found, key + " " + controller::to_string(entity));  // or NaN
    }
  }
}

bool is_known(const metadata::acl& a) {
  return a.type >= metadata::resource_type::topic && a.type <= metadata::resource_type::user &&
         a.pattern >= metadata::pattern_type::literal && a.pattern <= metadata::pattern_type::prefixed &&
         a.permission >= metadata::acl_permission::deny && a.permission <= metadata::acl_permission::allow &&
         a.operation >= metadata::acl_operation::all && a.operation <= metadata::acl_operation::two_phase_commit;
}

// Applies a record that fits every state.
void store(cluster_state& into, const metadata::record& r) { into.rest.apply(r).value(); }

void import_acls(cluster_state& from, finding_tally& found) {
  const auto version = from.rest.current().feature_level(controller::metadata_version_feature);
  for (const auto& [id, entry] : from.acls) {
    if (is_unsupported_range(entry.host, version)) inactive_range.report(found, label_of(entry));
    if (is_noncanonical_ipv6(entry.host)) inactive_address.report(found, label_of(entry));
    if (is_known(entry)) {
      store(from, metadata::acl_changed{entry});
    } else {
      unknown_acl.report(found, label_of(entry));
    }
  }
}

void import_broker(cluster_state& from, const cluster_state::broker& broker, finding_tally& found) {
  auto b = broker.registration;
  b.fenced = true;
  // Kafka's snapshots reorder these lists.
  std::ranges::sort(b.endpoints, {}, &metadata::broker_endpoint::listener);
  std::ranges::sort(b.directories);
  // It can only return as Jackdaw. Otherwise a broker that never returns would count as an old release.
  b.features = controller::features_of_registration();
  store(from, b);
  if (broker.cordoned.empty()) return;
  const auto name = std::to_string(b.id.value());
  if (std::ranges::all_of(b.directories, [&](const uuid& d) { return std::ranges::count(broker.cordoned, d) > 0; })) {
    from.configs[{config_resource::broker, name}][std::string(controller::cordon_key)] = "*";
  } else {
    partial_cordon.report(found, "broker " + name);
  }
}

broker_list restricted(const broker_list& list, const broker_list& to, const broker_list& excluded = {}) {
  std::vector<broker_id> kept;
  for (const broker_id id : list) {
    if (id.value() >= 0 && to.contains(id) && !excluded.contains(id) && std::ranges::count(kept, id) == 0)
      kept.push_back(id);
  }
  return broker_list(kept);
}

// Establishes the invariants that the controller asserts. Kafka does not enforce all of them.
metadata::partition_state normalized(const cluster_state::partition& from, bool has_elr) {
  auto s = from.state;
  if (from.directories.size() == s.replicas.size()) {
    for (std::size_t i = 0; i < s.replicas.size(); ++i) {
      const uuid& d = from.directories[i];
      if (d == lost_directory) s.directories.set(s.replicas[i], metadata::lost_directory);
      if (!is_reserved_directory(d)) s.directories.set(s.replicas[i], d);
    }
  }
  s.replicas = restricted(s.replicas, s.replicas);
  s.directories.keep_only(s.replicas);
  s.isr = restricted(s.isr, s.replicas);
  // Kafka stops maintaining the ELR when the feature is disabled.
  s.elr = has_elr || s.isr.empty() ? restricted(s.elr, s.replicas, s.isr) : broker_list{};
  s.last_known_elr = restricted(s.last_known_elr, s.replicas);
  s.removing_replicas = restricted(s.removing_replicas, s.replicas);
  s.adding_replicas = restricted(s.adding_replicas, s.replicas, s.removing_replicas);
  if (!s.isr.contains(s.leader)) s.leader = broker_id{};
  return s;
}

result<void> import_topic(metadata::image_builder& into, const uuid& id, const cluster_state::topic& topic) {
  if (id.is_zero() || topic.partitions.empty() || controller::why_illegal_topic_name(topic.name))
    return fail(errc::corrupt, "topic " + topic.name + " has an invalid name or ID, or no partitions");
  if (auto created = into.apply(metadata::topic_created{topic.name, id}); !created) return created;
  const bool has_elr = controller::keeps_eligible_replicas(into.current());
  for (const auto& [index, partition] : topic.partitions) {
    auto state = normalized(partition, has_elr);
    if (state.replicas.empty())
      return fail(errc::corrupt, fmt::format("partition {}-{} has no replicas", topic.name, index.value()));
    if (auto created = into.apply(metadata::partition_created{id, index, std::move(state)}); !created) return created;
  }
  return {};
}

}  // namespace

result<metadata::image_ptr> import_image(cluster_state& from, const std::string& cluster_id, finding_tally& found) {
  check_features(from.rest.current(), found);
  check_quotas(from.rest.current(), found);
  if (from.is_migrating_from_zookeeper) zookeeper_migration.report(found, "cluster " + cluster_id);
  import_acls(from, found);
  std::int64_t import_index = 1;
  for (const auto& [id, broker] : from.brokers) {
    import_index = std::max(import_index, broker.registration.epoch.value());
    import_broker(from, broker, found);
  }
  store(from, metadata::cluster_created{cluster_id, metadata::format_level, {}, import_index});
  for (auto& [id, topic] : from.topics) {
    if (auto imported = import_topic(from.rest, id, topic); !imported) return imported.error();
    if (topic.name == registry::schemas_topic) schemas_topic.report(found, topic.name);
    topic.partitions.clear();
  }
  for (auto& [resource, configs] : from.configs) {
    // A migration from ZooKeeper can leave the configs of deleted topics.
    if (resource.type == config_resource::topic && from.rest.current().find_topic(resource.name) == nullptr) continue;
    for (const auto& [key, value] : import_configs(resource, std::move(configs), found))
      store(from, metadata::config_changed{resource.type, resource.name, key, value});
  }
  return from.rest.finish({}).after;
}

}  // namespace jackdaw::migration::kraft
