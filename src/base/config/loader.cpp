// Defaults, file, variables and overrides become one checked broker_config.
#include "loader.hpp"

#include <algorithm>

#include "image.hpp"
#include "jackdaw/base/assert.hpp"
#include "sources.hpp"
#include "text.hpp"

namespace jackdaw {
namespace config_loader {

namespace {

void read_identity(settings& from, broker_config& to) {
  if (!from.has("node.id") && from.has("broker.id") && from.integer("broker.id") >= 0)
    from.fill_in("node.id", std::to_string(from.integer("broker.id")));
  if (from.has("broker.id") && from.integer("broker.id") >= 0 && from.integer("broker.id") != from.integer("node.id"))
    from.problem("broker.id", "differs from node.id=" + std::to_string(from.integer("node.id")) +
                                  "; broker.id is its old name, so set only node.id");
  to.node_id = broker_id(from.int32("node.id"));
  from.fill_in("node.id", std::to_string(to.node_id.value()));
  from.fill_in("broker.id", std::to_string(to.node_id.value()));
  to.cluster_id = from.text("jackdaw.cluster.id");
  const config_list roles = from.list("process.roles");
  to.is_broker = std::find(roles.begin(), roles.end(), "broker") != roles.end();
  to.is_controller = std::find(roles.begin(), roles.end(), "controller") != roles.end();
  to.rack = from.text("broker.rack");
}

endpoint_config endpoint_of(std::string_view text) {
  const auto colon = text.rfind(':');
  JD_ASSERT(colon != std::string_view::npos, text);  // the table's check refuses text without one
  return {std::string(text.substr(0, colon)),
          config_text::to_number<std::uint16_t>(text.substr(colon + 1)).value_or(0)};
}

void read_quorum(settings& from, broker_config& to) {
  for (const std::string& text : from.list("controller.quorum.voters")) {
    const auto at = text.find('@');
    JD_ASSERT(at != std::string::npos, text);
    const auto endpoint = endpoint_of(std::string_view(text).substr(at + 1));
    to.controller_quorum_voters.push_back(
        {broker_id(config_text::to_number<std::int32_t>(std::string_view(text).substr(0, at)).value_or(-1)),
         endpoint.host, endpoint.port});
  }
  const auto& voters = to.controller_quorum_voters;
  const bool among_them =
      std::any_of(voters.begin(), voters.end(), [&](const voter_config& v) { return v.id == to.node_id; });
  for (auto v = voters.begin(); v != voters.end(); ++v) {
    if (std::any_of(voters.begin(), v, [&](const voter_config& other) { return other.id == v->id; }))
      from.problem("controller.quorum.voters",
                   "node " + std::to_string(v->id.value()) + " is named twice; each voter needs a node.id of its own");
  }
  if (to.is_controller && !voters.empty() && !among_them)
    from.problem("controller.quorum.voters", "node.id=" + std::to_string(to.node_id.value()) +
                                                 " is a controller by process.roles, so it must be among the voters");
  if (!to.is_controller && among_them)
    from.problem("controller.quorum.voters",
                 "node.id=" + std::to_string(to.node_id.value()) +
                     " is among the voters, but no controller by process.roles; take its vote away (jackdaw quorum "
                     "remove-voter " +
                     std::to_string(to.node_id.value()) + "), and name only the nodes that vote");
  for (const std::string& text : from.list("controller.quorum.bootstrap.servers"))
    to.controller_quorum_bootstrap_servers.push_back(endpoint_of(text));
  if (from.has("controller.quorum.fetch.timeout.ms"))
    to.controller_quorum_fetch_timeout_ms = from.int32("controller.quorum.fetch.timeout.ms");
  if (from.has("controller.quorum.election.timeout.ms"))
    to.controller_quorum_election_timeout_ms = from.int32("controller.quorum.election.timeout.ms");
}

void read_connections(settings& from, broker_config& to) {
  to.socket_send_buffer_bytes = from.int32("socket.send.buffer.bytes");
  to.socket_receive_buffer_bytes = from.int32("socket.receive.buffer.bytes");
  to.socket_request_max_bytes = from.int32("socket.request.max.bytes");
  to.socket_listen_backlog_size = from.int32("socket.listen.backlog.size");
  to.connections_max_idle_ms = from.integer("connections.max.idle.ms");
  to.sasl_server_max_receive_size = std::max(from.int32("sasl.server.max.receive.size"), 1);
  to.failed_authentication_delay_ms = from.int32("connection.failed.authentication.delay.ms");
  to.fetch_max_bytes = from.int32("fetch.max.bytes");
  to.max_incremental_fetch_session_cache_slots = from.int32("max.incremental.fetch.session.cache.slots");
  to.max_request_partition_size_limit = from.int32("max.request.partition.size.limit");
  to.quota_window_num = from.int32("quota.window.num");
  to.quota_window_size_seconds = from.int32("quota.window.size.seconds");
  to.controller_quota_window_num = from.int32("controller.quota.window.num");
  to.controller_quota_window_size_seconds = from.int32("controller.quota.window.size.seconds");
  if (!from.get("num.replica.alter.log.dirs.threads").is_null())
    to.num_replica_alter_log_dirs_threads = from.int32("num.replica.alter.log.dirs.threads");
  to.telemetry_max_bytes = from.int32("telemetry.max.bytes");
  const std::string overrides = from.text("max.connections.per.ip.overrides");
  if (auto parsed = parse_connection_overrides(overrides); !parsed)
    from.problem("max.connections.per.ip.overrides", parsed.error().detail);
}

void read_authorization(settings& from, broker_config& to) {
  // The authorizer of Kafka 4, and that of Kafka 3 with ZooKeeper: their rules are the same.
  constexpr std::string_view known[] = {"org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                        "kafka.security.authorizer.AclAuthorizer"};
  const std::string name = from.text("authorizer.class.name");
  to.is_authorization_enforced = !name.empty();
  if (!name.empty() && std::find(std::begin(known), std::end(known), name) == std::end(known)) {
    from.problem("authorizer.class.name",
                 "Java classes can't be loaded, and without it everybody might do everything; allowed is " +
                     std::string(known[0]) + ", or nothing");
  }
  to.super_users = from.text("super.users");
  for (std::string_view left = to.super_users; !left.empty();) {
    const auto user = config_text::trim(left.substr(0, left.find(';')));
    if (!user.empty() && user.find(':') == std::string_view::npos)
      from.problem("super.users", "allowed are names like User:admin, with ; between them");
    left.remove_prefix(std::min(left.find(';'), left.size() - 1) + 1);
  }
  to.allow_everyone_if_no_acl_found = from.boolean("allow.everyone.if.no.acl.found");
}

void read_replication(settings& from, broker_config& to) {
  to.replica_lag_time_max_ms = from.integer("replica.lag.time.max.ms");
  to.replica_fetch_wait_max_ms = from.int32("replica.fetch.wait.max.ms");
  to.replica_fetch_min_bytes = from.int32("replica.fetch.min.bytes");
  to.replica_fetch_max_bytes = from.int32("replica.fetch.max.bytes");
  to.replica_fetch_response_max_bytes = from.int32("replica.fetch.response.max.bytes");
  to.replica_fetch_backoff_ms = from.int32("replica.fetch.backoff.ms");
  to.replica_socket_timeout_ms = from.int32("replica.socket.timeout.ms");
  to.replicas_serve_clients = from.text("replica.selector.class").ends_with(".RackAwareReplicaSelector");
  to.replication_quota_window_num = from.int32("replication.quota.window.num");
  to.replication_quota_window_size_seconds = from.int32("replication.quota.window.size.seconds");
  to.replica_high_watermark_checkpoint_interval_ms = from.integer("replica.high.watermark.checkpoint.interval.ms");
  if (to.replica_fetch_wait_max_ms > to.replica_socket_timeout_ms)
    from.problem("replica.socket.timeout.ms",
                 "allowed is at least replica.fetch.wait.max.ms, or every idle fetch would time out");
  if (to.replica_fetch_wait_max_ms > to.replica_lag_time_max_ms)
    from.problem("replica.lag.time.max.ms",
                 "allowed is at least replica.fetch.wait.max.ms, or followers would leave the ISR while they wait");
}

void read_topics_and_logs(settings& from, broker_config& to) {
  to.log_dirs = from.has("log.dirs") ? from.list("log.dirs") : from.list("log.dir");
  JD_ASSERT(!to.log_dirs.empty(), from.origin("log.dirs"));
  to.metadata_log_dir = from.text("metadata.log.dir");
  if (to.metadata_log_dir.empty()) to.metadata_log_dir = to.log_dirs.front();
  to.auto_create_topics_enable = from.boolean("auto.create.topics.enable");
  to.auto_leader_rebalance_enable = from.boolean("auto.leader.rebalance.enable");
  to.leader_imbalance_check_interval_seconds = from.integer("leader.imbalance.check.interval.seconds");
  to.delete_topic_enable = from.boolean("delete.topic.enable");
  to.num_partitions = from.int32("num.partitions");
  to.default_replication_factor = static_cast<std::int16_t>(from.integer("default.replication.factor"));
  to.log_cleaner_enable = from.boolean("log.cleaner.enable");
  to.log_retention_check_interval_ms = from.integer("log.retention.check.interval.ms");
  to.log_flush_scheduler_interval_ms = from.integer("log.flush.scheduler.interval.ms");
  to.log_flush_offset_checkpoint_interval_ms = from.int32("log.flush.offset.checkpoint.interval.ms");
  to.log_flush_start_offset_checkpoint_interval_ms = from.int32("log.flush.start.offset.checkpoint.interval.ms");
  to.log_initial_task_delay_ms = from.integer("log.initial.task.delay.ms");
  to.broker_session_timeout_ms = std::max<std::int32_t>(from.integer("broker.session.timeout.ms"), 100);
  to.controlled_shutdown_enable = from.boolean("controlled.shutdown.enable");
  to.producer_id_expiration_check_interval_ms = from.int32("producer.id.expiration.check.interval.ms");
  to.metadata_log_max_record_bytes_between_snapshots = from.integer("metadata.log.max.record.bytes.between.snapshots");
  to.metadata_log_max_snapshot_interval_ms = from.integer("metadata.log.max.snapshot.interval.ms");
  to.metadata_log_segment_bytes = from.int32("metadata.log.segment.bytes");

  for (const std::string_view key : {"log.retention.ms", "log.retention.minutes", "log.retention.hours"}) {
    if (from.has(key) && from.integer(key) == 0) from.problem(key, "allowed is -1 for unlimited, or at least 1");
  }
  if (from.has("log.roll.ms") && from.integer("log.roll.ms") < 1) from.problem("log.roll.ms", "allowed is at least 1");
  if (from.has("log.roll.jitter.ms") && from.integer("log.roll.jitter.ms") < 0)
    from.problem("log.roll.jitter.ms", "allowed is at least 0");
  if (from.integer("default.replication.factor") < 1)
    from.problem("default.replication.factor", "allowed is at least 1");
}

void read_own(settings& from, broker_config& to) {
  to.shards = from.int32("jackdaw.shards");
  to.disk_threads = from.int32("jackdaw.disk.threads");
  to.http_listeners = read_http_listeners(from, "jackdaw.http.listeners", "HTTP");
  to.registry_listeners = read_http_listeners(from, "jackdaw.schema.registry.listeners", "REGISTRY");
  to.http_allows_anonymous = from.boolean("jackdaw.http.allow.anonymous");
  to.metrics_group_partitions_max = from.int32("jackdaw.metrics.group.partitions.max");
  to.metrics_excludes = from.list("jackdaw.metrics.excludes");
  to.memory_fetch_sessions_bytes = from.integer("jackdaw.memory.fetch.sessions.bytes");
  to.orphans_retention_ms = from.integer("jackdaw.orphans.retention.ms");
  to.memory_groups_bytes = from.integer("jackdaw.memory.groups.bytes");
  to.memory_shard_bytes = from.integer("jackdaw.memory.shard.bytes");
  to.memory_connection_bytes = from.integer("jackdaw.memory.connection.bytes");
  to.connection_requests_max = from.int32("jackdaw.connection.requests.max");
  to.controllers_tls = from.text("jackdaw.controllers.tls");
  to.log_level = from.text("jackdaw.log.level");
  to.log_format = from.text("jackdaw.log.format");
}

// Kafka's containers set no listeners when only the advertised ones are known: they listen on those ports, on all
// interfaces. Without any configuration the server keeps to this machine.
void default_listeners(settings& s, bool outside_configuration, bool in_container) {
  if (s.has("listeners")) return;
  if (!outside_configuration) {
    s.fill_in("listeners", in_container ? "PLAINTEXT://:9092" : "PLAINTEXT://localhost:9092");
    // A container has no clients inside. Its user has published the port on the host machine.
    if (in_container && !s.has("advertised.listeners")) s.fill_in("advertised.listeners", "PLAINTEXT://localhost:9092");
    return;
  }
  if (!s.origin("advertised.listeners").starts_with("variable ")) return;
  config_list out;
  for (const std::string& text : s.list("advertised.listeners")) {
    const auto slashes = text.find("://");
    const auto colon = text.rfind(':');
    if (slashes == std::string::npos || colon <= slashes) return;
    out.push_back(text.substr(0, slashes + 3) + text.substr(colon));
  }
  if (!out.empty()) s.fill_in("listeners", config_text::join(out, ","));
}

// Earlier releases didn't read the mounted file, and kept their data in the image's volume.
void check_data_of_image(settings& s, const config_input& input, const broker_config& config,
                         const std::string& mounted_file) {
  const auto has_data = [&input](const std::string& directory) {
    return input.read_file(directory + "/meta.properties").has_value();
  };
  if (!has_data("data") || std::any_of(config.log_dirs.begin(), config.log_dirs.end(), has_data)) return;
  s.problem("log.dirs", std::string("there is no data, but ./data has that of a start which didn't read ") +
                            mounted_file +
                            ". Set log.dirs=./data to go on with it, or remove ./data/meta.properties to begin anew");
}

void default_in_container(settings& s) {
  // Compose files for Kafka's image give no cluster id, since that image has the same default id for all clusters.
  // Health checks, metrics and the schema registry are for other containers, too.
  constexpr std::pair<std::string_view, const char*> defaults[] = {
      {"jackdaw.cluster.id.of.new", "5L6g3nShT-eMCtK--X86sw"},
      {"jackdaw.http.listeners", "http://:9644"},
      {"jackdaw.schema.registry.listeners", "http://:8081"}};
  for (const auto& [key, value] : defaults) {
    if (!s.has(key)) s.fill_in(key, value);
  }
}

}  // namespace
}  // namespace config_loader

result<loaded_config> load_broker_config(const config_input& input) {
  using namespace config_loader;
  auto given = read_sources(input);
  if (!given) return given.error();
  settings s;
  for (const config_setting& setting : given->settings) s.add(setting, setting.origin == override_origin);
  s.settle_unknown();

  loaded_config out;
  if (given->is_in_container) default_in_container(s);
  read_identity(s, out.config);
  default_listeners(s, given->has_file_or_variables, given->is_in_container);
  if (given->is_in_container) default_image_listeners(s, given->environment, input.read_file);
  read_listeners(s, out.config);
  if (given->is_in_container) {
    add_image_security(s, out.config, given->environment, input.read_file);
    default_image_directory(s, given->environment, input.read_file);
  }
  read_quorum(s, out.config);
  read_connections(s, out.config);
  read_authorization(s, out.config);
  read_replication(s, out.config);
  read_topics_and_logs(s, out.config);
  read_own(s, out.config);
  warn_of_unread_keys(s, out.config);
  if (!given->mounted_file.empty()) check_data_of_image(s, input, out.config, given->mounted_file);
  if (given->is_in_container) warn_of_data_outside_volumes(s, out.config, input.read_file);

  std::vector<std::string> problems = s.problems();
  problems.insert(problems.end(), given->problems.begin(), given->problems.end());
  if (!problems.empty()) return fail(errc::invalid_argument, config_text::join(problems, "\n"));
  out.config.settings = s.plain();
  out.config.dynamic = effective_dynamic_config({.static_broker = &out.config.settings});
  out.warnings = std::move(s.warnings());
  return out;
}

}  // namespace jackdaw
