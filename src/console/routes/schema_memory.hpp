// Charges the console's memory budget for the parsing that a request causes in the schema registry.
#pragma once

#include "api/route.hpp"
#include "jackdaw/admin/schemas.hpp"

namespace jackdaw::console {

// Reserves the memory to parse the candidate, or a version that it is compared with if that needs more, with
// references. The registry parses one schema at a time and keeps the results in its own bounded cache. Throws api_error
// 413 or 429. An invalid schema or reference is left for the registry to report.
void reserve_schema_parsing(api_call& call, admin::registry_client& registry, const std::string& subject,
                            const admin::schema_candidate& candidate);

}  // namespace jackdaw::console
