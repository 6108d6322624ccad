// Promotion, failover and failback. Each call is one attempt, and changes all selected topics or none.
#pragma once

#include "link_command.hpp"
#include "offset_sync.hpp"
#include "topic_sync.hpp"

namespace jackdaw::broker {

task<link_result> promote_mirrors(const link_session* session, topic_sync* topics, offset_sync* offsets,
                                  const link_command* command);
// On any broker: it needs neither the source nor the link coordinator.
task<link_result> fail_over_mirrors(shard_state& shard, link_identity link, const link_command* command);
task<link_result> fail_back_topics(const link_session* session, const link_command* command);

}  // namespace jackdaw::broker
