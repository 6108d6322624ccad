// Produces single records with acks=all. Creates no topic and never retries. produce_record is only for a client
// inside a node.
#pragma once

#include "jackdaw/admin/record_encoder.hpp"

namespace jackdaw::admin {

struct produce_input {
  std::string topic;
  std::optional<partition_id> partition;  // default: by the key's hash, or random for a null key
  std::optional<std::int64_t> timestamp;
  record_input key;
  record_input value;
  std::vector<std::pair<std::string, record_input>> headers{};
  std::string proto_file{};  // for input_format::protobuf
};

struct resend_target {
  std::optional<std::string> topic;       // default: the record's topic
  std::optional<partition_id> partition;  // default with the same key: the original partition, if it is known
  bool removes_dead_letter_headers = false;
  bool allows_uncommitted = false;
  std::optional<std::int64_t> expected_timestamp{};  // detects that another record has taken the offset
  // Lets bulk resends skip a dead-letter record that returns unedited to its topic. Only for a client inside a node.
  bool commits_progress = false;
};

struct edited_header {
  std::optional<std::size_t> source_index{};  // copies this header of the original record instead of `key` and `value`
  std::string key{};
  record_input value{};
};

// Parts without a replacement are copied byte for byte. A replacement's default schema is the original's.
struct record_edits {
  std::optional<record_input> key{};
  std::optional<record_input> value{};
  std::optional<std::vector<edited_header>> headers{};
  std::string proto_file{};                   // for input_format::protobuf
  const registry_client* registry = nullptr;  // null: the built-in registry, which requires a client inside a node
};

struct produce_outcome {
  record_address address;
  std::optional<std::string> unknown_because{};  // set if the record may or may not have been written
  std::optional<std::string> warning{};          // from check_key_hash
};

// A thrown failure means that nothing was written, except for failure_kind::unreachable with a network client.
produce_outcome produce_record(net::client& client, const produce_input& input, record_memory& memory);
// Copies the bytes of the key, the value and the headers. The timestamp is new, so retention starts again.
produce_outcome resend_record(net::client& client, const record_address& source, const resend_target& target,
                              record_memory& memory, const record_edits& edits = {});

}  // namespace jackdaw::admin
