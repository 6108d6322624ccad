// All routes of /api/v1, and the types that several subjects share.
#pragma once

#include "api/route.hpp"
#include "jackdaw/admin/health_findings.hpp"
#include "jackdaw/admin/links.hpp"

namespace jackdaw::console {

// Built on first use.
const route_table& api_routes();

void add_session_routes(route_table& routes);
void add_oidc_routes(route_table& routes);
void add_overview_routes(route_table& routes);
void add_event_routes(route_table& routes);
void add_topic_routes(route_table& routes);
void add_record_routes(route_table& routes);
void add_record_resend_routes(route_table& routes);
void add_record_file_routes(route_table& routes);
void add_group_routes(route_table& routes);
void add_schema_routes(route_table& routes);
void add_user_routes(route_table& routes);
void add_acl_routes(route_table& routes);
void add_authorized_operation_routes(route_table& routes);
void add_quota_routes(route_table& routes);
void add_audit_routes(route_table& routes);
void add_cluster_routes(route_table& routes);
void add_client_routes(route_table& routes);
void add_production_routes(route_table& routes);
void add_transaction_routes(route_table& routes);
void add_link_routes(route_table& routes);

struct topic_path {
  std::string topic;
};
json_type describe(tag<topic_path>);
json_type describe(tag<admin::finding>);
json_type describe(tag<admin::health_finding>);
json_type describe(tag<metadata::mirror_state>);

}  // namespace jackdaw::console
