// The framing of records in Kafka's internal topics: a key starts with its type, and a value with its version.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::coordinator {

// Kafka's numbers of the records in __consumer_offsets.
enum class record_kind : std::int16_t {
  offset_commit = 1,
  classic_group = 2,
  consumer_group = 3,
  consumer_member = 5,
  consumer_target = 6,
  consumer_member_target = 7,
  consumer_member_current = 8,
  share_member = 10,
  share_group = 11,
  share_target = 12,
  share_member_target = 13,
  share_member_current = 14,
  share_partitions = 15,
  consumer_pattern = 16,
  streams_group = 17,
  streams_member = 19,
  streams_target = 20,
  streams_member_target = 21,
  streams_member_current = 22,
  streams_topology = 23,
};

template <class Message>
std::vector<std::byte> prefixed(std::int16_t first, const Message& message, std::int16_t version) {
  std::vector<std::byte> bytes(sizeof first + message.encoded_size(version));
  protocol::writer out(bytes);
  out.fixed(first);
  message.encode(out, version);
  return bytes;
}

template <class Message>
std::vector<std::byte> key_of(record_kind kind, const Message& key) {
  return prefixed(static_cast<std::int16_t>(kind), key, 0);
}

template <class Message>
std::vector<std::byte> value_of(const Message& value, std::int16_t version = 0) {
  return prefixed(version, value, version);
}

// Kafka numbers the states of a streams group member from 1, and those of a consumer group member from 0.
inline constexpr int first_streams_member_state = 1;

}  // namespace jackdaw::coordinator
