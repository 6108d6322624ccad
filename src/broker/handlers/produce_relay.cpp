#include "produce_relay.hpp"

#include <map>

#include "cluster_view.hpp"
#include "context/calls.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::broker {
namespace {

using protocol::produce_request;
using protocol::produce_response;
using answered_row = produce_response::partition_produce_response;

// Batches for one new leader, and the rows that its answer fills.
struct share {
  produce_request request;
  std::vector<answered_row*> rows;  // in the request's order
};

// Records that this broker appended may be at the new leader already, which recognises them only by a producer id.
bool may_be_sent_on(const answered_row& row, const produce_request::partition_produce_data& sent) {
  if (row.error_code != protocol::error_code::not_leader_or_follower || !sent.records) return false;
  const bytes_view bytes{sent.records->data, sent.records->size};
  if (bytes.size() < protocol::batch_header_bytes) return false;
  return row.base_offset.value() < 0 || protocol::batch_view(bytes).producer_id().value() >= 0;
}

void add(share& to, const produce_request::topic_produce_data& topic,
         const produce_request::partition_produce_data& part, answered_row& row) {
  auto& topics = to.request.topic_data;
  if (topics.empty() || topics.back().name != topic.name || topics.back().topic_id != topic.topic_id) {
    auto& added = topics.emplace_back();
    added.name = topic.name;
    added.topic_id = topic.topic_id;
  }
  // Appending the batch here changed it where it lies. The frame belongs to this request, so it can be changed back.
  if (row.base_offset.value() >= 0) {
    protocol::mutable_batch batch({const_cast<std::byte*>(part.records->data), part.records->size});
    protocol::record_reader reader;
    protocol::restore_client_batch(batch, reader);
  }
  topics.back().partition_data.push_back(part);
  to.rows.push_back(&row);
}

std::map<broker_id, share> shares_of(const shard_state& shard, const produce_request& asked, produce_response& answer) {
  std::map<broker_id, share> shares;
  // The client's request without its records.
  share empty;
  empty.request.transactional_id = asked.transactional_id;
  empty.request.acks = asked.acks;
  empty.request.timeout_ms = asked.timeout_ms;
  for (std::size_t i = 0; i < asked.topic_data.size(); ++i) {
    const auto& topic = asked.topic_data[i];
    const auto* known = topic_of(*shard.image, topic.topic_id, topic.name);
    for (std::size_t j = 0; j < topic.partition_data.size(); ++j) {
      const auto& part = topic.partition_data[j];
      auto& row = answer.responses[i].partition_responses[j];
      if (known == nullptr || !known->has(part.index) || !may_be_sent_on(row, part)) continue;
      const broker_id leader = known->partition(part.index).leader;
      if (leader.value() >= 0 && leader != shard.node_id())
        add(shares.try_emplace(leader, empty).first->second, topic, part, row);
    }
  }
  return shares;
}

task<> relay_to(shard_state& shard, broker_id leader, std::int16_t version, share batches,
                std::vector<std::shared_ptr<buffer>>* kept) {
  const auto response = co_await call(shard, to_other_broker(leader), with_version(version, batches.request));
  if (!response) co_return;
  kept->push_back(response->frame);
  std::size_t at = 0;
  for (const auto& topic : response->body.responses) {
    for (const auto& row : topic.partition_responses) {
      if (at == batches.rows.size() || batches.rows[at]->index != row.index) co_return;
      *batches.rows[at++] = row;
    }
  }
}

}  // namespace

task<> relay_refused(shard_state& shard, const produce_request& asked, std::int16_t version, produce_response& answer,
                     std::vector<std::shared_ptr<buffer>>& kept) {
  JD_ASSERT(answer.responses.size() == asked.topic_data.size(), answer.responses.size(), asked.topic_data.size());
  std::vector<task<>> relays;
  for (auto& [leader, batches] : shares_of(shard, asked, answer))
    relays.push_back(relay_to(shard, leader, version, std::move(batches), &kept));
  return when_all(std::move(relays));
}

}  // namespace jackdaw::broker
