#include "jackdaw/admin/authorized_operations.hpp"

#include <algorithm>
#include <limits>

#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/describe_groups.hpp"
#include "jackdaw/protocol/messages/describe_statistics.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"
#include "jackdaw/protocol/statistics_parts.hpp"
#include "jackdaw/security/access.hpp"

namespace jackdaw::admin {
namespace {

void add_authorized_operations(authorized_operations& out, metadata::resource_type type, std::string_view name,
                               std::int32_t bits) {
  // Kafka's value for a field that the broker did not fill in.
  if (bits == std::numeric_limits<std::int32_t>::min()) return;
  auto& operations = out[std::string(name)];
  for (const auto operation : security::operations_of(type)) {
    if ((bits & (1 << static_cast<int>(operation))) != 0) operations.push_back(operation);
  }
}

// The catalog omits the topics and groups that the caller cannot describe, and logs no denial.
std::vector<std::string> describable_resources(net::client& client, metadata::resource_type type,
                                               const std::set<std::string>& names) {
  if (names.empty()) return {};
  protocol::describe_statistics_request request;
  request.part = static_cast<std::int8_t>(protocol::statistics_part::catalog);
  request.include_topics = type == metadata::resource_type::topic;
  request.include_groups = !request.include_topics;
  if (names.size() == 1) (request.include_topics ? request.topic : request.group) = *names.begin();
  const auto catalog = need(client.call<protocol::describe_statistics_response>(request));
  if (catalog.body.error_code != protocol::error_code::none) throw refused("statistics", catalog.body.error_code);
  std::vector<std::string> found;
  const auto add = [&](const auto& rows) {
    for (const auto& row : rows) {
      if (std::string name(row.name); names.contains(name)) found.push_back(std::move(name));
    }
  };
  request.include_topics ? add(catalog.body.topics) : add(catalog.body.groups);
  return found;
}

}  // namespace

bool allows(const authorized_operations& permissions, metadata::acl_operation operation) {
  return std::ranges::any_of(
      permissions, [operation](const auto& entry) { return std::ranges::count(entry.second, operation) != 0; });
}

authorized_operations authorized_cluster_operations(net::client& client) {
  protocol::describe_cluster_request request;
  request.include_cluster_authorized_operations = true;
  const auto response = need(client.call<protocol::describe_cluster_response>(request));
  authorized_operations out;
  add_authorized_operations(out, metadata::resource_type::cluster, metadata::cluster_resource,
                            response.body.cluster_authorized_operations);
  return out;
}

authorized_operations authorized_topic_operations(net::client& client, const std::set<std::string>& topics) {
  return request_topic_operations(client, describable_resources(client, metadata::resource_type::topic, topics));
}

authorized_operations request_topic_operations(net::client& client, const std::vector<std::string>& names) {
  if (names.empty()) return {};
  protocol::metadata_request request;
  request.allow_auto_topic_creation = false;
  request.include_topic_authorized_operations = true;
  request.topics.emplace();
  for (const auto& name : names) request.topics->emplace_back().name = name;
  const auto response = need(client.call<protocol::metadata_response>(request));
  authorized_operations out;
  for (const auto& row : response.body.topics) {
    if (row.name)
      add_authorized_operations(out, metadata::resource_type::topic, *row.name, row.topic_authorized_operations);
  }
  return out;
}

authorized_operations authorized_group_operations(net::client& client, const std::set<std::string>& groups) {
  const auto names = describable_resources(client, metadata::resource_type::group, groups);
  if (names.empty()) return {};
  protocol::describe_groups_request request;
  request.include_authorized_operations = true;
  request.groups.assign(names.begin(), names.end());
  const auto response = need(client.call<protocol::describe_groups_response>(request));
  authorized_operations out;
  // For a group that is not a classic group, the coordinator returns the operations with GROUP_ID_NOT_FOUND.
  for (const auto& row : response.body.groups)
    add_authorized_operations(out, metadata::resource_type::group, row.group_id, row.authorized_operations);
  return out;
}

}  // namespace jackdaw::admin
