#include "secured_settings.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::cli {
namespace {

// Clients come in by the first of a node's ports, brokers by the second, controllers by the third.
constexpr int between_nodes_of_a_host = 10;
constexpr int first_http_port = 9644;
constexpr int first_registry_port = 8081;

// How many of those before it are on the same host.
int place_on_host(const secured_cluster& cluster, std::size_t index) {
  const auto end = cluster.hosts.begin() + static_cast<std::ptrdiff_t>(index);
  return static_cast<int>(std::count(cluster.hosts.begin(), end, cluster.hosts[index]));
}

int port_of(const secured_cluster& cluster, std::size_t index) {
  return cluster.first_port + place_on_host(cluster, index) * between_nodes_of_a_host;
}

std::string in_each(const secured_cluster& cluster, char between,
                    std::string (*text)(const secured_cluster&, std::size_t)) {
  std::string all;
  for (std::size_t i = 0; i < cluster.hosts.size(); ++i)
    all += (i == 0 ? "" : std::string(1, between)) + text(cluster, i);
  return all;
}

std::string voter(const secured_cluster& cluster, std::size_t i) {
  return fmt::format("{}@{}:{}", i + 1, cluster.hosts[i], port_of(cluster, i) + 2);
}

std::string super_user(const secured_cluster&, std::size_t i) { return "User:CN=" + name_of_node(i); }

std::string listeners(const secured_cluster& cluster, std::size_t index) {
  const int port = port_of(cluster, index);
  const auto& host = cluster.hosts[index];
  if (cluster.hosts.size() == 1) {
    return fmt::format(
        "listeners=CLIENTS://:{}\nadvertised.listeners=CLIENTS://{}:{}\n"
        "listener.security.protocol.map=CLIENTS:SASL_SSL\ninter.broker.listener.name=CLIENTS\n",
        port, host, port);
  }
  return fmt::format(
      "controller.quorum.voters={}\n"
      "listeners=CLIENTS://:{},NODES://:{},CONTROLLERS://:{}\n"
      "advertised.listeners=CLIENTS://{}:{},NODES://{}:{}\n"
      "listener.security.protocol.map=CLIENTS:SASL_SSL,NODES:SSL,CONTROLLERS:SSL\n"
      "inter.broker.listener.name=NODES\ncontroller.listener.names=CONTROLLERS\n"
      "\n# Nodes authenticate with mutual TLS (mTLS), using certificates from this cluster's CA.\n"
      "listener.name.nodes.ssl.client.auth=required\nlistener.name.controllers.ssl.client.auth=required\n",
      in_each(cluster, ',', voter), port, port + 1, port + 2, host, port, host, port + 1);
}

}  // namespace

std::string name_of_node(std::size_t index) { return "node-" + std::to_string(index + 1); }

std::string bootstrap_of(const secured_cluster& cluster) {
  return in_each(cluster, ',', [](const secured_cluster& c, std::size_t i) {
    return fmt::format("{}:{}", c.hosts[i], port_of(c, i));
  });
}

std::string settings_of_node(const secured_cluster& cluster, std::size_t index) {
  const auto name = name_of_node(index);
  const bool has_others = cluster.hosts.size() > 1;
  return fmt::format(
      "# Configuration for {}. Clients authenticate with SASL, and all traffic uses TLS.\n"
      "node.id={}\nprocess.roles=broker,controller\njackdaw.cluster.id={}\nlog.dirs={}/data/{}\n{}{}"
      "\n# The node reloads these files when they change.\n"
      "ssl.keystore.location={}/{}.pem\nssl.truststore.location={}/ca.pem\n"
      "\n# Manage users with `jackdaw user`. SCRAM users can also authenticate with PLAIN.\n"
      "listener.name.clients.sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN\n"
      "# Creates the administrator with the cluster. It has no effect afterward.\n"
      "jackdaw.initial.scram.credential={}\n"
      "\n# Grant permissions with `jackdaw acl add`.\n"
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nsuper.users=User:{}{}\n"
      "\n# Records authentications, denials, admin requests and data access, in at most 1 GiB.\n"
      "jackdaw.audit.enable=true\n"
      "\n# Health checks (unauthenticated), metrics (require Describe on the cluster) and the schema registry.\n"
      "jackdaw.http.listeners=https://:{}\njackdaw.schema.registry.listeners=https://:{}\n",
      name, index + 1, cluster.id, cluster.directory, name, listeners(cluster, index),
      has_others ? "default.replication.factor=3\nmin.insync.replicas=2\n" : "", cluster.directory, name,
      cluster.directory, cluster.admin_credential, cluster.admin,
      has_others ? ';' + in_each(cluster, ';', super_user) : "", first_http_port + place_on_host(cluster, index),
      first_registry_port + place_on_host(cluster, index));
}

}  // namespace jackdaw::cli
