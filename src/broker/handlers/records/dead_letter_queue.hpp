// A dead-letter queue is an ordinary topic that a broker writes to by itself: records that a share group gives up, and
// records that a topic refuses because of their schema.
#pragma once

#include <string>

#include "entry/request.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/metadata/topic.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::broker {

// Whether `key` names a topic's queue, and the topic validates no schemas. Kafka's topics have no such setting, so
// lists of a topic's settings leave out its default. `layers.resource` holds the topic's own settings.
bool is_unused_queue_key(const config_key& key, const config_layers& layers);

// Whether a queue that isn't there is to be created.
bool may_create_queues(const shard_state& shard);

// Whether the topic's owner allows brokers to write dead letters into it (KIP-1191). They do so in their own name, for
// whoever has named the topic as a queue.
bool takes_dead_letters(const shard_state& shard, const std::string& topic);

// Whether the sender may give the topic this setting. Who names a topic's queue, or says which records go there,
// decides where they can be read, and needs READ on the topic for that.
bool may_set(const request& r, std::string_view topic, std::string_view key, std::string_view value);

// Before a request that creates or alters topics is decoded: it is refused whole unless may_set() allows all of it.
template <class Request>
void guard_queues(request& r) {
  Request asked;
  if (r.from().may_do_everything || !r.peek(asked)) return;
  const auto guard = [&r](std::string_view topic, const auto& configs) {
    for (const auto& c : configs) {
      if (!may_set(r, topic, c.name, c.value.value_or("")))
        r.refuse_with(protocol::error_code::topic_authorization_failed);
    }
  };
  if constexpr (requires { asked.topics; }) {
    for (const auto& t : asked.topics) guard(t.name, t.configs);
  } else {
    for (const auto& resource : asked.resources) {
      if (resource.resource_type == static_cast<std::int8_t>(metadata::config_resource::topic))
        guard(resource.resource_name, resource.configs);
    }
  }
}

// Gives the controller's code.
task<protocol::error_code> create_queue(shard_state& shard, std::string name);

// Writes the batch at the partition's leader, whichever broker that is, acknowledged by all in-sync replicas. Gives
// Produce's code, or LEADER_NOT_AVAILABLE or NETWORK_EXCEPTION if the leader couldn't be asked. `queue` and `batch`
// live until the task has begun.
task<protocol::error_code> write_to_queue(shard_state& shard, const metadata::topic& queue, partition_id partition,
                                          bytes_view batch);

}  // namespace jackdaw::broker
