// The parts of a broker whose lines in the log have levels of their own, which administrators change.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace jackdaw::broker {

enum class log_component : std::uint8_t {
  server,
  network,
  http,
  nodes,
  quorum,
  partitions,
  replication,
  compaction,
  groups,
  security,
  requests,
  events,
  authorizer,
};

struct log_component_row {
  log_component component;
  std::string_view name;
  std::string_view help;  // what its lines tell
};

// In the order of the components.
inline constexpr std::array log_components{
    log_component_row{log_component::server, "server",
                      "Startup, shutdown, configuration, data directories and recovery"},
    log_component_row{log_component::network, "network", "Client connections, and why they were closed or rejected"},
    log_component_row{log_component::http, "http", "HTTP listeners for metrics and health checks"},
    log_component_row{log_component::nodes, "nodes", "Node reachability and broker fencing"},
    log_component_row{log_component::quorum, "quorum", "The metadata log, its voters and snapshots"},
    log_component_row{log_component::partitions, "partitions", "Moved, deleted, corrupt and unusable partition logs"},
    log_component_row{log_component::replication, "replication",
                      "Replica fetching, partition leadership and in-sync replicas (ISR)"},
    log_component_row{log_component::compaction, "compaction", "Log compaction results and failures"},
    log_component_row{log_component::groups, "groups", "Consumer groups, transactions and their internal topics"},
    log_component_row{log_component::security, "security",
                      "Authentication failures, ACL denials, certificates and keys"},
    log_component_row{log_component::requests, "requests", "Client requests; at DEBUG, one line per response"},
    log_component_row{log_component::events, "events",
                      "cluster events: admin changes, failovers, ISR changes and rebalances"},
    log_component_row{log_component::authorizer, "kafka.authorizer.logger",
                      "At INFO, one line per denied operation; at DEBUG, also per allowed operation"},
};

constexpr std::string_view name_of(log_component component) noexcept {
  return log_components[static_cast<std::size_t>(component)].name;
}

// The component that lines from `source_file` of src/broker belong to: by its folder, and by its name where that tells
// more.
log_component component_of(std::string_view source_file) noexcept;

}  // namespace jackdaw::broker
