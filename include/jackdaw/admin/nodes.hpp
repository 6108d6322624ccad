// The brokers and controllers of a cluster.
#pragma once

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"

namespace jackdaw::admin {

// Kafka's numbers. A listener tells only of its own kind.
enum class node_kind : std::int8_t { broker = 1, controller = 2 };

struct listed_node {
  broker_id id;
  net::endpoint at;
  std::optional<std::string> rack;
  bool is_fenced = false;
};

struct node_list {
  std::string cluster_id;
  std::vector<listed_node> nodes;
  broker_id controller;
};

node_list list_nodes(net::client& client, node_kind kind, bool with_fenced = false);
void unregister_node(net::client& client, node_kind kind, broker_id id);

using node_versions = net::answer<protocol::api_versions_response>;
// Of the node that the client is connected to.
node_versions versions_of_node(net::client& client);

struct broker_load {
  std::int64_t leaders = 0;
  std::int64_t replicas = 0;
};

struct partition_totals {
  std::int64_t topics = 0;
  std::int64_t partitions = 0;
  std::int64_t under_replicated = 0;
  std::int64_t without_leader = 0;
  std::map<broker_id, broker_load> by_broker;

  broker_load load_of(broker_id id) const;
};
partition_totals count_partitions(const net::cluster_metadata& metadata);

}  // namespace jackdaw::admin
