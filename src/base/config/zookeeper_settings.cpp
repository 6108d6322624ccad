// Brokers that are configured for ZooKeeper have no address of each other, so each would form its own cluster.
#include <algorithm>

#include "loader.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

// Matches kafka2, broker-03 and kafka-2.example, but not generated names such as ip-10-0-0-2.
bool is_additional_broker_host(std::string_view host) {
  const std::string label = to_lower(host.substr(0, host.find('.')));
  if (label.empty() || label.back() < '2' || label.back() > '9') return false;
  auto stem = label.substr(0, label.size() - 1);
  stem.erase(stem.find_last_not_of("-_0") + 1);
  return stem.ends_with("kafka") || stem.ends_with("broker");
}

// The setting that indicates other brokers. Empty if there is none.
std::string multi_broker_evidence(const settings& from, const std::vector<config_setting>& given,
                                  const broker_config& config) {
  config_list keys{"offsets.topic.replication.factor", "default.replication.factor", "min.insync.replicas"};
  // Single-broker files that use no transactions often keep a factor of 3 for them.
  if (!from.has(keys.front())) keys.emplace_back("transaction.state.log.replication.factor");
  for (const auto& key : keys) {
    if (from.has(key) && from.integer(key) > 1) return key + '=' + std::to_string(from.integer(key));
  }
  // Numbering starts at 0, 1, 100, 101, 1001 and so on. An ID such as 42 with a replication factor of 1 is arbitrary.
  const auto ordinal = config.node_id.value() % 100;
  if (ordinal > 1 && (ordinal < 10 || !from.has(keys.front())))
    return "broker.id=" + std::to_string(config.node_id.value());
  for (const auto& s : given) {
    if (s.key == "advertised.host.name" && is_additional_broker_host(s.value)) return s.key + '=' + s.value;
  }
  const auto numbered =
      std::ranges::find_if(config.advertised_listeners, is_additional_broker_host, &listener_config::host);
  return numbered == config.advertised_listeners.end() ? "" : "the advertised host " + numbered->host;
}

bool is_new_node(const broker_config& config, read_file_function read_file) {
  const auto is_unformatted = [read_file](const std::string& directory) {
    return is_missing(directory + "/meta.properties", read_file);
  };
  return read_file != nullptr && is_unformatted(config.metadata_log_dir) &&
         std::ranges::all_of(config.log_dirs, is_unformatted);
}

// One line per setting, in the notation that the user's ZooKeeper setting has.
std::string setting_line(const config_setting& zookeeper, std::string key, const std::string& value) {
  if (zookeeper.origin.starts_with("environment variable ")) {
    std::ranges::replace(key, '.', '_');
    key = (zookeeper.origin.find("KAFKA_CFG_") == std::string::npos ? "KAFKA_" : "KAFKA_CFG_") +
          config_text::to_upper(key);
  }
  return "\n  " + key + '=' + value;
}

std::string kraft_settings(const settings& from, const broker_config& config, const config_setting& zookeeper) {
  int free_port = 9093;
  while (std::ranges::count(config.listeners, free_port, &listener_config::port) > 0) free_port += 1000;
  const auto port = std::to_string(free_port);
  const std::string protocols = "listener.security.protocol.map";
  return setting_line(zookeeper, "node.id", std::to_string(config.node_id.value())) +
         setting_line(zookeeper, "process.roles", "broker,controller") +
         setting_line(zookeeper, "controller.quorum.voters", "ID1@HOST1:" + port + ",ID2@HOST2:" + port + ",...") +
         setting_line(zookeeper, "controller.listener.names", "CONTROLLER") +
         setting_line(zookeeper, "listeners",
                      config_text::join(from.list("listeners"), ",") + ",CONTROLLER://:" + port) +
         setting_line(zookeeper, protocols, from.text(protocols) + ",CONTROLLER:PLAINTEXT") +
         (from.has("jackdaw.cluster.id.of.new") ? "" : setting_line(zookeeper, "jackdaw.cluster.id", "CLUSTER-ID"));
}

}  // namespace

void check_zookeeper_settings(settings& from, const std::vector<config_setting>& given, const broker_config& config,
                              read_file_function read_file) {
  const std::string allow = "jackdaw.cluster.allow.single.node";
  const auto zookeeper =
      std::find_if(given.rbegin(), given.rend(), [](const auto& s) { return s.key == "zookeeper.connect"; });
  if (zookeeper == given.rend() || zookeeper->value.empty() || from.get(allow).boolean()) return;
  if (!config.controller_quorum_voters.empty() || !config.controller_quorum_bootstrap_servers.empty()) return;
  const auto evidence = multi_broker_evidence(from, given, config);
  if (!evidence.empty() && is_new_node(config, read_file)) {
    from.problem(
        "ZooKeeper is not supported: " + evidence +
        " indicates several brokers, and each would form a separate cluster.\nTo form one cluster, configure "
        "KRaft on every broker, with a unique node ID and the same list of voters. For this broker:" +
        kraft_settings(from, config, *zookeeper) +
        "\nDelete the data of any broker that has already started as a separate cluster, after copying the records "
        "that you need.\nTo run this broker alone, set:" +
        setting_line(*zookeeper, allow, "true"));
  } else if (!evidence.empty() || !zookeeper->value.starts_with("localhost:")) {
    from.warn("Starting as a single-node cluster: ZooKeeper is not used (zookeeper=" + zookeeper->value +
              "). To form a multi-node cluster, set controller.quorum.voters");
  }
}

}  // namespace jackdaw::config_loader
