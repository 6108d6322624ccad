// Copies a source's ACLs, quotas and schemas, and blocks writes at the source for a promotion.
#pragma once

#include <string>
#include <vector>

#include "link_command.hpp"

namespace jackdaw::broker {

// Each does nothing unless the link's settings ask for it.
task<result<void>> sync_access(const link_session* session);
task<result<void>> sync_schemas(shard_state& shard, link::registry_settings from, bool validate_only);
// Only reads what sync_access() would copy.
task<result<void>> check_access_permissions(source_client* source);

// Denies writes to the ready topics of `promotion`, unless `validate_only`. A topic remains ready once every source
// broker enforces its fence.
task<> fence_ready_topics(const link_session* session, const link::source_metadata* source, bool validate_only,
                          link_result* promotion);

}  // namespace jackdaw::broker
