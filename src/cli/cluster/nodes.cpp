#include "nodes.hpp"

namespace jackdaw::cli {
namespace {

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
  const auto controllers = list_nodes(first.client(), node_kind::controller);
  for (const auto& c : controllers.nodes) {
    // The given addresses stay behind it: the cluster's own may be of no use from here.
    if (c.id == wanted.value_or(controllers.controller)) ctx.bootstrap.insert(0, net::to_string(c.at) + ',');
  }
}

node_versions versions_of_node(const context& ctx, const listed_node& node) {
  return versions_of_node(context_at(ctx, net::to_string(node.at)).client());
}

}  // namespace jackdaw::cli
