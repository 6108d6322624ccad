#include "kafka_import.hpp"

#include <algorithm>
#include <cstdlib>
#include <iterator>

#include "import_checks.hpp"
#include "import_poller.hpp"
#include "jackdaw/disk/owner_scope.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "jackdaw/migration/converted_parts.hpp"
#include "jackdaw/migration/import.hpp"
#include "jackdaw/migration/kafka_metadata.hpp"
#include "jackdaw/migration/settings_check.hpp"
#include "jackdaw/net/log.hpp"
#include "process.hpp"
#include "remote_store.hpp"

namespace jackdaw::app {
namespace {

result<secure_listeners> open_import_listeners(const broker_config& config) {
  const char* const java_options = std::getenv("KAFKA_OPTS");
  return open_secure_listeners(config, java_options == nullptr ? "" : java_options);
}

result<migration::node_inventory> load_or_convert(const migration::locked_node& node, const broker_config& config,
                                                  import_health& health) {
  if (node.state() == migration::node_state::converted) {
    auto inventory = migration::load_inventory(node, config);
    if (inventory || !config.import_kafka_enable) return inventory;
  }
  health.set_reason("converting Kafka's metadata and internal topics");
  net::server_log().info("Kafka import: converting this node, because jackdaw.import.kafka.enable is set");
  const auto report = migration::import_from_kafka(node, config, true);
  if (!report) return report.error();
  for (const auto& f : report->found) {
    if (f.level == migration::severity::warning)
      net::server_log().warn("Kafka import: {}", migration::describe_finding(f));
  }
  if (auto allowed = reject_import_blockers(report->found); !allowed) return allowed.error();
  return migration::load_inventory(node, config);
}

migration::import_session_options import_session_options_of(const broker_config& config,
                                                            migration::import_member self) {
  migration::import_session_options options;
  for (const auto& v : config.controller_quorum_voters) options.static_voters.push_back({v.id, {v.host, v.port}, {}});
  options.self = std::move(self);
  options.bootstrap_servers = config.controller_quorum_bootstrap_servers;
  options.skipped = config.import_kafka_skip_nodes;
  options.random_seed = random_seed();
  // The rest of a request is for the inventory.
  options.chunk_bytes = std::min(options.chunk_bytes, static_cast<std::size_t>(config.socket_request_max_bytes) / 2);
  options.warn = [](const std::string& line) { net::server_log().warn("Kafka import: {}", line); };
  return options;
}

// The broker that carries the messages needs a data directory, and must not touch Kafka's.
std::string transport_directory(const migration::locked_node& node) {
  return migration::migration_directory(node.metadata_directory()) + "/transport";
}

broker_config transport_config(broker_config config, const migration::locked_node& node, const metadata::image& image) {
  config.metadata_log_dir = transport_directory(node);
  config.log_dirs = {config.metadata_log_dir};
  config.cluster_id = node.meta().cluster_id;
  // A controller that had not replicated Kafka's log yet cannot tell whether the cluster has ACLs.
  if (image.brokers().empty()) config.allow_everyone_if_no_acl_found = false;
  return config;
}

// Runs import mode until the staged log is final.
result<void> stage_cluster_metadata(const migration::locked_node& node, broker_config& config,
                                    migration::node_inventory inventory, import_health& health) {
  const auto parts = migration::make_part_assembler(node, config);
  const auto own_part = parts->read_local(inventory.metadata);
  if (!own_part) return own_part.error();
  const auto kafka = migration::decode_metadata_part(*own_part);
  if (!kafka) return kafka.error();
  auto found = migration::check_static_settings(config);
  std::ranges::move(migration::check_dynamic_settings(config, *kafka->image), std::back_inserter(found));
  if (auto allowed = reject_import_blockers(found); !allowed) return allowed;
  // The static keystore may have expired long ago, and clients do not retry a failed handshake.
  config.dynamic.tls = broker::dynamic_tls_settings(*kafka->image, config);
  auto secured = open_import_listeners(config);
  if (!secured) return fail(secured.error().code, "unusable dynamic TLS configuration: " + secured.error().detail);

  const auto staged = broker::open_staged_log(node.disk(), migration::staging_directory(node.metadata_directory()));
  std::mutex mutex;
  std::optional<migration::import_session> session;  // outlives the transport's workers
  import_transport transport(transport_config(config, node, *kafka->image), std::move(*secured));
  const auto address = transport.bind();
  if (!address) return address.error();
  migration::import_member self{std::move(inventory), *address, kafka->voters, migration::replica_hosts(*kafka->image)};
  session.emplace(import_session_options_of(config, std::move(self)), *parts, *staged, net::system_now().steady);
  const auto handle = [&](bytes_view payload) {
    const std::lock_guard lock(mutex);
    return session->handle_request(payload, net::system_now().steady);
  };
  if (auto started = transport.start(node.disk(), {kafka->image, handle}); !started) return started;
  return poll_until_imported(*session, mutex, transport, health);
}

result<void> prepare_cutover(const migration::locked_node& node, broker_config& config, import_health& health) {
  // What would fail the normal start must fail now, while Kafka can still start.
  if (const auto store = open_remote_store(config.remote); !store) return store.error();
  auto inventory = load_or_convert(node, config, health);
  if (!inventory) return inventory.error();
  net::server_log().info("Kafka import: selecting the cluster's metadata. Client listeners open afterward");
  health.set_reason("selecting the cluster's metadata");
  static_cast<void>(node.disk().remove_all(transport_directory(node)));
  auto staged = stage_cluster_metadata(node, config, std::move(*inventory), health);
  static_cast<void>(node.disk().remove_all(transport_directory(node)));
  return staged;
}

result<void> run_kafka_import(log::disk& d, broker_config& config) {
  if (auto allowed = check_import_user(config); !allowed) return allowed;
  auto secured = open_import_listeners(config);
  if (!secured) return secured.error();
  const disk::private_files_scope private_files(migration::node_directories(config));
  const auto node = migration::locked_node::open(d, config, migration::lock_mode::write);
  if (!node) return node.error();
  import_health health(std::move(secured->http));
  if ((*node)->state() != migration::node_state::cutting_over) {
    if (auto prepared = prepare_cutover(**node, config, health); !prepared) return prepared;
  }
  health.set_reason("cutover");
  net::server_log().info("Kafka import: starting the cutover. Returning to Kafka now requires an export");
  if (auto switched = migration::cut_over(**node, config); !switched) return switched;
  net::server_log().info(
      "Kafka import complete. Kafka's metadata and internal topics are kept until you run `jackdaw storage "
      "remove-migration-backup`");
  return {};
}

}  // namespace

result<void> import_kafka_cluster(broker_config& config) {
  using migration::node_state;
  disk::posix_disk d;
  const auto state = migration::read_node_state(d, config);
  result<void> imported;
  if (state == node_state::converted || state == node_state::cutting_over ||
      (state == node_state::kafka && config.import_kafka_enable)) {
    imported = run_kafka_import(d, config);
  } else if (state == node_state::jackdaw && config.import_kafka_enable) {
    imported = check_nothing_to_import(d, config);
  }
  if (imported || imported.error().code == errc::closed) return imported;
  return fail(imported.error().code, "Kafka import failed: " + imported.error().detail);
}

}  // namespace jackdaw::app
