// What a node in Jackdaw's image does at its start in place of the scripts of Kafka's images: first users and topics.
#pragma once

#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/image_variables.hpp"
#include "jackdaw/broker/node.hpp"

namespace jackdaw::app {

// Before the node opens its directories. Does nothing unless it is a controller without a metadata log.
result<void> write_first_users(const broker_config& config, const image_variables& variables);

// In the image, writes image_rules_file after the node has opened its directories, and before it stores a term.
void record_image_rules(const std::string& metadata_directory);

// Asks a ready node once, and logs what came of each topic. Returns the topics that have to wait for further brokers or
// for a controller; with `is_last_try` none.
std::vector<image_topic> create_first_topics(broker::node_host& host, broker::node& node,
                                             const std::vector<image_topic>& topics, bool is_last_try);
// Asks again and again for such topics, for five minutes at most, or until `is_stop_wanted`, which may be null.
void await_first_topics(broker::node_host& host, broker::node& node, std::vector<image_topic> topics,
                        bool (*is_stop_wanted)());

}  // namespace jackdaw::app
