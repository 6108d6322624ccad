// kafka-cluster
#include <fmt/format.h>

#include <algorithm>

#include "node_flags.hpp"

namespace jackdaw::cli::kafka_cluster {
namespace {

void cluster_id(context& ctx, const given_flags& given) {
  context::print("Cluster ID: " + list_nodes(ctx.client(), kind_asked(given)).cluster_id + '\n');
}

template <node_kind Kind>
void unregister(context& ctx, const given_flags& given) {
  const auto id = node_id_of(given, "--id");
  unregister_node(client_of_quorum(ctx, given), Kind, id);
  context::print(
      fmt::format("{} {} is no longer registered.\n", Kind == node_kind::broker ? "Broker" : "Controller", id.value()));
}

void list_endpoints(context& ctx, const given_flags& given) {
  const bool are_brokers = kind_asked(given) == node_kind::broker;
  const bool with_fenced = given.has("--include-fenced-brokers");
  if (with_fenced && !are_brokers) throw misuse("--include-fenced-brokers cannot be used with --bootstrap-controller");
  const auto nodes = list_nodes(ctx.client(), kind_asked(given), with_fenced).nodes;
  constexpr std::size_t width_without_racks = 10;
  std::size_t host_width = 1;
  std::size_t rack_width = 0;
  for (const auto& n : nodes) {
    host_width = std::max(host_width, n.at.host.size());
    rack_width = std::max(rack_width, n.rack.value_or("").size());
  }
  if (rack_width == 0) rack_width = width_without_racks;
  const auto row = [&](auto id, std::string_view host, auto port, std::string_view rack, const char* state,
                       const char* type) {
    context::print(fmt::format("{:<10} {:<{}} {:<10} {:<{}} {}{:<15}\n", id, host, host_width, port, rack, rack_width,
                               are_brokers ? fmt::format("{:<10} ", state) : "", type));
  };
  row("ID", "HOST", "PORT", "RACK", "STATE", "ENDPOINT_TYPE");
  for (const auto& n : nodes)
    row(n.id.value(), n.at.host, n.at.port, n.rack.value_or("null"), n.is_fenced ? "fenced" : "unfenced",
        are_brokers ? "broker" : "controller");
}

// All flags of this tool stand behind the action's word.
std::vector<flag> with_connection(std::vector<flag> own = {}) {
  const auto named = [](flag f, std::string_view names) { return flag{names, f.value, f.help, f.role}; };
  own.insert(own.end(), {named(bootstrap_server, "--bootstrap-server -b"),
                         named(bootstrap_controller, "--bootstrap-controller -C"),
                         named(command_config, "--command-config --config -c")});
  return own;
}

}  // namespace

tool declare() {
  constexpr flag id{"--id -i", "ID", "Node ID (node.id)"};
  return {.summary = "Describe a cluster and unregister nodes",
          .syntax = flag_syntax::words,
          .actions = {{"cluster-id", "Print the cluster ID", "cluster describe", cluster_id, servers_or_controllers, "",
                       with_connection()},
                      {"unregister", "Unregister a decommissioned broker", "cluster unregister",
                       unregister<node_kind::broker>, servers_or_controllers, "", with_connection({id})},
                      {"unregister-controller", "Unregister a controller that is no longer a voter", "",
                       unregister<node_kind::controller>, servers_or_controllers, "", with_connection({id})},
                      {"list-endpoints", "List broker or controller endpoints", "cluster brokers", list_endpoints,
                       servers_or_controllers, "",
                       with_connection({{"--include-fenced-brokers", "", "Include fenced brokers"}})},
                      {"api-versions", "Print the API versions that each node supports", "", print_api_versions,
                       servers_or_controllers, "", with_connection()}}};
}

}  // namespace jackdaw::cli::kafka_cluster
