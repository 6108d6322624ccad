#include "produce_relay.hpp"

#include <map>

#include "context/calls.hpp"
#include "context/waits.hpp"

namespace jackdaw::broker {
namespace {

using protocol::produce_request;
using protocol::produce_response;

struct relayed_batches {
  produce_request request;
  // By name, because the leader can respond in another order.
  std::multimap<std::pair<std::string_view, partition_id>, produce_response::partition_produce_response*> results;
};

// This node lacks the permission, and the client has it.
bool is_denied(protocol::error_code code) {
  return code == protocol::error_code::topic_authorization_failed ||
         code == protocol::error_code::transactional_id_authorization_failed;
}

bool was_not_appended(const produce_response::partition_produce_response& result) {
  return result.error_code == protocol::error_code::not_leader_or_follower && result.base_offset == no_offset;
}

// Sets `is_early` if the leader rejects a batch, because its metadata does not have its election yet.
task<> relay_to(shard_state& shard, broker_id leader, std::int16_t version, relayed_batches batches, bool* is_early) {
  const auto response = co_await call(shard, to_other_broker(leader), with_version(version, batches.request));
  if (!response) co_return;
  for (const auto& topic : response->body.responses) {
    for (const auto& partition : topic.partition_responses) {
      const auto [first, end] = batches.results.equal_range({topic.name, partition.index});
      if (first == end) continue;
      // KafkaJS's version has no strings here, which would point into the response.
      if (!is_denied(partition.error_code)) *first->second = partition;
      if (was_not_appended(partition)) *is_early = true;
      batches.results.erase(first);
    }
  }
}

task<> relay_once(shard_state& shard, const produce_request& request, std::int16_t version, produce_response& response,
                  bool* is_early) {
  std::map<broker_id, relayed_batches> by_leader;
  for (std::size_t t = 0; t < request.topic_data.size(); ++t) {
    const auto& topic = request.topic_data[t];
    const auto* known = shard.image->find_topic(topic.name);
    for (std::size_t p = 0; known != nullptr && p < topic.partition_data.size(); ++p) {
      auto& result = response.responses[t].partition_responses[p];
      if (!was_not_appended(result) || !known->has(result.index)) continue;
      const broker_id leader = known->partition(result.index).leader;
      if (leader == broker_id{} || leader == shard.node_id()) continue;
      auto& batches = by_leader[leader];
      auto& topics = batches.request.topic_data;
      if (topics.empty() || topics.back().name != topic.name) topics.emplace_back().name = topic.name;
      topics.back().partition_data.push_back(topic.partition_data[p]);
      batches.results.emplace(std::pair(topic.name, result.index), &result);
    }
  }
  std::vector<task<>> relays;
  relays.reserve(by_leader.size());
  for (auto& [leader, batches] : by_leader) {
    batches.request.transactional_id = request.transactional_id;
    batches.request.acks = request.acks;
    batches.request.timeout_ms = request.timeout_ms;
    relays.push_back(relay_to(shard, leader, version, std::move(batches), is_early));
  }
  return when_all(std::move(relays));
}

}  // namespace

task<> relay_rejected(shard_state& shard, const produce_request* request, std::int16_t version,
                      produce_response* response) {
  for (auto backoff = std::chrono::milliseconds(2);; backoff *= 2) {
    bool is_early = false;
    co_await relay_once(shard, *request, version, *response, &is_early);
    if (!is_early || backoff > std::chrono::milliseconds(300)) co_return;
    co_await pause(shard, backoff);
  }
}

}  // namespace jackdaw::broker
