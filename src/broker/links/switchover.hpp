// Promotion, failover and failback. Each call is one attempt, and changes all selected topics or none.
#pragma once

#include "access_sync.hpp"
#include "link_command.hpp"
#include "offset_sync.hpp"
#include "topic_sync.hpp"

namespace jackdaw::broker {

// What the link coordinator remembers between its rounds.
struct sync_parts {
  topic_sync topics;
  offset_sync offsets;
  access_sync access;
};

task<link_result> promote_mirrors(const link_session* session, sync_parts* parts, const link_command* command);
// On any broker: it needs neither the source nor the link coordinator.
task<link_result> fail_over_mirrors(shard_context& shard, link_identity link, const link_command* command);
task<link_result> fail_back_topics(const link_session* session, const link_command* command);

}  // namespace jackdaw::broker
