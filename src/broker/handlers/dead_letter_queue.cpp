#include "dead_letter_queue.hpp"

#include <utility>

#include "entry/own_requests.hpp"
#include "jackdaw/base/config_validation.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t produce_by_name = 12;
constexpr std::int16_t creation_version = 7;
constexpr std::string_view queue_name_key = "errors.deadletterqueue.topic.name";

error_code code_of_write(bytes_view answer) {
  const auto told = protocol::decode_response<protocol::produce_response>(answer, produce_by_name);
  if (!told || told->body.responses.size() != 1 || told->body.responses[0].partition_responses.size() != 1)
    return error_code::network_exception;
  return told->body.responses[0].partition_responses[0].error_code;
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
         is_allowed_or_told(r, acl_operation::read, resource_type::topic, topic);
}

void create_queue(shard_state& shard, const std::string& name, unique_function<void(error_code)> done) {
  protocol::create_topics_request asked;
  asked.timeout_ms = 30'000;
  auto& topic = asked.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = -1;
  topic.replication_factor = -1;
  topic.configs.push_back({"errors.deadletterqueue.group.enable", "true", {}});
  topic.configs.push_back({"message.timestamp.type", "CreateTime", {}});
  ask_here(shard, {}, creation_version, protocol::message_ref::of(asked),
           [done = std::move(done)](bytes_view frame) mutable {
             const auto answer = protocol::decode_response<protocol::create_topics_response>(frame, creation_version);
             const bool is_there = answer && answer->body.topics.size() == 1;
             done(is_there ? answer->body.topics[0].error_code : error_code::unknown_server_error);
           });
}

void write_to_queue(shard_state& shard, const metadata::topic& queue, partition_id partition, bytes_view batch,
                    unique_function<void(error_code)> done) {
  protocol::produce_request asked;
  asked.acks = -1;
  asked.timeout_ms = 30'000;
  auto& topic = asked.topic_data.emplace_back();
  topic.name = queue.name();
  auto& part = topic.partition_data.emplace_back();
  part.index = partition;
  part.records = protocol::records_view::of(batch);
  const broker_id leader = queue.partition(partition).leader;
  if (leader == shard.node_id()) {
    return ask_here(shard, {}, produce_by_name, protocol::message_ref::of(asked),
                    [done = std::move(done)](bytes_view frame) mutable { done(code_of_write(frame)); });
  }
  protocol::request_header header;
  header.api_version = produce_by_name;
  auto frame = protocol::encode_request_frame(std::move(header), asked);
  const auto to = shard.address_of_broker(leader);
  if (!frame || !to) return done(error_code::leader_not_available);
  shard.env.call_peer(*to, peer_lane::relay, std::move(*frame),
                      [done = std::move(done)](const result<std::shared_ptr<buffer>>& came) mutable {
                        done(code_of_write(came ? (*came)->view() : bytes_view{}));
                      });
}

}  // namespace jackdaw::broker
