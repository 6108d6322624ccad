#include "dead_letter_queue.hpp"

#include <utility>

#include "handlers/handler_waits.hpp"
#include "jackdaw/base/config_validation.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::string_view queue_name_key = "errors.deadletterqueue.topic.name";

task<error_code> produce_at(shard_state& shard, broker_id leader, protocol::produce_request message) {
  if (leader != shard.node_id() && !shard.address_of_broker(leader)) co_return error_code::leader_not_available;
  const auto response = co_await call(shard, to_broker(leader), message);
  if (!response || response->body.responses.size() != 1) co_return error_code::network_exception;
  const auto& rows = response->body.responses[0].partition_responses;
  co_return rows.size() == 1 ? rows[0].error_code : error_code::network_exception;
}

}  // namespace

bool is_unused_queue_key(const config_key& key, const config_layers& layers) {
  return key.name == queue_name_key && !effective_record_validation(layers).is_on();
}

bool may_create_queues(const shard_state& shard) {
  return setting<bool>(*shard.image, shard.config(), "errors.deadletterqueue.auto.create.topics.enable");
}

bool takes_dead_letters(const shard_state& shard, const std::string& topic) {
  return setting<bool>(*shard.image, shard.config(), topic, "errors.deadletterqueue.group.enable");
}

bool may_set(const request& r, std::string_view topic, std::string_view key, std::string_view value) {
  const auto& now = r.home().image->configs(metadata::config_resource::topic, topic);
  const auto queue = now.find(queue_name_key);
  const bool has_queue = queue != now.end() && !queue->second.empty();
  const bool decides_refusals = key.starts_with("confluent.") || key == "jackdaw.schema.validation";
  if (key == queue_name_key ? value.empty() : !(has_queue && decides_refusals)) return true;
  const auto named = now.find(key);
  return (named != now.end() && named->second == value) ||
         authorize(r, acl_operation::read, resource_type::topic, topic);
}

task<error_code> create_queue(shard_state& shard, std::string name) {
  protocol::create_topics_request message;
  message.timeout_ms = 30'000;
  auto& topic = message.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = -1;
  topic.replication_factor = -1;
  topic.configs.push_back({"errors.deadletterqueue.group.enable", "true", {}});
  topic.configs.push_back({"message.timestamp.type", "CreateTime", {}});
  const auto response = co_await call(shard, to_this_node(), message);
  const bool has_row = response && response->body.topics.size() == 1;
  co_return has_row ? response->body.topics[0].error_code : error_code::unknown_server_error;
}

task<error_code> write_to_queue(shard_state& shard, const metadata::topic& queue, partition_id partition,
                                bytes_view batch) {
  protocol::produce_request message;
  message.acks = -1;
  message.timeout_ms = 30'000;
  auto& topic = message.topic_data.emplace_back();
  topic.name = queue.name();
  auto& part = topic.partition_data.emplace_back();
  part.index = partition;
  part.records = protocol::records_view::of(batch);
  return produce_at(shard, queue.partition(partition).leader, std::move(message));
}

}  // namespace jackdaw::broker
