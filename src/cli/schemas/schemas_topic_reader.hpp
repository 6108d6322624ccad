// Reads an external schema registry's storage topic from the cluster.
#pragma once

#include <string>

#include "jackdaw/admin/schemas_topic.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

// Reads up to the current end offset. Fails if the topic has no schemas.
admin::schemas_topic_replay read_schemas_topic(context& ctx, const std::string& topic);

}  // namespace jackdaw::cli
