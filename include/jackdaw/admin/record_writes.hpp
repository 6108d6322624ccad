// Produces single records with acks=all. Creates no topic and never retries. Only for a client inside a node.
#pragma once

#include "jackdaw/admin/records.hpp"

namespace jackdaw::admin {

enum class input_format { text, hex, base64, registry };

struct record_input {
  std::optional<std::string> text;  // nothing: null
  input_format format = input_format::text;
  std::optional<std::int32_t> schema_id{};  // default: the latest version of TOPIC-key or TOPIC-value
};

struct produce_input {
  std::string topic;
  std::optional<partition_id> partition;  // default: by the key's murmur2 hash, or random for a null key
  std::optional<std::int64_t> timestamp;
  record_input key;
  record_input value;
  std::vector<std::pair<std::string, record_input>> headers{};
};

struct resend_target {
  std::optional<std::string> topic;       // default: the record's topic
  std::optional<partition_id> partition;  // default in the same topic: the record's partition
  bool removes_dead_letter_headers = false;
  bool allows_uncommitted = false;
  std::optional<std::int64_t> expected_timestamp{};  // detects that another record has taken the offset
};

struct produce_outcome {
  record_address address;
  std::optional<std::string> unknown_because{};  // set if the record may or may not have been written
};

// A thrown failure means that nothing was written.
produce_outcome produce_record(net::client& client, const produce_input& input, record_memory& memory);
// Copies the bytes of the key, the value and the headers. The timestamp is new, so retention starts again.
produce_outcome resend_record(net::client& client, const record_address& source, const resend_target& target,
                              record_memory& memory);

}  // namespace jackdaw::admin
