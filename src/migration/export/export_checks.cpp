#include "export_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/security/access.hpp"

namespace jackdaw::migration::exporting {
namespace {

constexpr std::string_view secure_controller_listener =
    "Give the controller listener the security protocol and listener.name.* settings of the inter-broker listener. For "
    "SASL, also set sasl.mechanism.controller.protocol";

std::string voters_setting(const std::vector<initial_controller>& voters) {
  std::vector<std::string> entries;
  for (const auto& v : voters) {
    const auto host = v.at.host.find(':') != std::string::npos ? '[' + v.at.host + ']' : v.at.host;
    entries.push_back(fmt::format("{}@{}:{}", v.id.value(), host.empty() ? "localhost" : host, v.at.port));
  }
  return fmt::format("controller.quorum.voters={}", fmt::join(entries, ","));
}

// Jackdaw has defaults for a single node, and Kafka has none.
finding single_node_settings(const broker_config& config) {
  std::uint16_t port = 9093;
  while (std::ranges::count(config.listeners, port, &listener_config::port) != 0) ++port;
  std::string listeners;
  std::string protocols;
  auto protocol = security_protocol::plaintext;
  for (const auto& l : config.listeners) {
    if (l.name == config.inter_broker_listener) protocol = l.security;
    const bool is_ipv6 = l.host.find(':') != std::string::npos;
    listeners += fmt::format("{}://{}:{},", l.name, is_ipv6 ? '[' + l.host + ']' : l.host, l.port);
    protocols += fmt::format("{}:{},", l.name, name_of(l.security));
  }
  return {
      severity::blocker, "controller_listener", "Kafka requires a controller listener",
      (protocol == security_protocol::plaintext ? std::string() : fmt::format("{}. ", secure_controller_listener)) +
          fmt::format("Set these in the configuration: process.roles=broker,controller node.id={0} "
                      "listeners={1}CONTROLLER://localhost:{2} listener.security.protocol.map={3}CONTROLLER:{5} "
                      "controller.listener.names=CONTROLLER controller.quorum.voters={0}@localhost:{2} log.dirs={4}",
                      config.node_id.value(), listeners, port, protocols, fmt::join(config.log_dirs, ","),
                      name_of(protocol))};
}

std::string quorum_obstacle(const broker_config& config, const std::vector<initial_controller>& voters,
                            const uuid& directory) {
  if (const auto& listed = config.controller_quorum_voters; !listed.empty()) {
    const bool matches = std::ranges::is_permutation(listed, voters, {}, &voter_config::id, &initial_controller::id);
    return matches ? "" : "controller.quorum.voters does not list the current voters";
  }
  if (config.controller_quorum_bootstrap_servers.empty()) return "the configuration lists no controllers";
  for (const auto& v : voters) {
    if (v.directory.is_zero() || (v.id == config.node_id && v.directory != directory))
      return fmt::format("the quorum does not know the directory ID of voter {}", v.id.value());
  }
  return {};
}

bool may_lead(const metadata::partition_state& p, broker_id id) {
  return p.isr.contains(id) || p.elr.contains(id) || (p.isr.empty() && p.last_known_elr.contains(id));
}

}  // namespace

std::optional<finding> check_source(const export_source& from, const std::string& cluster_id) {
  const auto& own = from.stored.copy;
  if (from.shared == nullptr) {
    if (own.image->cluster_id() == cluster_id && !own.voters.empty()) return std::nullopt;
    return needs_shared_metadata("it has not received the cluster's metadata");
  }
  const bool is_other_log =
      !own.log_id.is_zero() && !from.shared->log_id.is_zero() && own.log_id != from.shared->log_id;
  if (from.shared->image->cluster_id() != cluster_id || is_other_log) {
    return finding{severity::blocker, "foreign_metadata",
                   "The --metadata file is from another cluster or an earlier migration",
                   "Run export-kafka --save-metadata FILE on a controller of this cluster"};
  }
  const auto& saved = from.shared->image->position();
  const auto& local = own.image->position();
  if (std::pair(saved.term, saved.index) >= std::pair(local.term, local.index)) return std::nullopt;
  return finding{
      severity::blocker, "stale_metadata",
      fmt::format("The --metadata file (term {}, index {}) is older than this node's metadata (term {}, index {})",
                  saved.term.value(), saved.index.value(), local.term.value(), local.index.value()),
      needs_shared_metadata({}).fix};
}

findings check_quorum(const export_source& from, const uuid& metadata_directory) {
  const auto& config = from.config;
  auto voters = from.copy().voters;
  if (config.is_controller ? config.controller_listeners.empty()
                           : !config.settings.contains("controller.listener.names")) {
    if (config.is_controller && voters.size() == 1 && from.copy().image->brokers().size() <= 1)
      return {single_node_settings(config)};
    return {{severity::blocker, "controller_listener", "Kafka requires a controller listener",
             "Add one to listeners on each controller, and set controller.listener.names and controller.quorum.voters "
             "on every node"}};
  }
  const auto obstacle = quorum_obstacle(config, voters, metadata_directory);
  if (obstacle.empty()) return {};
  // The listener may have been added for Kafka, after the voter registered its address.
  if (config.is_controller && voters.size() == 1 && voters[0].id == config.node_id)
    voters[0].at.port = config.controller_listeners.front().port;
  return {{severity::blocker, "quorum_settings", "Kafka cannot form the quorum: " + obstacle,
           fmt::format("Set {} on every node, and export every node with that setting", voters_setting(voters))}};
}

std::optional<finding> check_directories(const metadata::image& image, broker_id self,
                                         const std::vector<uuid>& present) {
  std::set<uuid> needed;
  if (const auto* registration = image.find_broker(self);
      registration != nullptr && registration->directories.size() == 1)
    needed.insert(registration->directories.front());
  for (const auto& [id, topic] : image.topics()) {
    if (coordinator::find_state_topic(topic->name())) continue;
    for (std::int32_t i = 0; i < topic->partition_count(); ++i) {
      const auto& p = topic->partition(partition_id{i});
      if (may_lead(p, self) && metadata::is_a_directory(p.directories.of(self))) needed.insert(p.directories.of(self));
    }
  }
  for (const auto& id : present) needed.erase(id);
  if (needed.empty()) return std::nullopt;
  return finding{
      severity::blocker, "missing_directory",
      fmt::format("A data directory with in-sync replicas is missing (directory.id={})", to_string(*needed.begin())),
      "Mount it and list it in log.dirs. If it is lost, replace it and run Jackdaw until all replicas are in sync"};
}

std::optional<finding> check_unsynced_records(const export_source& from, bool is_allowed) {
  if (from.was_clean_shutdown) return std::nullopt;
  for (const auto& [id, topic] : from.copy().image->topics()) {
    if (coordinator::find_state_topic(topic->name())) continue;
    for (std::int32_t i = 0; i < topic->partition_count(); ++i) {
      const auto& p = topic->partition(partition_id{i});
      if (p.replicas.size() == 1 || p.is_unallocated || !may_lead(p, from.config.node_id)) continue;
      return finding{
          is_allowed ? severity::warning : severity::blocker, "unclean_shutdown",
          "This broker may have lost unsynced records in a crash. If Kafka elects it, the other replicas lose them too",
          "Undo any exports, start Jackdaw on all nodes, wait until all replicas are in sync, and stop it gracefully. "
          "If that is impossible, accept the risk with --allow-unclean-shutdown"};
    }
  }
  return std::nullopt;
}

std::optional<finding> check_controller_access(const metadata::image& image, const broker_config& config) {
  if (config.controller_listeners.empty()) return std::nullopt;
  const auto& listener = config.controller_listeners.front();
  const bool has_certificate =
      has_tls(listener.security) && value_of_listener(config, listener.name, "ssl.client.auth").text() != "none";
  if (has_sasl(listener.security) || has_certificate) return std::nullopt;
  const auto allows = [&, policy = security::access_policy_of(config)](std::string_view host) {
    return security::decide(image, policy, {"User:ANONYMOUS", host, {}}, metadata::acl_operation::cluster_action,
                            {metadata::resource_type::cluster, "kafka-cluster"})
        .is_allowed;
  };
  if (allows("127.0.0.1")) return std::nullopt;
  // The nodes' source addresses are unknown, so an ACL for any address or range suffices.
  for (const auto& [entry, present] : image.acls()) {
    if (entry.type == metadata::resource_type::cluster && allows(entry.host.substr(0, entry.host.find('/'))))
      return std::nullopt;
  }
  return finding{severity::blocker, "controller_access",
                 fmt::format("Kafka would deny its own nodes access: listener {} does not authenticate them, and "
                             "User:ANONYMOUS lacks the CLUSTER_ACTION permission",
                             listener.name),
                 std::string(secure_controller_listener)};
}

std::optional<finding> check_group_acls(const metadata::image& image) {
  std::size_t allows = 0;
  std::size_t denies = 0;
  for (const auto& [entry, present] : image.acls()) {
    if (entry.principal.starts_with(security::group_prefix))
      ++(entry.permission == metadata::acl_permission::deny ? denies : allows);
  }
  if (allows + denies == 0) return std::nullopt;
  return finding{severity::warning, "group_acls",
                 fmt::format("Kafka's StandardAuthorizer ignores ACLs for Group: principals ({} DENY, {} ALLOW). {}",
                             denies, allows,
                             denies != 0 ? "Members of a denied group will gain any access that another ACL allows"
                                         : "Members will lose the access that only their groups have"),
                 "While Jackdaw is running, find them with `jackdaw acl list` and add a User: ACL for each member, "
                 "starting with the DENY ACLs"};
}

std::optional<finding> check_schemas(const cluster_copy& copy) {
  if (!copy.has_schemas) return std::nullopt;
  return finding{
      severity::warning, "schemas",
      "The built-in registry's schemas are not exported, and the _schemas topic may be incomplete",
      "While Jackdaw is running, copy them with `jackdaw schema import --from JACKDAW_URL --registry EXTERNAL_URL`"};
}

std::optional<finding> check_partial_copy(const cluster_copy& copy) {
  if (!copy.groups.is_partial()) return std::nullopt;
  return finding{severity::warning, "partial_copy",
                 "This node has a partial copy of the metadata log, so its counts omit transactional IDs and groups "
                 "that have only offsets. Kafka will replicate the internal topics from another broker",
                 "No action is needed if all nodes are ready"};
}

std::optional<finding> check_mirrors(const metadata::image& image) {
  std::size_t count = 0;
  std::string example;
  for (const auto& [id, mirror] : image.mirrors()) {
    if (mirror->is_read_only() && count++ == 0)
      example = fmt::format("{} of cluster link {}", image.find_topic(id)->name(), mirror->link);
  }
  if (count == 0) return std::nullopt;
  return finding{severity::blocker, "mirror_topics",
                 fmt::format("Kafka does not support mirror topics (topics={}), such as {}", count, example),
                 "Start Jackdaw and make them writable with `jackdaw link promote` or `jackdaw link failover`, or "
                 "pause the link and delete them"};
}

std::optional<finding> check_replication_factors(const metadata::image& image, const broker_config& config) {
  constexpr const char* prefixes[] = {"offsets.topic", "transaction.state.log", "share.coordinator.state.topic"};
  const auto brokers = static_cast<std::int64_t>(image.brokers().size());
  std::string settings;
  for (const auto which : coordinator::state_topics) {
    const auto* prefix = prefixes[static_cast<std::size_t>(which)];
    const auto key = fmt::format("{}.replication.factor", prefix);
    const auto replicas = config.settings.contains(key) ? setting<std::int64_t>(config, key) : 3;
    if (replicas <= brokers || image.find_topic(name_of(which)) != nullptr) continue;
    settings += fmt::format(" {}={}", key, brokers);
    if (brokers == 1 && which != coordinator::state_topic::offsets) settings += fmt::format(" {}.min.isr=1", prefix);
  }
  if (!config.is_broker || settings.empty()) return std::nullopt;
  return finding{severity::warning, "internal_topic_replicas",
                 "The cluster has too few brokers for Kafka to create its remaining internal topics", "Set" + settings};
}

std::optional<finding> check_tiered(const metadata::image& image, broker_id self,
                                    const std::map<log::topic_partition, offset>& local_starts) {
  std::size_t count = 0;
  std::string example;
  for (const auto& [id, remote] : image.remote_topics()) {
    const auto* topic = image.find_topic(id);
    for (const auto& [p, tiered] : remote.logs) {
      if (tiered->ranges.empty() || !topic->partition(p).replicas.contains(self)) continue;
      const auto local = local_starts.find({topic->name(), p});
      const offset start = local != local_starts.end() ? local->second : tiered->end;
      if (start > tiered->start && count++ == 0)
        example = fmt::format("offsets {} to {} of {}-{}", tiered->start.value(), start.value() - 1, topic->name(),
                              p.value());
    }
  }
  if (count == 0) return std::nullopt;
  return finding{
      severity::blocker, "remote_segments",
      fmt::format("Records exist only in tiered storage, which Kafka cannot read (partitions={}), such as {}", count,
                  example),
      "Start Jackdaw and copy them to a topic without tiered storage, or set remote.log.copy.disable=true and wait "
      "until they expire. To delete them, set remote.storage.enable=false and remote.log.delete.on.disable=true"};
}

}  // namespace jackdaw::migration::exporting
