// Creates the topic of a topic restore. Pure.
#pragma once

#include "jackdaw/controller/topics.hpp"
#include "jackdaw/protocol/messages/create_restored_topic.hpp"

namespace jackdaw::controller {

// Checks and places the topic as create_topics() does. The same decision adds the restored tails, so no client can
// write to an empty partition.
decision<created_topic> create_restored_topic(const metadata::image& image,
                                              const protocol::create_restored_topic_request& request,
                                              const broker_config& config, random_source& random,
                                              mutation_quota* quota = nullptr);

}  // namespace jackdaw::controller
