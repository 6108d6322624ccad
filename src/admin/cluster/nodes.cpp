#include "jackdaw/admin/nodes.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/unregister_broker.hpp"
#include "jackdaw/protocol/messages/unregister_controller.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::admin {

node_list list_nodes(net::client& client, node_kind kind, bool with_fenced) {
  protocol::describe_cluster_request asked;
  asked.endpoint_type = static_cast<std::int8_t>(kind);
  asked.include_fenced_brokers = with_fenced;
  auto answered = need(client.call<protocol::describe_cluster_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != protocol::error_code::none) throw refused("the cluster", body.error_code, body.error_message);
  node_list out{std::string(body.cluster_id), {}, body.controller_id};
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
  request.client_software_name = protocol::own_software_name;
  request.client_software_version = "1";
  auto answered = need(client.call<protocol::api_versions_response>(request));
  if (answered.body.error_code != protocol::error_code::none) throw refused("the node", answered.body.error_code);
  return answered;
}

partition_totals count_partitions(const net::cluster_metadata& metadata) {
  partition_totals out;
  for (const auto& [name, topic] : metadata.topics()) {
    ++out.topics;
    for (const auto& p : topic.partitions) {
      ++out.partitions;
      if (p.in_sync.size() < p.replicas.size()) ++out.under_replicated;
      if (p.leader.value() < 0) ++out.without_leader;
      ++out.by_broker[p.leader].leaders;
      for (const auto& replica : p.replicas) ++out.by_broker[replica].replicas;
    }
  }
  return out;
}

broker_load partition_totals::load_of(broker_id id) const {
  const auto found = by_broker.find(id);
  return found == by_broker.end() ? broker_load{} : found->second;
}

}  // namespace jackdaw::admin
