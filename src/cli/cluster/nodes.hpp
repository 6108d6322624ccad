// What a cluster is asked about its brokers and controllers.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/protocol/messages/api_versions.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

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
};

// Controllers don't pass requests on to the active one, as brokers do. For a context whose addresses are controllers',
// before its client is made.
// With `wanted`: to that node, if it is a controller.
void turn_to_controller(context& ctx, std::optional<broker_id> wanted = {});
node_list list_nodes(net::client& client, node_kind kind, bool with_fenced = false);
void unregister_node(net::client& client, node_kind kind, broker_id id);

using node_versions = net::answer<protocol::api_versions_response>;
// Of the node that the client is connected to.
node_versions versions_of_node(net::client& client);
// The versions of this very node, by a connection of its own: Metadata names no controllers.
node_versions versions_of_node(const context& ctx, const listed_node& node);

}  // namespace jackdaw::cli
