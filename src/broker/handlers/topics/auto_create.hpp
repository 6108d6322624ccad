// Topics that are created because a client named them, and the internal topics of a streams application.
#pragma once

#include <string>
#include <vector>

#include "entry/own_requests.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/metadata/streams_group_records.hpp"

namespace jackdaw::broker {

// Has the topics created, with the controller's defaults and in the name of `client`. Ends when the controller has
// answered for each topic, created or refused, and this shard knows the created ones. Skips the topics that a feature
// reserves (shard_feature::remove_reserved_topics).
task<> auto_create_topics(shard_state& shard, asker client, std::vector<std::string> names);

// The same for a streams application's internal topics, each with the settings that it needs.
void create_internal_topics(const request& r, const std::vector<metadata::streams_topic>& topics);
// Why the controller refused to create these topics the last time; empty if it didn't refuse.
std::string why_not_created(const shard_state& shard, const std::vector<metadata::streams_topic>& topics);

}  // namespace jackdaw::broker
