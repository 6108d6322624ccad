#include "routes.hpp"

#include "api/openapi.hpp"

namespace jackdaw::console {
namespace {

void add_openapi_route(route_table& routes) {
  auto& entry = routes.add({"GET", openapi_path, route_effect::read, {"getOpenApi", "Get this document"}});
  entry.response = &type_of<nothing>();
  entry.run = [](api_call&, const http::header_list&, std::string_view) {
    static const std::string document = openapi_document(api_routes());
    return http::response{.body = document};
  };
}

}  // namespace

const route_table& api_routes() {
  static const route_table table = [] {
    route_table routes;
    add_session_routes(routes);
    add_oidc_routes(routes);
    add_overview_routes(routes);
    add_event_routes(routes);
    add_topic_routes(routes);
    add_record_routes(routes);
    add_record_resend_routes(routes);
    add_record_file_routes(routes);
    add_group_routes(routes);
    add_schema_routes(routes);
    add_user_routes(routes);
    add_acl_routes(routes);
    add_authorized_operation_routes(routes);
    add_quota_routes(routes);
    add_audit_routes(routes);
    add_cluster_routes(routes);
    add_client_routes(routes);
    add_production_routes(routes);
    add_transaction_routes(routes);
    add_link_routes(routes);
    add_openapi_route(routes);
    return routes;
  }();
  return table;
}

json_type describe(tag<topic_path>) {
  return object_type({}, {field("topic", &topic_path::topic).range(1, 249).example("orders")});
}

json_type describe(tag<admin::finding>) {
  using T = admin::finding;
  return object_type("Finding", {field("what", &T::what, "The problem"), field("why", &T::why, "Its cause, or empty"),
                                 field("fix", &T::way_out, "What to do, or empty")});
}

}  // namespace jackdaw::console
