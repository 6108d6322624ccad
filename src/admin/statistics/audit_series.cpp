#include "jackdaw/admin/audit_series.hpp"

#include "jackdaw/admin/statistics.hpp"
#include "jackdaw/protocol/messages/describe_statistics.hpp"
#include "jackdaw/protocol/statistics_parts.hpp"

namespace jackdaw::admin {
namespace {

void add_audit_series(broker_id node, const protocol::describe_statistics_response& response,
                      std::vector<audit_series>& out, omissions& omitted) {
  const auto code = response.error_code;
  if (code == protocol::error_code::cluster_authorization_failed) throw refused("audit log", code);
  if (code != protocol::error_code::none) {
    const std::string reason(refused("audit log", code).reason());
    omitted.push_back({node, "node " + std::to_string(node.value()) + " did not report its audit log: " + reason});
    return;
  }
  // The active controller may have changed since `node` was chosen.
  const broker_id responder = response.controller_id;
  if (response.audit_series.empty()) out.push_back({responder});
  for (const auto& row : response.audit_series) {
    out.push_back({responder, std::string(row.name), row.oldest_ms < 0 ? std::nullopt : std::optional(row.oldest_ms),
                   row.has_deleted, row.size_bytes});
  }
}

}  // namespace

std::vector<audit_series> read_audit_series(net::client& client, omissions& omitted) {
  using response = protocol::describe_statistics_response;
  const auto cluster = read_statistics(client, {}, omitted).cluster;
  protocol::describe_statistics_request request;
  request.part = static_cast<std::int8_t>(protocol::statistics_part::audit);
  const auto make = [&request](broker_id, std::int16_t) { return request; };
  std::vector<audit_series> all;
  for (const auto& one : fan_out<response>(client, cluster.up, make, omitted))
    add_audit_series(one.first, one.second.body, all, omitted);
  if (cluster.controller == broker_id{} || cluster.up.contains(cluster.controller)) return all;
  // A dedicated controller has the records of admin changes.
  request.part = static_cast<std::int8_t>(protocol::statistics_part::controller_audit);
  if (const auto forwarded = client.call<response>(request)) {
    add_audit_series(cluster.controller, forwarded->body, all, omitted);
  } else {
    omitted.push_back({cluster.controller, "the active controller did not respond"});
  }
  return all;
}

}  // namespace jackdaw::admin
