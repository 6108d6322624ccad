// The audit record of a console request.
#pragma once

#include "jackdaw/audit/record.hpp"
#include "jackdaw/http/message.hpp"

namespace jackdaw::console {

// Without the caller and the result. It names the route and the resources in the path. The query string and the body
// are omitted, because they can contain secrets and the contents of Kafka records.
audit::record route_audit_record(const http::request& request, timestamp_ms now);

}  // namespace jackdaw::console
