#include "route_audit.hpp"

#include <algorithm>

#include "jackdaw/broker/http_audit.hpp"
#include "routes/routes.hpp"

namespace jackdaw::console {

audit::record route_audit_record(const http::request& request, timestamp_ms now) {
  audit::record entry{
      .kind = audit::record_kind::data_access,
      .time = now,
      .who = broker::audit_actor_of(request.peer_address, audit::access_path::console, request.listener),
      .operation = request.method + " /api/*"};
  route_match match;
  try {
    match = api_routes().find(request);
  } catch (const api_error&) {
    return entry;  // the client chose the path, so the record omits it
  }
  const auto& found = *match.found;
  const bool is_change = found.effect == route_effect::change;
  if (is_change) entry.kind = audit::record_kind::api_activity;
  entry.operation = request.method + " /api/v1" + std::string(found.path);
  entry.action = broker::audit_activity_of(found.method, is_change);
  for (const std::string type : {"topic", "group", "subject", "user", "link", "broker"}) {
    if (found.path.find('{' + type + '}') == std::string_view::npos) continue;
    const auto named = std::ranges::find_if(match.parameters, [&type](const auto& p) { return p.first == type; });
    if (named != match.parameters.end()) entry.resources.push_back({type, named->second});
  }
  return entry;
}

}  // namespace jackdaw::console
