// Imports a JSON Lines or CSV file in bounded steps. docs/reference/record-formats.md describes the file formats.
//
// The caller passes the file twice: to validate_import, and then to import_records. Both use the same loop:
//
//   position = 0; size = import_chunk_bytes
//   do: step = call(token, the file's next `size` bytes from `position`)
//       token = step.next_token; position += step.consumed_bytes; size = step.wanted_bytes
//   until step.is_complete
//
// A step consumes a whole block of rows or nothing, and the blocks do not depend on the size of the chunks. The token
// holds each block's checksum, so only validated bytes are written, and a repeated step writes no duplicates.
#pragma once

#include "jackdaw/admin/records.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::admin {

inline constexpr std::size_t import_chunk_bytes = 640 << 10;
inline constexpr std::size_t import_token_bytes_max = 2 << 20;
inline constexpr std::size_t import_preview_max = 20;

// A byte order mark overrides this choice.
enum class file_encoding { automatic, utf8, windows_1252, utf16le, utf16be };

// Must be the same in all steps of both passes.
struct import_options {
  bool keeps_timestamps = false;
  bool keeps_partitions = false;  // otherwise by the key's hash, or round-robin for null keys
  // Encodes JSON with the latest versions of TOPIC-key and TOPIC-value, instead of the schema IDs in the file.
  bool uses_destination_schemas = false;
  bool allows_missing_schema_ids = false;  // although the subject has an Avro or Protobuf schema
  bool ignores_field_columns = false;
  bool has_bare_values = false;  // each line is a JSON value for a record with a null key
  file_encoding encoding = file_encoding::automatic;
  std::string proto_file{};                  // for edited Protobuf rows that have no schema ID
  bool allows_misplaced_tombstones = false;  // although the topic's keys follow no known hash
};

struct import_request {
  std::string topic;
  import_options options{};
  std::string token{};  // empty in the first step of the validation
  std::string_view data{};
  bool is_last = false;                       // `data` reaches the end of the file
  std::size_t preview_records = 0;            // for the validation
  bool accepts_duplicates = false;            // set it for one step, to continue after `uncertain`
  const registry_client* registry = nullptr;  // null: the built-in registry, which requires a client inside a node
  // The validation calls this with the bytes of each record. A timestamp that will be renewed is -1.
  std::function<void(std::int64_t line, partition_id, const protocol::new_record&)> on_validated{};
};

// The record as it would be stored. Its offset is -1, and so is a timestamp that will be renewed.
struct previewed_import {
  std::int64_t line = 0;
  formatted_record record;
};

struct rejected_import {
  std::int64_t line = 0;
  std::string reason;
};

struct import_progress {
  std::string next_token;  // after the last validation step: the first token of import_records
  std::size_t consumed_bytes = 0;
  std::size_t wanted_bytes = 0;  // a good size for the next chunk
  std::int64_t position = 0;     // of the next chunk in the file
  std::int64_t records = 0;      // validated or written since the start of the pass
  bool is_complete = false;
  std::vector<std::string> warnings{};      // of the validation; later steps can repeat them
  std::vector<previewed_import> preview{};  // the first records of this step
  std::vector<rejected_import> rejected{};  // by the broker; `next_token` continues without them
  std::optional<std::string> uncertain{};   // why continuing could write duplicates
};

// Writes nothing. Throws a usage failure with the line, the column, the value and the fix at the first invalid row.
import_progress validate_import(net::client& client, const import_request& request, record_memory& memory);
// The first step only gets a producer ID. After any failure, the step can be repeated with the same token.
import_progress import_records(net::client& client, const import_request& request, record_memory& memory);

}  // namespace jackdaw::admin
