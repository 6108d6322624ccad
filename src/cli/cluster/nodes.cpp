#include "nodes.hpp"

#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/unregister_broker.hpp"
#include "jackdaw/protocol/messages/unregister_controller.hpp"

namespace jackdaw::cli {
namespace {

net::answer<protocol::describe_cluster_response> ask_for_nodes(net::client& client, node_kind kind, bool with_fenced) {
  protocol::describe_cluster_request asked;
  asked.endpoint_type = static_cast<std::int8_t>(kind);
  asked.include_fenced_brokers = with_fenced;
  auto answered = need(client.call<protocol::describe_cluster_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != protocol::error_code::none) throw refused("the cluster", body.error_code, body.error_message);
  return answered;
}

// With the same login and limits, and not yet connected.
context context_at(const context& ctx, const std::string& addresses) {
  context there;
  there.bootstrap = addresses;
  there.is_bootstrap_given = true;
  there.timeout = ctx.timeout;
  there.config = ctx.config;
  there.typed_properties = ctx.typed_properties;
  there.client_id = ctx.client_id;
  there.version = ctx.version;
  return there;
}

}  // namespace

void turn_to_controller(context& ctx, std::optional<broker_id> wanted) {
  auto first = context_at(ctx, ctx.bootstrap);
  first.patience = ctx.patience;
  const auto answered = ask_for_nodes(first.client(), node_kind::controller, false);
  for (const auto& c : answered.body.brokers) {
    // The given addresses stay behind it: the cluster's own may be of no use from here.
    if (c.broker_id == wanted.value_or(answered.body.controller_id))
      ctx.bootstrap.insert(0, net::to_string({std::string(c.host), static_cast<std::uint16_t>(c.port)}) + ',');
  }
}

node_list list_nodes(net::client& client, node_kind kind, bool with_fenced) {
  const auto answered = ask_for_nodes(client, kind, with_fenced);
  const auto& body = answered.body;
  node_list out{std::string(body.cluster_id), {}};
  for (const auto& b : body.brokers) {
    out.nodes.push_back({b.broker_id,
                         {std::string(b.host), static_cast<std::uint16_t>(b.port)},
                         std::optional<std::string>(b.rack),
                         b.is_fenced});
  }
  return out;
}

void unregister_node(net::client& client, node_kind kind, broker_id id) {
  const auto check = [id](const char* what, const auto& answered) {
    const auto& body = answered.body;
    if (body.error_code != protocol::error_code::none)
      throw refused(what + std::to_string(id.value()), body.error_code, body.error_message);
  };
  if (kind == node_kind::broker) {
    check("broker ",
          need(client.call<protocol::unregister_broker_response>(protocol::unregister_broker_request{id, {}})));
  } else {
    check("controller ",
          need(client.call<protocol::unregister_controller_response>(protocol::unregister_controller_request{id, {}})));
  }
}

node_versions versions_of_node(net::client& client) {
  protocol::api_versions_request request;
  request.client_software_name = "jackdaw";
  request.client_software_version = "1";
  auto answered = need(client.call<protocol::api_versions_response>(request));
  if (answered.body.error_code != protocol::error_code::none) throw refused("the node", answered.body.error_code);
  return answered;
}

node_versions versions_of_node(const context& ctx, const listed_node& node) {
  return versions_of_node(context_at(ctx, net::to_string(node.at)).client());
}

}  // namespace jackdaw::cli
