// The requests about topics that `jackdaw topic` and kafka-topics share. Each topic's error code is the caller's.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/admin/broker_ids.hpp"
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/delete_topics.hpp"

namespace jackdaw::admin {

// "topic 'orders'"
std::string topic_named(std::string_view name);

struct topic_layout {
  std::int32_t partitions = -1;  // -1: as the broker is configured, or as `assignment` says
  std::int16_t replicas = -1;
  std::vector<broker_ids> assignment = {};  // by partition
  std::vector<std::pair<std::string, std::string>> configs = {};
};

net::answer<protocol::create_topics_response> create_topics(net::client& client, const std::vector<std::string>& names,
                                                            const topic_layout& layout, bool validate_only);
net::answer<protocol::delete_topics_response> delete_topics(net::client& client, const std::vector<std::string>& names);

// Refreshes the topic's metadata. Throws if the topic does not have the expected ID, that is, if it was recreated.
const net::topic_metadata& expect_topic(net::client& client, const std::string& name, const std::optional<uuid>& id);
// Deletes by ID, so that a topic that is recreated concurrently survives.
void delete_topic(net::client& client, const net::topic_metadata& topic);

struct topic_growth {
  std::string name;
  std::int32_t total = 0;
  std::optional<std::vector<broker_ids>> assignment = {};  // of the new partitions only
};

// Throws the first refusal; the other topics have grown.
void create_partitions(net::client& client, const std::vector<topic_growth>& topics, bool validate_only);

}  // namespace jackdaw::admin
