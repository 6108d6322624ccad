// What the batch headers of a Produce request say about sequences and transactions.
#pragma once

#include <optional>
#include <utility>

#include "clients/pending_retries.hpp"
#include "context/batch_sequence.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {

// Outlives the request's payload. The sequence is not set unless the producer is idempotent.
struct sequenced_batch {
  pending_retries::key key;
  batch_sequence sequence;
};

inline sequenced_batch sequenced_batch_of(const protocol::produce_request::topic_produce_data& topic,
                                          const protocol::produce_request::partition_produce_data& part) {
  const auto records = part.records ? bytes_view{part.records->data, part.records->size} : bytes_view{};
  const auto sequence = batch_sequence::of(records);
  if (!sequence.is_set()) return {};
  const auto topic_hash =
      topic.topic_id.is_zero() ? std::hash<std::string_view>{}(topic.name) : std::hash<uuid>{}(topic.topic_id);
  return {{topic_hash, part.index, protocol::batch_view(records).producer_id()}, sequence};
}

// Whether the producer retries a batch with this error, and keeps the sequences of its later batches. librdkafka does
// not retry CORRUPT_MESSAGE.
inline bool can_leave_gap(protocol::error_code code) {
  return protocol::is_retriable(code) && code != protocol::error_code::corrupt_message;
}

// Looks at the first batch only: whether it is valid, and the only one, is checked where it is appended.
inline bool is_transactional(const protocol::produce_request::partition_produce_data& part) {
  if (!part.records || part.records->size < protocol::batch_header_bytes) return false;
  const bytes_view bytes{part.records->data, part.records->size};
  return protocol::batch_view(bytes).magic() == protocol::batch_magic && protocol::batch_view(bytes).is_transactional();
}

inline bool has_transactional_records(const protocol::produce_request& message) {
  for (const auto& topic : message.topic_data) {
    for (const auto& part : topic.partition_data) {
      if (is_transactional(part)) return true;
    }
  }
  return false;
}

// A transactional id belongs to one producer in one epoch: the coordinator wouldn't know of records of another one.
inline bool has_records_of_two_producers(const protocol::produce_request& message) {
  std::optional<std::pair<producer_id, producer_epoch>> first;
  for (const auto& topic : message.topic_data) {
    for (const auto& part : topic.partition_data) {
      if (!is_transactional(part)) continue;
      const protocol::batch_view batch(bytes_view{part.records->data, part.records->size});
      const std::pair producer(batch.producer_id(), batch.producer_epoch());
      if (first && *first != producer) return true;
      first = producer;
    }
  }
  return false;
}

}  // namespace jackdaw::broker
