// How far back the audit log reaches. Its records are only in each node's files.
#include "jackdaw/admin/audit_series.hpp"
#include "routes.hpp"

namespace jackdaw::console {

inline json_type describe(tag<admin::audit_series>) {
  using T = admin::audit_series;
  return object_type(
      "AuditSeries",
      {field("node", &T::node),
       field("series", &T::name, "changes, activity or attempts; null if the audit log is disabled").searchable(),
       field("oldest_ms", &T::oldest_ms, "The time of the oldest record; null if there is none"),
       field("older_records_deleted", &T::has_deleted), field("size_bytes", &T::size_bytes)});
}

namespace {

page<admin::audit_series> list_audit_series(api_call& call, const nothing&) {
  return paginate(call.list, admin::read_audit_series(call.client, call.omitted));
}

}  // namespace

void add_audit_routes(route_table& routes) {
  routes.get("/audit-series",
             {"listAuditSeries", "List how far back each series of the audit log reaches",
              "Covers the brokers and the active controller. Requires DESCRIBE on the cluster."},
             list_audit_series);
}

}  // namespace jackdaw::console
