// What a transactional producer asks, by who it is.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/protocol/messages/add_offsets_to_txn.hpp"
#include "jackdaw/protocol/messages/add_partitions_to_txn.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/messages/txn_offset_commit.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::sim {

// The versions of requests that a client of the one or the other transaction.version sends (KIP-890).
struct transaction_protocol {
  std::int16_t produce;
  std::int16_t offsets;
  std::int16_t end;
  bool tells_partitions;  // before it writes to them
};
inline constexpr transaction_protocol old_protocol{11, 4, 4, true};
inline constexpr transaction_protocol new_protocol{12, 5, 5, false};

// Requests hold views of its id.
struct transactional_producer {
  std::string id;  // its group is called so, too
  jackdaw::producer_id producer_id;
  jackdaw::producer_epoch epoch;

  protocol::produce_request to_produce(std::string_view topic, partition_id partition,
                                       const std::vector<std::byte>& batch) const {
    protocol::produce_request asked;
    asked.transactional_id = id;
    asked.acks = -1;
    asked.timeout_ms = 1'500;
    auto& t = asked.topic_data.emplace_back();
    t.name = topic;
    auto& row = t.partition_data.emplace_back();
    row.index = partition;
    row.records = protocol::records_view::of(batch);
    return asked;
  }
  protocol::add_partitions_to_txn_request to_add(std::string_view topic, partition_id partition) const {
    protocol::add_partitions_to_txn_request asked;
    asked.v3_and_below_transactional_id = id;
    asked.v3_and_below_producer_id = producer_id.value();
    asked.v3_and_below_producer_epoch = epoch.value();
    auto& t = asked.v3_and_below_topics.emplace_back();
    t.name = topic;
    t.partitions = {partition};
    return asked;
  }
  protocol::add_offsets_to_txn_request to_add_group() const {
    protocol::add_offsets_to_txn_request asked;
    asked.transactional_id = id;
    asked.producer_id = producer_id;
    asked.producer_epoch = epoch;
    asked.group_id = id;
    return asked;
  }
  protocol::txn_offset_commit_request to_commit(std::string_view topic, offset value) const {
    protocol::txn_offset_commit_request asked;
    asked.transactional_id = id;
    asked.group_id = id;
    asked.producer_id = producer_id;
    asked.producer_epoch = epoch;
    auto& t = asked.topics.emplace_back();
    t.name = topic;
    auto& row = t.partitions.emplace_back();
    row.partition_index = partition_id{0};
    row.committed_offset = value;
    row.committed_metadata = "";
    return asked;
  }
  protocol::end_txn_request to_end(bool commits) const {
    protocol::end_txn_request asked;
    asked.transactional_id = id;
    asked.producer_id = producer_id;
    asked.producer_epoch = epoch;
    asked.committed = commits;
    return asked;
  }
  protocol::offset_fetch_request to_fetch(const std::string& topic_name) const {
    protocol::offset_fetch_request asked;
    asked.group_id = id;
    asked.require_stable = true;
    auto& topic = asked.topics.emplace().emplace_back();
    topic.name = topic_name;
    topic.partition_indexes = {partition_id{0}};
    return asked;
  }
  protocol::batch_options of_batch(std::int32_t sequence) const {
    protocol::batch_options options;
    options.producer_id = producer_id;
    options.producer_epoch = epoch;
    options.base_sequence = sequence;
    options.is_transactional = true;
    return options;
  }
};

// `one` has a single partition, of the same topic as the last or of a later one.
inline void add_to(protocol::produce_request& all, protocol::produce_request one) {
  if (all.topic_data.empty()) {
    all = std::move(one);
  } else if (all.topic_data.back().name == one.topic_data[0].name) {
    all.topic_data.back().partition_data.push_back(one.topic_data[0].partition_data[0]);
  } else {
    all.topic_data.push_back(std::move(one.topic_data[0]));
  }
}

struct produce_result {
  protocol::error_code code = protocol::error_code::network_exception;
  offset base = no_offset;
};

// Of the partitions that were written to, in the order asked.
inline std::vector<produce_result> results_in(const protocol::produce_response* r, std::size_t count) {
  if (r == nullptr) return std::vector<produce_result>(count);
  std::vector<produce_result> results;
  for (const auto& topic : r->responses) {
    for (const auto& row : topic.partition_responses) results.push_back({row.error_code, row.base_offset});
  }
  return results;
}

// Of the one partition that was to be added.
inline protocol::error_code code_in(const protocol::add_partitions_to_txn_response* r) {
  if (r == nullptr || r->results_by_topic_v3_and_below.empty()) return protocol::error_code::network_exception;
  return r->results_by_topic_v3_and_below[0].results_by_partition.at(0).partition_error_code;
}

// Of the one offset that was to be committed.
inline protocol::error_code code_in(const protocol::txn_offset_commit_response* r) {
  const bool is_whole = r != nullptr && !r->topics.empty();
  return is_whole ? r->topics[0].partitions.at(0).error_code : protocol::error_code::network_exception;
}

// The one offset that was asked for; nothing: not now.
inline std::optional<offset> committed_in(const protocol::offset_fetch_response* r) {
  const bool is_whole = r != nullptr && r->error_code == protocol::error_code::none && !r->topics.empty();
  const auto* row = is_whole ? &r->topics[0].partitions.at(0) : nullptr;
  if (row == nullptr || row->error_code != protocol::error_code::none) return std::nullopt;
  return row->committed_offset;
}

}  // namespace jackdaw::sim
