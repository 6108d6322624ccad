#include "transaction_verification.hpp"

#include <map>
#include <utility>

#include "context/calls.hpp"
#include "jackdaw/protocol/messages/add_partitions_to_txn.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {
namespace {

using protocol::add_partitions_to_txn_request;
using protocol::add_partitions_to_txn_response;
using protocol::error_code;

constexpr std::int16_t produce_version_abortable = 11;
constexpr std::int16_t produce_version_adds = 12;

// If the coordinator can't answer, the producer is to send the batch again. Of the errors that make it do so, Kafka
// takes NOT_ENOUGH_REPLICAS.
error_code for_producer(error_code verdict, std::int16_t produce_version) {
  switch (verdict) {
    case error_code::transaction_abortable:
      return produce_version < produce_version_abortable ? error_code::invalid_txn_state : verdict;
    case error_code::none:
    case error_code::invalid_txn_state:
    case error_code::invalid_producer_id_mapping: return verdict;
    case error_code::producer_fenced: return error_code::invalid_producer_epoch;
    case error_code::concurrent_transactions:
      return produce_version < produce_version_adds ? error_code::not_enough_replicas : verdict;
    default: return error_code::not_enough_replicas;
  }
}

using partition_name = std::pair<std::string, partition_id>;

std::map<partition_name, error_code> read_rows(const call_result<add_partitions_to_txn_response>& answer) {
  std::map<partition_name, error_code> rows;
  if (!answer) return rows;
  for (const auto& transaction : answer->body.results_by_transaction) {
    for (const auto& topic : transaction.topic_results) {
      for (const auto& p : topic.results_by_partition)
        rows[{std::string(topic.name), p.partition_index}] = p.partition_error_code;
    }
  }
  return rows;
}

}  // namespace

void verify_transaction(shard_state& shard, std::string_view transactional_id, std::int16_t produce_version,
                        const std::vector<append_item>& items,
                        unique_function<void(const std::vector<error_code>&)> done) {
  const auto image = shard.image;
  add_partitions_to_txn_request asked;
  auto& t = asked.transactions.emplace_back();
  t.transactional_id = transactional_id;
  t.verify_only = produce_version < produce_version_adds;
  std::vector<partition_name> names;
  for (const auto& item : items) {
    const protocol::batch_view batch(item.records);
    t.producer_id = batch.producer_id();
    t.producer_epoch = batch.producer_epoch();
    const auto* topic = image->find_topic(item.topic_id);
    names.emplace_back(topic != nullptr ? topic->name() : std::string(), item.partition);
    if (topic == nullptr) continue;
    if (t.topics.empty() || t.topics.back().name != topic->name()) t.topics.emplace_back().name = topic->name();
    t.topics.back().partitions.push_back(item.partition);
  }
  start_call(shard, to_this_node(), asked,
             [names = std::move(names), produce_version, done = std::move(done)](const auto& response) mutable {
               const auto rows = read_rows(response);
               std::vector<error_code> verdicts;
               for (const auto& name : names) {
                 const auto row = rows.find(name);
                 verdicts.push_back(
                     for_producer(row == rows.end() ? error_code::not_coordinator : row->second, produce_version));
               }
               done(verdicts);
             });
}

}  // namespace jackdaw::broker
