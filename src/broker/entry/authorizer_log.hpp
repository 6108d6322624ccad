// The logger kafka.authorizer.logger: one line per authorization decision, in the format that parsers of Kafka's
// authorizer log expect.
#pragma once

#include <string_view>

#include "clients/caller.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/security/access.hpp"

namespace jackdaw::broker {

// Denials have the level INFO, and allowed operations have DEBUG. Does nothing if that level is disabled.
void log_authorization(const shard_context& shard, const security::access_policy& policy, const caller& from,
                       metadata::acl_operation what, const security::resource& on, std::string_view request_name,
                       bool is_allowed);

}  // namespace jackdaw::broker
