// Which missing topics a link will create as mirrors. A link and automatic topic creation use the same decision, so a
// missing topic is created by exactly one of them.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/link/sync_plan.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

// link::select_topics(), after it has set source_topic::mirrors_this_cluster in `topics`.
task<result<link::topic_selection>> select_source_topics(shard_context& shard, source_client* source, uuid link_id,
                                                         link::source_metadata* topics);

// Removes the names that a link will mirror. A paused link, or one whose source does not respond, removes none, because
// the loss of the source must not stop this cluster's own applications.
task<> remove_future_mirrors(shard_context& shard, std::vector<std::string>* names);

}  // namespace jackdaw::broker
