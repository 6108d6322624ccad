// The format of a folded partition (docs/development/migration.md), and the decoding of its records.
#pragma once

#include <span>
#include <vector>

#include "group_state.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::migration {

// Keys start with the record type, and values with their version.
inline constexpr std::size_t state_prefix_bytes = 2;

struct folded_record {
  bytes_view key;
  bytes_view value;
  timestamp_ms timestamp;
  producer_id producer;  // set if the record's transaction has no marker yet
  producer_epoch epoch;

  live_record live() const noexcept;
};

std::vector<std::byte> encode_state_part(std::span<const folded_record> records);
// The records point into `part`.
result<std::vector<folded_record>> decode_state_part(bytes_view part);

error unknown_state_record(const live_record& record);
error invalid_state_record(const live_record& record);

template <class Message>
bool decode_state_message(bytes_view bytes, std::int16_t version, Message& message) {
  // A large group exceeds the memory allowance of a request.
  protocol::reader in(bytes, protocol::reader::trusted_allowance_bytes(4 * bytes.size()));
  message.decode(in, version);
  in.expect_end();
  return in.ok();
}

template <class Message>
result<void> decode_state_value(const live_record& record, Message& value) {
  if (record.version < Message::version_min || record.version > Message::version_max)
    return unknown_state_record(record);
  if (!decode_state_message(record.value, record.version, value)) return invalid_state_record(record);
  return {};
}

}  // namespace jackdaw::migration
