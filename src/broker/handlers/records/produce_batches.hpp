// What the batch headers of a Produce request say about transactions.
#pragma once

#include <optional>
#include <utility>

#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {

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
