// The caller's own permissions, with which the console disables actions.

#include "jackdaw/admin/authorized_operations.hpp"

#include "jackdaw/security/acl_words.hpp"
#include "routes.hpp"

namespace jackdaw::console {

// Kafka reports authorized operations for no other resource type.
enum class reported_resource_type { cluster, topic, group };

struct reported_resource {
  reported_resource_type type = reported_resource_type::topic;
  std::string name;
};

struct operations_query {
  std::vector<reported_resource> resources;
};

struct resource_operations {
  reported_resource_type type = reported_resource_type::topic;
  std::string name;
  std::vector<std::string> operations;
};

struct operations_report {
  std::vector<resource_operations> resources;
};

inline json_type describe(tag<reported_resource_type>) {
  using T = reported_resource_type;
  return enum_type<T>({{"CLUSTER", T::cluster}, {"TOPIC", T::topic}, {"GROUP", T::group}});
}

inline json_type describe(tag<reported_resource>) {
  using T = reported_resource;
  return object_type("Resource",
                     {field("resource_type", &T::type).required().example("TOPIC"),
                      field("resource_name", &T::name, "kafka-cluster for the cluster").required().example("orders")});
}

inline json_type describe(tag<operations_query>) {
  return object_type("AuthorizedOperationsQuery",
                     {field("resources", &operations_query::resources)
                          .required()
                          .range(1, 100)
                          .example(R"([{"resource_type": "TOPIC", "resource_name": "orders"}])")});
}

inline json_type describe(tag<resource_operations>) {
  using T = resource_operations;
  return object_type("ResourceOperations",
                     {field("resource_type", &T::type), field("resource_name", &T::name),
                      field("operations", &T::operations, "Kafka operations, such as READ and ALTER_CONFIGS")});
}

inline json_type describe(tag<operations_report>) {
  return object_type("AuthorizedOperations", {field("resources", &operations_report::resources)});
}

namespace {

operations_report get_authorized_operations(api_call& call, const nothing&, const operations_query& query) {
  using enum reported_resource_type;
  std::map<reported_resource_type, std::set<std::string>> names;
  for (const auto& resource : query.resources) names[resource.type].insert(resource.name);
  operations_report report;
  const auto add = [&report](reported_resource_type type, const admin::authorized_operations& found) {
    for (const auto& [name, operations] : found) {
      resource_operations row{type, name, {}};
      for (const auto operation : operations) row.operations.emplace_back(security::word_of(operation));
      report.resources.push_back(std::move(row));
    }
  };
  if (names.contains(cluster)) add(cluster, admin::authorized_cluster_operations(call.client));
  add(topic, admin::authorized_topic_operations(call.client, names[topic]));
  add(group, admin::authorized_group_operations(call.client, names[group]));
  return report;
}

}  // namespace

void add_authorized_operation_routes(route_table& routes) {
  routes.query("/authorized-operations",
               {"getAuthorizedOperations", "List the caller's authorized operations on resources",
                "The response omits a topic or group that does not exist or that the caller cannot describe. The "
                "permissions on an omitted resource are unknown."},
               get_authorized_operations);
}

}  // namespace jackdaw::console
